namespace ReplicatedState.Cli.Output;

/// <summary>
/// Shows on standard error that work goes on, once it has taken a second: in one line on a terminal, otherwise in a line every five
/// seconds.
/// </summary>
internal sealed class Progress : IDisposable
{
    private const string ClearLine = "\r\e[K";
    private readonly Lock _gate = new();
    private readonly long _start = TimeProvider.System.GetTimestamp();
    private readonly Func<string> _describe;
    private readonly ITimer _timer;
    private bool _isShown;
    private bool _hasEnded;

    public Progress(string work)
        : this(() => work)
    {
    }

    public Progress(Func<string> describe)
    {
        _describe = describe;
        _timer = TimeProvider.System.CreateTimer(
            _ => Show(), null, TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(Console.IsErrorRedirected ? 5 : 0.25));
    }

    public static async Task<T> WhileAsync<T>(string work, Task<T> task)
    {
        using var progress = new Progress(work);
        return await task;
    }

    public void Dispose()
    {
        _timer.Dispose();
        lock (_gate)
        {
            _hasEnded = true;
            if (_isShown && !Console.IsErrorRedirected)
                Console.Error.Write(ClearLine);
        }
    }

    private void Show()
    {
        lock (_gate)
        {
            if (_hasEnded)
                return;
            _isShown = true;
            string line = Printer.Plain($"{_describe()} ({TimeProvider.System.GetElapsedTime(_start).TotalSeconds:0} s)");
            Console.Error.Write(Console.IsErrorRedirected ? line + Environment.NewLine : ClearLine + line);
        }
    }
}
