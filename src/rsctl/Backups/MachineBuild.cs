using System.CommandLine;
using System.Reflection;
using System.Runtime.InteropServices;
using System.Runtime.Loader;

namespace ReplicatedState.Cli.Backups;

/// <summary>The machines in the assemblies that <c>--assembly</c> names. Their code runs in this process.</summary>
internal sealed class MachineBuild
{
    private readonly StateMachineDefinition[] _machines;
    private readonly string[] _classes;

    public MachineBuild(Invocation call)
    {
        _machines = [.. call.Get(Assemblies)!.SelectMany(static file => Load(file.FullName)).Distinct().Select(DefinitionOf)];
        _classes = call.Get(Classes) ?? [];
        if (_classes.FirstOrDefault(name => !_machines.Any(machine => IsCalled(machine, name))) is { } unknown)
            throw new ToolException(ExitCode.Usage, $"--class: the build has no machine class {unknown}.");
    }

    public static Option<FileInfo[]> Assemblies { get; } = new("--assembly")
    { Description = "The application's .dll in its build folder. May be repeated.", HelpName = "dll", Required = true };

    public static Option<string[]> Classes { get; } = new("--class")
    { Description = "The class to use if several have a machine's name. May be repeated.", HelpName = "name" };

    public StateMachineDefinition Find(string machine)
    {
        StateMachineDefinition[] named = [.. _machines.Where(found => found.Manifest.Name == machine)];
        if (named.Length == 0)
            throw new ToolException(ExitCode.Failed, $"The build has no machine '{machine}': name the .dll with its class in --assembly.");
        return named.Where(found => named.Length == 1 || _classes.Any(name => IsCalled(found, name))).ToArray() is [var only]
            ? only
            : throw new ToolException(
                ExitCode.Usage,
                $"Several classes are the machine '{machine}'. "
                + $"Choose one with --class: {string.Join(", ", named.Select(m => m.MachineType))}.");
    }

    private static bool IsCalled(StateMachineDefinition machine, string name) =>
        $".{machine.MachineType}".Replace('+', '.').EndsWith($".{name.Replace('+', '.')}", StringComparison.OrdinalIgnoreCase);

    /// <summary>The machine classes of an assembly, and of those beside it that it references.</summary>
    private static Type[] Load(string path)
    {
        if (!new FileInfo(path).Exists)
            throw new ToolException(ExitCode.Failed, $"There is no file {path}.");
        string folder = Path.GetDirectoryName(path)!;
        // Asked only for what the tool lacks. So the machine and the tool share the library's types.
        AssemblyLoadContext.Default.Resolving += (_, name) => LoadFrom(folder, name) ?? LoadFrom(WebFramework(), name);
        try
        {
            Assembly main = AssemblyLoadContext.Default.LoadFromAssemblyPath(path);
            IEnumerable<Assembly> libraries = main.GetReferencedAssemblies()
                .Where(static name => !Path.Exists(FileOf(AppContext.BaseDirectory, name)))
                .Where(name => Path.Exists(FileOf(folder, name)))
                .Select(Assembly.Load);
            return [.. libraries.Prepend(main).Where(UsesLibrary).SelectMany(TypesOf).Where(IsMachine)];
        }
        catch (BadImageFormatException)
        {
            throw new ToolException(ExitCode.Usage, $"{path} is no .NET assembly: name the .dll that 'dotnet build' writes to bin.");
        }
    }

    private static bool UsesLibrary(Assembly assembly)
    {
        AssemblyName own = typeof(IStateMachine).Assembly.GetName();
        AssemblyName? used = assembly.GetReferencedAssemblies().FirstOrDefault(name => name.Name == own.Name);
        return used?.Version > own.Version
            ? throw new ToolException(
                ExitCode.Failed, $"{assembly.Location} uses ReplicatedState {used!.Version}: use rsctl of that release.")
            : used is not null;
    }

    private static IEnumerable<Type> TypesOf(Assembly assembly)
    {
        try
        {
            return assembly.GetTypes();
        }
        catch (ReflectionTypeLoadException partial)
        {
            // The application's other types may need what this computer lacks.
            return partial.Types.OfType<Type>();
        }
    }

    private static bool IsMachine(Type type) => type is { IsAbstract: false, ContainsGenericParameters: false }
        && type.GetInterface(typeof(IReplicatedStateMachine<>).FullName!)?.GenericTypeArguments[0] == type;

    private static StateMachineDefinition DefinitionOf(Type machine) => typeof(StateMachineDefinition)
        .GetMethod(nameof(StateMachineDefinition.Of))!.MakeGenericMethod(machine).CreateDelegate<Func<StateMachineDefinition>>()();

    private static string FileOf(string folder, AssemblyName name) => Path.Combine(folder, $"{name.Name}.dll");

    private static Assembly? LoadFrom(string folder, AssemblyName name) =>
        Path.Exists(FileOf(folder, name)) ? AssemblyLoadContext.Default.LoadFromAssemblyPath(FileOf(folder, name)) : null;

    /// <summary>An application's folder lacks the assemblies of ASP.NET Core, which are installed beside the runtime.</summary>
    private static string WebFramework() =>
        RuntimeEnvironment.GetRuntimeDirectory().Replace("Microsoft.NETCore.App", "Microsoft.AspNetCore.App", StringComparison.Ordinal);
}
