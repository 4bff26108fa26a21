using System.CommandLine;

namespace ReplicatedState.Cli;

/// <summary>Options with a few words as values. The parser's own check minds the letter case; a node's configuration doesn't.</summary>
internal static class ChoiceOption
{
    /// <summary>The option's value is spelled as in <paramref name="choices"/>.</summary>
    public static Option<string> OneOf(this Option<string> option, params string[] choices)
    {
        option.CompletionSources.Add(choices);
        option.CustomParser = result =>
        {
            string text = result.Tokens[0].Value;
            string? choice = choices.FirstOrDefault(choice => choice.Equals(text, StringComparison.OrdinalIgnoreCase));
            if (choice is null)
                result.AddError($"{option.Name} is '{text}', and must be one of: {string.Join(", ", choices)}.");
            return choice;
        };
        return option;
    }
}
