using System.Runtime.InteropServices;
using System.Text.Json.Nodes;
using ReplicatedState.Integration.Packages;
using ReplicatedState.Integration.Templates;

namespace ReplicatedState.Integration.Nodes.Deployment;

/// <summary>Publishes images to a registry on loopback, and unpacks them. Each step is taken when a test first needs it.</summary>
public sealed class Images : IAsyncLifetime
{
    /// <summary>A base image with the variables and the user of the official one, made of this computer's runtime and libraries.</summary>
    private const string BaseImageScript = """
        cd "$1"; runtime=$2; aspnet=$3; dotnet=$(realpath "$runtime/../../..")
        mkdir -p base/bin base/etc base/tmp base/home/app base/usr/bin
        cp -rL --parents "$dotnet/dotnet" "$dotnet/host" "$runtime" "$aspnet" base
        ln -sf "$dotnet/dotnet" base/usr/bin/dotnet
        cp /bin/sh /bin/sleep base/bin
        ssl=$(ldconfig -p | awk '/libssl\.so\./ { print $NF }')
        cp -L --parents $ssl $(ldd $ssl /bin/sh /bin/sleep "$runtime"/*.so | grep -o '/[^ ]* (' | tr -d '(' | sort -u) base
        echo 'hosts: files' >base/etc/nsswitch.conf
        echo 'app:x:1654:1654::/home/app:/bin/sh' >base/etc/passwd
        chmod -R a+rX base
        chown 1654:1654 base/home/app
        umoci init --layout layout
        umoci new --image layout:base
        tar -C base -cf base.tar .
        umoci raw add-layer --image layout:base base.tar
        umoci config --image layout:base --config.env PATH=/usr/bin:/bin --config.env APP_UID=1654 --config.env ASPNETCORE_HTTP_PORTS=8080 \
          --config.env DOTNET_RUNNING_IN_CONTAINER=true --config.env DOTNET_SYSTEM_GLOBALIZATION_INVARIANT=true
        skopeo --insecure-policy copy --dest-no-creds --dest-tls-verify=false oci:layout:base "docker://$4/base:latest"
        """;

    private readonly string _root = Directory.CreateTempSubdirectory("images-").FullName;
    private readonly string _address = $"127.0.0.1:{Ports.Take()}";
    private readonly Dictionary<string, Task> _steps = [];
    private BankProcess? _registry;

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync()
    {
        if (_registry is not null)
            await _registry.DisposeAsync();
        Directory.Delete(_root, recursive: true);
    }

    /// <summary>The folder of a service from the template.</summary>
    internal Task<string> SourceAsync(PackedFeed feed, string name = "Shop") => Once($"source of {name}", async () =>
    {
        string work = feed.NewDirectory($"deployed-{_steps.Count}");
        await feed.InstallTemplateAsync();
        await new DotnetCommand(feed.Home).RunAsync(work, "new", "replicated-service", "-n", name, "-o", "service");
        return Path.Combine(work, "service");
    });

    internal Task<Image> OfTemplateAsync(PackedFeed feed) =>
        Once("shop", async () => await PublishAsync(new DotnetCommand(feed.Home), await SourceAsync(feed), "shop", "src/Shop"));

    internal Task<Image> OfSampleAsync(string name) => Once(name, () => PublishAsync(
        new DotnetCommand(), Build.RepositoryRoot, name.ToLowerInvariant(), $"samples/{name}", "--no-build", "-c", Build.Configuration));

    private T Once<T>(string name, Func<T> step) where T : Task => (T)(_steps.GetValueOrDefault(name) ?? (_steps[name] = step()));

    private async Task<Image> PublishAsync(DotnetCommand dotnet, string directory, string name, params string[] arguments)
    {
        await Once("registry", ServeBaseImageAsync);
        await DotnetCommand.RunAsync(dotnet.Start(
            directory,
            [
                "publish", .. arguments, "-t:PublishContainer", "-warnaserror", "-o", $"{_root}/published/{name}",
                $"-p:ContainerBaseImage={_address}/base:latest", $"-p:ContainerRegistry={_address}",
            ],
            ("DOTNET_CONTAINER_INSECURE_REGISTRIES", _address),
            // Keeps the SDK from the developer's Docker, and its cache of layers in this folder.
            ("DOCKER_HOST", $"tcp://{_address}"),
            ("DOCKER_CONFIG", _root),
            ("TMPDIR", _root)));
        string image = $"{_root}/layout:{name}", source = $"docker://{_address}/{name}";
        await Programs.RunAsync("skopeo", "--insecure-policy", "copy", "--src-no-creds", "--src-tls-verify=false", source, $"oci:{image}");
        await Programs.RunAsync("umoci", "unpack", "--image", image, $"{_root}/{name}");
        JsonNode process = JsonNode.Parse(await File.ReadAllTextAsync($"{_root}/{name}/config.json"))!["process"]!;
        return new Image($"{_root}/{name}/rootfs", (string)process["cwd"]!, (long)process["user"]!["uid"]!, Texts("args"), Texts("env"));

        string[] Texts(string key) => [.. process[key]!.AsArray().GetValues<string>()];
    }

    private async Task ServeBaseImageAsync()
    {
        foreach (string program in (string[])["docker-registry", "skopeo", "umoci", "unshare", "nsenter", "ip"])
            Programs.Require(program);
        await using (var probe = BankProcess.StartCommand(["unshare", "-npf", "--mount-proc", "ip", "link", "add", "type", "veth"]))
        {
            await probe.EndsAsync();
            Assert.SkipWhen(probe.ExitCode != 0, "!!! CONTAINERS WERE NOT TESTED: that needs root and namespaces.");
        }

        await File.WriteAllTextAsync($"{_root}/registry.yml", $$"""
            version: 0.1
            storage: { filesystem: { rootdirectory: "{{_root}}/registry" } }
            http: { addr: "{{_address}}" }
            """);
        _registry = BankProcess.StartCommand(["docker-registry", "serve", $"{_root}/registry.yml"]);
        await _registry.SaysAsync("listening on");
        string aspnet = Path.GetDirectoryName(typeof(Microsoft.AspNetCore.Builder.WebApplication).Assembly.Location)!;
        await Programs.RunAsync("sh", "-ec", BaseImageScript, "sh", _root, RuntimeEnvironment.GetRuntimeDirectory(), aspnet, _address);
    }
}

/// <summary>An unpacked image, and how it is started. Of two variables with one name, the later one counts.</summary>
internal sealed record Image(string Root, string WorkingDirectory, long User, string[] Command, string[] Variables)
{
    public Image With(params IEnumerable<string> variables) => this with { Variables = [.. Variables, .. variables] };
}
