namespace ReplicatedState.Runtime.Scheduling;

/// <summary>Lets a thread that is about to wait run the sleeping actors that it has woken, in place of their own threads.</summary>
/// <remarks>
/// A write passes from the socket to the shard, to the disk and back to the shard. With few cores, a switch of threads costs more than most
/// of these steps. Belongs to one thread, which must come from <see cref="ActorThread.NewThread"/>.
/// </remarks>
internal sealed class Handoff
{
    /// <summary>After this many turns, the actors go on on their own threads, and this thread returns to its own work.</summary>
    private const int TurnsMax = 8;

    [ThreadStatic]
    private static Handoff? _ofThread;

    private readonly List<ActorThread> _woken = [];

    private Handoff()
    {
    }

    /// <summary>The handoff of this thread; null if its wake-ups always go to the actors' threads.</summary>
    public static Handoff? Current => _ofThread;

    /// <summary>Whether this thread may wait for the disk.</summary>
    public bool MayBlock { get; set; }

    /// <summary>Whether an actor waits for <see cref="Run"/> or <see cref="Release"/>.</summary>
    public bool IsPending => _woken.Count > 0;

    /// <summary>The calling thread then has to call <see cref="Run"/> or <see cref="Release"/> before it waits for anything.</summary>
    public static Handoff Begin() => _ofThread = new Handoff();

    /// <summary>Takes over the wake-up of an actor; false if its own thread has to run it.</summary>
    public bool TryTake(ActorThread actor)
    {
        if (actor.Actor is not IHandoffActor { AllowsHandoff: true } woken || (woken.Blocks && !MayBlock))
            return false;
        _woken.Add(actor);
        return true;
    }

    /// <summary>Runs the woken actors, and those that they wake.</summary>
    public void Run()
    {
        for (int turns = TurnsMax; turns > 0 && IsPending;)
        {
            ActorThread next = _woken[0];
            _woken.RemoveAt(0);
            if (((IHandoffActor)next.Actor).Blocks)
                Release();
            turns -= next.RunHere(turns, this);
        }

        Release();
    }

    /// <summary>Leaves the woken actors to their own threads.</summary>
    public void Release()
    {
        foreach (ActorThread actor in _woken)
            actor.RouseIfParked();
        _woken.Clear();
    }
}
