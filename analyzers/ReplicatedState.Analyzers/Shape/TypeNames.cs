using System.Text;
using Microsoft.CodeAnalysis;

namespace ReplicatedState.Analyzers.Shape;

/// <summary>Finds symbols by the type names in the parser's models.</summary>
internal static class TypeNames
{
    /// <summary>
    /// The type with a name as it is written in C#, in which nested types also follow a full stop. For a generic type, its definition.
    /// </summary>
    public static INamedTypeSymbol? Find(Compilation compilation, string typeName)
    {
        string name = WithArities(typeName.Replace("global::", "").Replace("@", ""));
        while (true)
        {
            if (compilation.GetTypeByMetadataName(name) is { } type)
                return type;
            int separator = name.LastIndexOf('.');
            if (separator < 0)
                return null;
            name = $"{name.Substring(0, separator)}+{name.Substring(separator + 1)}";
        }
    }

    /// <summary>Replaces each list of type arguments by their number, as metadata names do.</summary>
    private static string WithArities(string name)
    {
        var result = new StringBuilder();
        (int depth, int arity) = (0, 1);
        foreach (char letter in name)
        {
            if (letter is '<' or '(' or '[')
            {
                depth++;
            }
            else if (letter is '>' or ')' or ']')
            {
                if (--depth == 0)
                {
                    result.Append('`').Append(arity);
                    arity = 1;
                }
            }
            else if (depth == 0)
            {
                result.Append(letter);
            }
            else if (depth == 1 && letter == ',')
            {
                arity++;
            }
        }

        return result.ToString();
    }
}
