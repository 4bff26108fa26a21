using System.Collections.Immutable;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;

namespace ReplicatedState.Generators.Tests.Driver;

/// <summary>One run of the generator over source text, with every step tracked.</summary>
internal sealed class GeneratorRun
{
    private static readonly CSharpParseOptions ParseOptions = new(LanguageVersion.CSharp15);

    /// <summary>A warning that the SDK suppresses too, about references between assemblies of different framework versions.</summary>
    private static readonly Dictionary<string, ReportDiagnostic> UnifiedAssemblies =
        new() { ["CS1701"] = ReportDiagnostic.Suppress, ["CS1702"] = ReportDiagnostic.Suppress };

    /// <summary>The references of this test project, including the framework, Abstractions and MessagePack.</summary>
    private static readonly ImmutableArray<MetadataReference> References =
    [
        .. ((string)AppContext.GetData("TRUSTED_PLATFORM_ASSEMBLIES")!).Split(Path.PathSeparator)
            .Where(static path => !Path.GetFileName(path).StartsWith("ReplicatedState.Generators", StringComparison.Ordinal))
            .Select(static path => MetadataReference.CreateFromFile(path)),
    ];

    private GeneratorRun(CSharpCompilation source, GeneratorDriver driver, Compilation output)
    {
        Source = source;
        Driver = driver;
        Output = output;
    }

    public CSharpCompilation Source { get; }

    public GeneratorDriver Driver { get; }

    public Compilation Output { get; }

    public GeneratorRunResult Result => Driver.GetRunResult().Results.Single();

    public IEnumerable<(string Name, string Text)> Files =>
        Result.GeneratedSources.Select(static file => (file.HintName, file.SourceText.ToString()));

    /// <summary>Fails if the compiler reports errors or warnings for the source or the generated code.</summary>
    public void CompilesSilently() => IsSilent(Output.GetDiagnostics());

    /// <summary>Compiles the output without warnings and loads it into this process.</summary>
    public System.Reflection.Assembly Load()
    {
        using var image = new MemoryStream();
        IsSilent(Output.Emit(image).Diagnostics);
        return System.Reflection.Assembly.Load(image.ToArray());
    }

    public static GeneratorRun Of(params string[] sources) => Of([], sources);

    /// <summary>A run in a project with a documentation file, for which the compiler also checks comments.</summary>
    public static GeneratorRun Documented(string source) => Of(ParseOptions.WithDocumentationMode(DocumentationMode.Diagnose), [], source);

    /// <summary>A run in a project with an earlier language version.</summary>
    public static GeneratorRun Of(LanguageVersion version, string source) => Of(ParseOptions.WithLanguageVersion(version), [], source);

    /// <summary>A run over sources with additional references.</summary>
    public static GeneratorRun Of(MetadataReference[] more, params string[] sources) => Of(ParseOptions, more, sources);

    private static GeneratorRun Of(CSharpParseOptions options, MetadataReference[] more, params string[] sources)
    {
        var compilation = CSharpCompilation.Create(
            "Generated",
            sources.Select((text, i) => CSharpSyntaxTree.ParseText(text, options, path: $"Source{i}.cs")),
            [.. References, .. more],
            new CSharpCompilationOptions(
                OutputKind.DynamicallyLinkedLibrary,
                nullableContextOptions: NullableContextOptions.Enable,
                warningLevel: 9999,
                specificDiagnosticOptions: UnifiedAssemblies));
        GeneratorDriver driver = CSharpGeneratorDriver.Create(
            [new ReplicatedStateMachineGenerator().AsSourceGenerator()],
            parseOptions: options,
            driverOptions: new GeneratorDriverOptions(IncrementalGeneratorOutputKind.None, trackIncrementalGeneratorSteps: true));
        return Run(compilation, driver);
    }

    /// <summary>Runs the generator again on a changed source, with the driver's cache.</summary>
    public GeneratorRun Again(Func<CSharpCompilation, CSharpCompilation> change) => Run(change(Source), Driver);

    public static SyntaxTree Parse(string text, string path = "Other.cs") => CSharpSyntaxTree.ParseText(text, ParseOptions, path);

    private static void IsSilent(ImmutableArray<Diagnostic> diagnostics)
    {
        string complaints = string.Join('\n', diagnostics.Where(static diagnostic => diagnostic.Severity >= DiagnosticSeverity.Warning));
        Assert.True(complaints.Length == 0, complaints);
    }

    private static GeneratorRun Run(CSharpCompilation compilation, GeneratorDriver driver)
    {
        driver = driver.RunGeneratorsAndUpdateCompilation(compilation, out Compilation output, out _);
        Assert.All(driver.GetRunResult().Results, static result => Assert.Null(result.Exception));
        return new GeneratorRun(compilation, driver, output);
    }
}
