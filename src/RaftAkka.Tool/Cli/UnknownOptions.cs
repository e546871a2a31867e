using System.CommandLine;
using System.CommandLine.Parsing;
using System.Globalization;
using RaftAkka.Settings;

namespace RaftAkka.Tool.Cli;

/// <summary>
/// Detects options that a verb does not have. The parser would treat them as arguments, so a misspelt option
/// would become a key or a value.
/// </summary>
internal static class UnknownOptions
{
    /// <summary>
    /// The message about the first unknown option before <c>--</c>, with a similar option if there is one;
    /// null if all options exist.
    /// </summary>
    public static string? Mistake(ParseResult parsed, IReadOnlyList<string> arguments)
    {
        var options = OptionsOf(parsed.CommandResult);
        for (var at = 0; at < arguments.Count && arguments[at] != "--"; at++)
        {
            if (!LooksLikeOption(arguments[at])) continue;

            var name = NameIn(arguments[at]);
            if (options.FirstOrDefault(option => IsCalled(option, name)) is not { } option)
                return Text(name, options);

            var takesNext = option.Arity.MinimumNumberOfValues > 0 && name == arguments[at];
            if (takesNext) at++;   // The value may begin with a dash.
        }

        return null;
    }

    /// <summary>The names of all options that the verb does not have.</summary>
    public static IEnumerable<string> In(ParseResult parsed, IEnumerable<string> arguments) => arguments.Where(LooksLikeOption)
        .Select(NameIn).Where(name => !OptionsOf(parsed.CommandResult).Exists(option => IsCalled(option, name)));

    /// <summary>Whether a word is an option, and not a number or <c>-</c> for standard input.</summary>
    public static bool LooksLikeOption(string word) =>
        word.Length > 1 && word[0] == '-'
        && !double.TryParse(word, NumberStyles.Float, CultureInfo.InvariantCulture, out _);

    private static string Text(string name, IReadOnlyList<Option> options)
    {
        var nearest = Spelling.Nearest(name, options.Where(option => !option.Hidden).Select(option => option.Name));
        return $"unknown option '{name}'." + (nearest is null ? "" : $" Did you mean '{nearest}'?")
            + " Nothing was done. Put a key or value that begins with a dash after '--'.";
    }

    private static string NameIn(string argument)
    {
        var end = argument.AsSpan(1).IndexOfAny('=', ':');
        return end < 0 ? argument : argument[..(end + 1)];
    }

    private static bool IsCalled(Option option, string name) => option.Name == name || option.Aliases.Contains(name);

    private static List<Option> OptionsOf(CommandResult called)
    {
        var options = called.Command.Options.ToList();
        for (var parent = called.Parent as CommandResult; parent is not null; parent = parent.Parent as CommandResult)
            options.AddRange(parent.Command.Options.Where(option => option.Recursive));
        if (called.Parent is null) options.AddRange(called.Command.Options);
        return options;
    }
}
