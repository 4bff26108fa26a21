using System.Collections.Immutable;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.Emit;

namespace ReplicatedState.Generators.Tests.RandomMachines;

/// <summary>
/// Compiles sources in memory with the generator. References are read once per process, because compiling takes nearly all of the time.
/// </summary>
internal static class Compiler
{
    private static readonly CSharpParseOptions ParseOptions =
        new CSharpParseOptions(LanguageVersion.CSharp15, DocumentationMode.None).WithFeatures([new("run-nullable-analysis", "never")]);

    private static readonly ImmutableArray<MetadataReference> References =
    [
        .. ((string)AppContext.GetData("TRUSTED_PLATFORM_ASSEMBLIES")!).Split(Path.PathSeparator)
            .Where(static path =>
                Path.GetFileName(path) is var file
                && (file.StartsWith("System.", StringComparison.Ordinal) || file.StartsWith("MessagePack", StringComparison.Ordinal)
                    || file is "netstandard.dll" or "ReplicatedState.Abstractions.dll"))
            .Append(typeof(Draw).Assembly.Location)
            .Distinct().Select(static path => MetadataReference.CreateFromFile(path)),
    ];

    private static readonly CSharpCompilationOptions Options = new(
        OutputKind.DynamicallyLinkedLibrary,
        concurrentBuild: false,
        nullableContextOptions: NullableContextOptions.Enable,
        specificDiagnosticOptions: new Dictionary<string, ReportDiagnostic>
        {
            ["CS1701"] = ReportDiagnostic.Suppress,
            ["CS1702"] = ReportDiagnostic.Suppress
        });

    public static SyntaxTree Parse(string source, string path) => CSharpSyntaxTree.ParseText(source, ParseOptions, path);

    public static CSharpCompilation Of(string assembly, IEnumerable<SyntaxTree> sources, params MetadataReference[] more) =>
        CSharpCompilation.Create(assembly, sources, [.. References, .. more], Options);

    /// <summary>The compilation with the code of a generator, by default that of this build.</summary>
    public static Compilation Generate(CSharpCompilation compilation, IIncrementalGenerator? generator = null)
    {
        GeneratorDriver driver = CSharpGeneratorDriver.Create(
            [(generator ?? new ReplicatedStateMachineGenerator()).AsSourceGenerator()], parseOptions: ParseOptions);
        driver.RunGeneratorsAndUpdateCompilation(compilation, out Compilation output, out _);
        return output;
    }

    /// <summary>The assembly, or null with the compiler's errors.</summary>
    public static byte[]? Emit(Compilation compilation, out ImmutableArray<Diagnostic> diagnostics)
    {
        using var image = new MemoryStream();
        EmitResult result = compilation.Emit(image);
        diagnostics = result.Diagnostics;
        return result.Success ? image.ToArray() : null;
    }
}
