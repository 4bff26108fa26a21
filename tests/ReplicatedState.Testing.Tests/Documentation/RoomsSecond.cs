namespace ReplicatedState.Testing.Tests.Documentation.Second;

// begin page
[ReplicatedStateMachine("rooms", Version = 2)]
public sealed partial class Rooms
{
    [State(Until = 2)] private readonly SortedDictionary<string, Reservation> _reservations = new(StringComparer.Ordinal);
    [State(Since = 2)] private readonly SortedDictionary<string, Booking> _bookings = new(StringComparer.Ordinal);

    [State(Since = 2)] private long _nightsSold;

    [Migrate(1, 2)]
    private void ToBookings()
    {
        foreach ((string room, Reservation old) in _reservations)
            _bookings.Add(room, new Booking(old.Room, old.Guest, Nights: 1));
        _nightsSold = _bookings.Count;
    }

    [Command]
    public void Reserve(string room, string guest, CommandContext context, [Since(2)] int nights = 1)
    {
        if (context.MachineVersion < 2)
        {
            _reservations[room] = new Reservation(room, guest);
            return;
        }

        _bookings[room] = new Booking(room, guest, nights);
        _nightsSold += nights;
    }

    [Query]
    public Reservation? Find(string room) => _bookings.TryGetValue(room, out Booking? booking) ? new Reservation(booking.Room, booking.Guest) : _reservations.GetValueOrDefault(room);

    [Query(Since = 2)]
    public Booking? FindBooking(string room) => _bookings.GetValueOrDefault(room);

    [Query(Since = 2)]
    public long NightsSold() => _nightsSold;
}

public sealed record Reservation(string Room, string Guest);

public sealed record Booking(string Room, string Guest, int Nights);
// end page
