using System.CommandLine;
using System.Text.RegularExpressions;
using Verb = System.CommandLine.Command;

namespace RaftAkka.Repository.Tests;

/// <summary>
/// One tool's part of the command reference: what each command does, and the names of its arguments and
/// options. The details stay in the help, and what the help repeats stands here once.
/// </summary>
internal sealed partial class ToolChapter
{
    // A long sentence of more verbs than this is shown once.
    private const int RepeatsMax = 3;

    private readonly RootCommand _tool;
    private readonly ToolChapter? _earlier;
    private readonly List<NamedVerb> _verbs;
    private readonly List<string> _commonOptions;
    private readonly List<IGrouping<string, NamedVerb>> _sharedSentences;

    /// <param name="tool">The tool to describe.</param>
    /// <param name="earlier">The chapter to which verbs refer if they have the same help there.</param>
    public ToolChapter(RootCommand tool, ToolChapter? earlier = null)
    {
        _tool = tool;
        _earlier = earlier;
        _verbs = [.. Below("", tool)];

        // A twin must leave out the same options, or its section would lack some.
        _commonOptions = earlier?._commonOptions ??
        [
            .. _verbs.SelectMany(named => OptionsOf(named.Verb)).CountBy(Label)
                .Where(option => option.Value > _verbs.Count / 3).Select(option => option.Key),
        ];
        _sharedSentences =
        [
            .. from named in _verbs
               from sentence in LongSentence().Matches(Escaped(named.Verb.Description))
               group named by sentence.Value into users
               where users.Count() > RepeatsMax
               select users,
        ];
    }

    public IEnumerable<string> Paragraphs() =>
    [
        $"## {_tool.HelpName}",
        $"{Escaped(_tool.Description)} Many commands also accept {string.Join(", ", _commonOptions)}.",
        .. _sharedSentences.Select(sentence => $"For {Names(sentence)}:{sentence.Key}"),
        .. NoteOnTwins(),
        .. _verbs.Where(named => !IsLikeTwin(named)).SelectMany(Describe),
    ];

    private IEnumerable<string> NoteOnTwins()
    {
        if (_earlier is null) yield break;

        yield return $"These commands work like those of the same name in `{_earlier._tool.HelpName}`, and "
            + $"have no section below: {Names(_verbs.Where(IsLikeTwin))}.";
    }

    private IEnumerable<string> Describe(NamedVerb named)
    {
        yield return $"### {_tool.HelpName} {named.Name}";
        if (LabelsOf(named.Verb) is [_, ..] labels) yield return string.Join(' ', labels);
        yield return AdditionToTwin(named) is { } addition
            ? $"This command works like {_earlier!.LinkTo(named)}.{addition}"
            : Summary(Escaped(named.Verb.Description));
    }

    private List<string> LabelsOf(Verb verb) =>
        [.. verb.Arguments.Select(Label), .. OptionsOf(verb).Select(Label).Except(_commonOptions)];

    private Verb? TwinOf(NamedVerb named) => _earlier?._verbs.Find(other => other.Name == named.Name)?.Verb;

    private bool IsLikeTwin(NamedVerb named) =>
        AdditionToTwin(named) is "" && LabelsOf(named.Verb).SequenceEqual(LabelsOf(TwinOf(named)!));

    // What the description says after that of the twin; null unless it begins with that one.
    private string? AdditionToTwin(NamedVerb named)
    {
        if (TwinOf(named) is not { } twin) return null;

        var (text, ofTwin) = (Escaped(named.Verb.Description), Escaped(twin.Description));
        var (their, our) = ($"'{_earlier!._tool.HelpName} ", $"'{_tool.HelpName} ");
        string[] spellings = [ofTwin.Replace(their, our, StringComparison.Ordinal), ofTwin];
        return Array.Find(spellings, same => text.StartsWith(same, StringComparison.Ordinal)) is { } start
            ? Summary(text[start.Length..])
            : null;
    }

    // The first paragraph, up to its exit statuses, and without the shared sentences.
    private string Summary(string text) => _sharedSentences.Aggregate(
        text.Split(["\n", " Exit status "], StringSplitOptions.None)[0],
        (rest, sentence) => rest.Replace(sentence.Key, "", StringComparison.Ordinal));

    private string LinkTo(NamedVerb named) =>
        $"[`{_tool.HelpName} {named.Name}`](#{_tool.HelpName}-{named.Name.Replace(' ', '-')})";

    private static string Names(IEnumerable<NamedVerb> verbs) =>
        string.Join(", ", verbs.Select(named => $"`{named.Name}`"));

    private static IEnumerable<NamedVerb> Below(string prefix, Verb parent) =>
        from verb in parent.Subcommands
        where !verb.Hidden
        let name = prefix + verb.Name
        from found in Below($"{name} ", verb).Prepend(new NamedVerb(name, verb))
        select found;

    private static IEnumerable<Option> OptionsOf(Verb verb) => verb.Options.Where(option => !option.Hidden);

    private static string Label(Symbol symbol) =>
        symbol is Option ? $"`{symbol.Name}`" : $"`<{symbol.Name}>`";

    private static string Escaped(string? text) => (text ?? "")
        .Replace("<", "\\<", StringComparison.Ordinal).Replace("*", "\\*", StringComparison.Ordinal);

    // After another sentence, so that each verb keeps its first one.
    [GeneratedRegex(@"(?<=\.) (?!Exit status)[A-Z][^.]{100,}\.")]
    private static partial Regex LongSentence();

    private sealed record NamedVerb(string Name, Verb Verb);
}
