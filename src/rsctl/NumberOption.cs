using System.CommandLine;
using System.Globalization;
using System.Numerics;

namespace ReplicatedState.Cli;

/// <summary>Options for whole numbers. The parser's own message for a mistake names a type of .NET.</summary>
internal static class NumberOption
{
    public static Option<T?> Create<T>(string name, T min, string description)
        where T : struct, IBinaryInteger<T>
    {
        return new Option<T?>(name)
        {
            Description = description,
            HelpName = "number",
            CustomParser = result =>
            {
                string text = result.Tokens[0].Value;
                if (T.TryParse(text, NumberStyles.Integer, CultureInfo.InvariantCulture, out T value) && value >= min)
                    return value;
                result.AddError($"{name} is '{text}', and must be a whole number of {min} or more.");
                return null;
            },
        };
    }
}
