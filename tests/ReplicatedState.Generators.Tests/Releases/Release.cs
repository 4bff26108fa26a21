using System.Collections.Immutable;
using System.IO.Compression;
using System.Reflection;
using System.Runtime.Loader;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using ReplicatedState.Generators.Tests.RandomMachines;

namespace ReplicatedState.Generators.Tests.Releases;

/// <summary>The generator and the abstractions of one release, which compile and load machines.</summary>
/// <param name="generator">Its generator.</param>
/// <param name="abstractions">Its assembly of abstractions; null for that of this build.</param>
internal sealed class Release(IIncrementalGenerator generator, byte[]? abstractions)
{
    private const string Abstractions = "ReplicatedState.Abstractions";

    public static Release Current { get; } = new(new ReplicatedStateMachineGenerator(), abstractions: null);

    /// <summary>The release b74f02a, from its packages.</summary>
    public static Release First { get; } = new(
        (IIncrementalGenerator)Activator.CreateInstance(
            new AssemblyLoadContext("first generator")
                .LoadFromStream(new MemoryStream(Unpack("ReplicatedState", "analyzers/dotnet/cs/ReplicatedState.Generators.dll")))
                .GetType(typeof(ReplicatedStateMachineGenerator).FullName!, throwOnError: true)!)!,
        Unpack(Abstractions, $"lib/net10.0/{Abstractions}.dll"));

    /// <summary>The machines of the subjects, without those that this release can't build.</summary>
    /// <param name="common">Source that all subjects share.</param>
    /// <param name="library">An assembly named Contracts that they all reference, or null.</param>
    /// <param name="subjects">The subjects.</param>
    public Dictionary<Subject, IDrivenMachine> Build(string common, byte[]? library, IReadOnlyList<Subject> subjects)
    {
        if (Compiler.Emit(Generate(common, library, subjects), out ImmutableArray<Diagnostic> diagnostics) is not { } image)
        {
            Diagnostic[] errors = [.. diagnostics.Where(static diagnostic => diagnostic.Severity == DiagnosticSeverity.Error)];
            Subject[] rest = [.. subjects.Where(subject => !errors.Any(error => IsIn(subject, error)))];
            return rest.Length < subjects.Count
                ? Build(common, library, rest)
                : throw new InvalidOperationException(string.Join('\n', errors));
        }

        var context = new AssemblyLoadContext(name: null, isCollectible: true);
        foreach (byte[] dependency in new[] { abstractions, library }.OfType<byte[]>())
            context.LoadFromStream(new MemoryStream(dependency));
        Assembly assembly = context.LoadFromStream(new MemoryStream(image));
        return subjects
            .Select(subject => (Subject: subject, Type: assembly.GetType($"Types.Of{subject.Name}.Machine", throwOnError: true)!))
            .Where(static machine => machine.Type.GetInterface(nameof(IStateMachine)) is not null)
            .ToDictionary(
                static machine => machine.Subject,
                machine => (IDrivenMachine)Activator.CreateInstance(assembly.GetType("Driven`1")!.MakeGenericType(machine.Type))!);
    }

    private Compilation Generate(string common, byte[]? library, IEnumerable<Subject> subjects)
    {
        CSharpCompilation source = Compiler.Of(
            "Machines",
            [
                Compiler.Parse(abstractions is null ? DriverSource.OfThisBuild : DriverSource.OfFirstRelease, "Driver.cs"),
                Compiler.Parse(Subject.Usings + common, "Common.cs"),
                .. subjects.Select(static subject => Compiler.Parse(subject.Source, $"Types.Of{subject.Name}.cs")),
            ],
            library is null ? [] : [MetadataReference.CreateFromImage(library)]);
        if (abstractions is not null)
        {
            source = source.ReplaceReference(
                source.References.Single(static reference => Path.GetFileName(reference.Display) == $"{Abstractions}.dll"),
                MetadataReference.CreateFromImage(abstractions));
        }

        return Compiler.Generate(source, generator);
    }

    private static bool IsIn(Subject subject, Diagnostic error) =>
        Path.GetFileName(error.Location.SourceTree?.FilePath)?.StartsWith($"Types.Of{subject.Name}.", StringComparison.Ordinal) == true;

    private static byte[] Unpack(string package, string file)
    {
        using ZipArchive archive = ZipFile.OpenRead(Path.Combine(AppContext.BaseDirectory, "Released", $"{package}.0.1.0-b74f02a.nupkg"));
        using Stream content = archive.GetEntry(file)!.Open();
        using var bytes = new MemoryStream();
        content.CopyTo(bytes);
        return bytes.ToArray();
    }
}
