using System.CommandLine;
using System.CommandLine.Completions;
using System.Text.RegularExpressions;

namespace RaftAkka.Tool.Tests.Help;

/// <summary>Finds the values that the help of an option or an argument offers to its reader.</summary>
internal static partial class OfferedValues
{
    private const string Item = @"[^\s,]+?(?: \([^)]*\))?";
    private const string Choices = $@"(?<list>{Item}(?:, {Item})* or {Item})(?=[.,;]?$|[.,;] )";

    /// <summary>
    /// The values that the wording offers, whether the parser takes them or not. A single word after
    /// "Default:" is a value, because readers type it.
    /// </summary>
    public static IEnumerable<string> In(string help) =>
    [
        .. Quotes(help),
        .. Variants(help),
        .. Lists().Matches(help).SelectMany(found => Items(found.Groups["list"].Value)),
        .. from found in Singles().Matches(help)
           from value in found.Groups["value"].Captures
           select value.Value,
    ];

    /// <summary>The values that the parser's own parts of the help show: choices and a default.</summary>
    public static IEnumerable<string> Of(Symbol symbol)
    {
        var (form, fallback) = symbol switch
        {
            Option option => (option.HelpName, option.HasDefaultValue ? option.GetDefaultValue() : null),
            Argument { HasDefaultValue: true } argument => (argument.HelpName, argument.GetDefaultValue()),
            _ => (null, null),
        };
        var choices = form?.Split('|').Where(choice => choice.Any(char.IsLower))
            ?? symbol.GetCompletions(CompletionContext.Empty).Select(choice => choice.Label);
        return fallback is null ? choices : choices.Append($"{fallback}");
    }

    /// <summary>Every word of a text. Those that a parser takes are offered in some other wording.</summary>
    public static IEnumerable<string> Words(string help) =>
        help.Split(' ').Select(word => word.TrimStart('(', '\'').TrimEnd('.', ',', ';', ':', ')', '\''));

    public static IEnumerable<string> Quotes(string help) =>
        Quote().Matches(help).Select(found => found.Groups[1].Value);

    // "'value KEY = VALUE'; instead of value also version or created" varies the last quote.
    private static IEnumerable<string> Variants(string help) =>
        from found in Replacements().Matches(help)
        from word in Items(found.Groups["list"].Value)
        select Quotes(help).Last().Replace(found.Groups["old"].Value, word, StringComparison.Ordinal);

    private static IEnumerable<string> Items(string list) =>
        Remark().Replace(list, "").Split([", ", " or "], StringSplitOptions.None)
            .Select(item => item.Trim('\''));

    [GeneratedRegex(@"(?<!\w)'([^']+)'(?!\w)")]
    private static partial Regex Quote();

    [GeneratedRegex($@"(?:^|: |such as ){Choices}")]
    private static partial Regex Lists();

    [GeneratedRegex($@"instead of (?<old>\S+) also {Choices}")]
    private static partial Regex Replacements();

    [GeneratedRegex(
        """
        (?: (?: Default:\ (?: (?: (?!\.\ )[^;] )* (?: ,\ or | otherwise )\ )? | such\ as\ ) (?<value>\S+?)
          | (?<value>\d\w*)\ to\ (?<value>\d\w*)
          | (?<value>\w+://\S+?)
        ) (?= [.,;](?:\ |$) )
        | (?<=\ ) (?<value> - | [A-Z]+/[A-Z]* | \S+:PORT ) (?=\ )
        """,
        RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex Singles();

    [GeneratedRegex(@" \([^)]*\)")]
    private static partial Regex Remark();
}
