using Microsoft.AspNetCore.OpenApi;
using Microsoft.AspNetCore.Routing;
using Microsoft.OpenApi;
using Microsoft.OpenApi.Reader;
using ReplicatedState.AspNetCore.Configuration;
using ReplicatedState.OpenApi;
using ReplicatedState.Runtime.Node;

// In the namespace of AddOpenApi, which applications import.
namespace Microsoft.Extensions.DependencyInjection;

/// <summary>Describes the routes of a node in the application's OpenAPI document.</summary>
public static class ReplicatedStateOpenApiOptionsExtensions
{
    /// <summary>
    /// Adds the routes of <c>MapReplicatedState</c> and <c>MapReplicatedStateCalls</c> to the document, as far as the application has
    /// mapped them. <c>/apply</c> and <c>/read</c> have the commands, queries and types of the machines.
    /// </summary>
    /// <param name="options">The options of the document.</param>
    /// <param name="prefix">The path before the routes, as it was given to both methods.</param>
    public static OpenApiOptions AddReplicatedState(this OpenApiOptions options, string prefix = "/consensus")
    {
        ArgumentNullException.ThrowIfNull(options);
        ArgumentNullException.ThrowIfNull(prefix);
        return options.AddDocumentTransformer((document, context, _) =>
        {
            LiveOptions node = context.ApplicationServices.GetRequiredService<LiveOptions>();
            Merge(
                document,
                NodeDocument.Write(
                    context.ApplicationServices.GetRequiredService<EndpointDataSource>().Endpoints,
                    [.. context.ApplicationServices.GetServices<MachineRegistration>()],
                    node.PrefixFor(prefix),
                    node.First.AdminApi.EnableAuth,
                    [.. document.Components?.Schemas?.Keys ?? []]));
            return Task.CompletedTask;
        });
    }

    private static void Merge(OpenApiDocument document, string described)
    {
        ReadResult read = OpenApiDocument.Parse(described, "json");
        if (read.Document is not { } own || read.Diagnostic is { Errors.Count: > 0 })
            throw new InvalidOperationException(
                "The node's routes can't be described: "
                + $"{string.Join(' ', read.Diagnostic?.Errors.Select(static error => error.Message) ?? [])}");
        document.Paths ??= [];
        foreach ((string path, IOpenApiPathItem item) in own.Paths)
        {
            // The application may serve other methods at the same path.
            foreach ((HttpMethod method, OpenApiOperation operation) in document.Paths.GetValueOrDefault(path)?.Operations ?? [])
                item.Operations?.TryAdd(method, operation);
            document.Paths[path] = item;
        }

        document.Components ??= new OpenApiComponents();
        document.Components.Schemas ??= new Dictionary<string, IOpenApiSchema>();
        foreach ((string name, IOpenApiSchema schema) in own.Components?.Schemas ?? new Dictionary<string, IOpenApiSchema>())
            document.Components.Schemas[name] = schema;
        foreach ((string name, IOpenApiSecurityScheme scheme) in own.Components?.SecuritySchemes?.ToArray() ?? [])
            document.AddComponent(name, scheme);
    }
}
