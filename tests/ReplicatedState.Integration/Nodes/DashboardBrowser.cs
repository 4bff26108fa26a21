using System.Collections.Concurrent;
using Microsoft.Playwright;

namespace ReplicatedState.Integration.Nodes;

/// <summary>Headless Chromium, which reaches only 127.0.0.1. The tests of a class share it, and open one page each.</summary>
public sealed class DashboardBrowser : IAsyncLifetime
{
    private IPlaywright? _playwright;
    private IBrowser? _browser;

    /// <summary>Exceptions of the last page's scripts, and violations of its content security policy.</summary>
    public ConcurrentQueue<string> Errors { get; } = [];

    /// <summary>The addresses that the last page has requested.</summary>
    public ConcurrentQueue<string> Requests { get; } = [];

    public async ValueTask InitializeAsync()
    {
        string? program = (Environment.GetEnvironmentVariable("PATH") ?? "").Split(Path.PathSeparator)
            .Select(static folder => Path.Combine(folder, "chromium"))
            .FirstOrDefault(File.Exists);
        if (program is null)
            return;
        Assertions.SetDefaultExpectTimeout((float)Eventually.Patience.TotalMilliseconds);
        _playwright = await Playwright.CreateAsync();
        _browser = await _playwright.Chromium.LaunchAsync(new()
        {
            ExecutablePath = program,
            Args =
            [
                "--disable-gpu", "--disable-quic", "--no-first-run", "--disable-background-networking", "--disable-component-update",
                "--disable-sync", "--no-proxy-server", "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1",
                "--font-render-hinting=none", "--disable-lcd-text",
            ],
        });
    }

    public async Task<IPage> NewPageAsync()
    {
        Assert.SkipWhen(_browser is null, "!!! CHROMIUM IS NOT INSTALLED, so the dashboard isn't tested: apt-get install chromium.");
        await Task.WhenAll(_browser!.Contexts.ToArray().Select(static context => context.CloseAsync()));
        Errors.Clear();
        Requests.Clear();
        IPage page = await _browser.NewPageAsync(new() { ViewportSize = new() { Width = 1600, Height = 1000 } });
        page.SetDefaultTimeout((float)Eventually.Patience.TotalMilliseconds);
        page.Request += (_, request) => Requests.Enqueue(request.Url);
        page.PageError += (_, error) => Errors.Enqueue(error);
        page.Console += (_, message) =>
        {
            if (message.Type == "error" && !message.Text.StartsWith("Failed to load resource", StringComparison.Ordinal))
                Errors.Enqueue(message.Text);
        };
        return page;
    }

    /// <summary>Saves a picture next to the test assembly, and returns its path.</summary>
    public static async Task<string> PictureAsync(IPage page, string name)
    {
        string path = Path.Combine(AppContext.BaseDirectory, "pictures", $"{name}.png");
        await page.ScreenshotAsync(new() { Path = path, FullPage = true, Caret = ScreenshotCaret.Initial });
        return path;
    }

    public async ValueTask DisposeAsync()
    {
        if (_browser is not null)
            await _browser.DisposeAsync();
        _playwright?.Dispose();
    }
}
