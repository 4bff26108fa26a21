using System.Text;

namespace ReplicatedState.AspNetCore.Configuration;

/// <summary>
/// Replaces <c>${NAME}</c> and <c>${NAME:-default}</c> by environment variables, as shells do. <c>$$</c> is a dollar; a single dollar that
/// no brace follows stays.
/// </summary>
internal static class VariableExpansion
{
    private const string DefaultMark = ":-";

    /// <exception cref="FormatException">A variable isn't set and has no default, or the text isn't of that form.</exception>
    /// <remarks>No message quotes the text, which may be a secret.</remarks>
    public static string Expand(string text, Func<string, string?> valueOf)
    {
        int dollar = text.IndexOf('$', StringComparison.Ordinal);
        if (dollar < 0)
            return text;
        var expanded = new StringBuilder();
        int from = 0;
        while (dollar >= 0 && dollar + 1 < text.Length)
        {
            int next = dollar + 1;
            if (text[next] == '$')
            {
                expanded.Append(text, from, next - from);
                from = ++next;
            }
            else if (text[next] == '{')
            {
                int end = EndOf(text, next + 1);
                expanded.Append(text, from, dollar - from).Append(ValueOf(text[(next + 1)..end], valueOf));
                from = next = end + 1;
            }

            dollar = text.IndexOf('$', next);
        }

        return expanded.Append(text, from, text.Length - from).ToString();
    }

    private static string ValueOf(string reference, Func<string, string?> valueOf)
    {
        int mark = reference.IndexOf(DefaultMark, StringComparison.Ordinal);
        string name = mark < 0 ? reference : reference[..mark];
        if (name.Length == 0 || !name.All(static character => char.IsAsciiLetterOrDigit(character) || character == '_'))
            throw new FormatException("a '${' begins no variable: write ${NAME} or ${NAME:-default}, and $$ for a dollar that stays");
        string? value = valueOf(name);
        if (mark >= 0)
            return string.IsNullOrEmpty(value) ? Expand(reference[(mark + DefaultMark.Length)..], valueOf) : value;
        return value ?? throw new FormatException($"the environment variable {name} isn't set: set it, or write ${{{name}:-default}}");
    }

    /// <summary>The brace that ends a reference. A default may contain references of its own.</summary>
    private static int EndOf(string text, int from)
    {
        int open = 1;
        for (int at = from; at < text.Length; at++)
        {
            if (text[at] == '{' && text[at - 1] == '$')
                open++;
            else if (text[at] == '}' && --open == 0)
                return at;
        }

        throw new FormatException("the value has a '${' without a '}': write ${NAME}, and $$ for a dollar that stays");
    }
}
