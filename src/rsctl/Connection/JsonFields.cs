using System.Text.Json.Nodes;

namespace ReplicatedState.Cli.Connection;

/// <summary>Reads answers of nodes. A member that a node of another release doesn't send is empty.</summary>
internal static class JsonFields
{
    public static string Text(this JsonNode? json, string name) => json?[name]?.ToString() ?? "";

    public static long Number(this JsonNode? json, string name) => long.TryParse(json.Text(name), out long number) ? number : 0;

    public static bool Flag(this JsonNode? json, string name) => json.Text(name) == "true";

    public static JsonNode[] Items(this JsonNode? json, string name) => [.. (json?[name] as JsonArray ?? []).OfType<JsonNode>()];
}
