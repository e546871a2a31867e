using System.CommandLine;
using System.Text.RegularExpressions;
using Verb = System.CommandLine.Command;

namespace RaftAkka.Repository.Tests;

/// <summary>One tool's part of the command reference. What its help repeats stands there once.</summary>
internal sealed partial class ToolChapter
{
    // An option, a long sentence or an exit status of more verbs than this is described once.
    private const int RepeatsMax = 3;

    private readonly RootCommand _tool;
    private readonly ToolChapter? _earlier;
    private readonly List<NamedVerb> _verbs;
    private readonly List<IGrouping<string, NamedVerb>> _sharedOptions;
    private readonly List<IGrouping<string, NamedVerb>> _sharedStatuses;
    private readonly List<IGrouping<string, NamedVerb>> _sharedSentences;

    /// <param name="tool">The tool to describe.</param>
    /// <param name="earlier">The chapter to which verbs refer if they have the same help there.</param>
    public ToolChapter(RootCommand tool, ToolChapter? earlier = null)
    {
        _tool = tool;
        _earlier = earlier;
        _verbs = [.. Below("", tool)];
        _sharedOptions = Repeated(named => OptionsOf(named.Verb).Select(Item));
        _sharedStatuses = Repeated(named =>
            ExitStatus().Matches(Escaped(named.Verb.Description)).Select(status => status.Groups[1].Value));
        _sharedSentences = Repeated(named =>
            LongSentence().Matches(Escaped(named.Verb.Description)).Select(sentence => sentence.Value));
    }

    public IEnumerable<string> Paragraphs() =>
    [
        $"## {_tool.HelpName}",
        $"{Escaped(_tool.Description)} Many commands accept these common options:",
        .. SharedOptions(),
        .. Table("common options", _verbs.GroupBy(named => Labels(OptionsOf(named.Verb).Where(IsShared)))
            .Where(options => options.Key.Length > 0)),
        .. Table("exit status", _sharedStatuses),
        .. Table("note", _sharedSentences),
        .. NoteOnTwins(),
        .. _verbs.Where(named => !IsLikeTwin(named)).SelectMany(Describe),
    ];

    private IEnumerable<string> Table(string column, IEnumerable<IGrouping<string, NamedVerb>> rows) =>
        rows.Select(row => $"\n| {Names(row)} | {row.Key.Trim()} |").ToList() is [_, ..] lines
            ? [$"| commands | {column} |\n|---|---|{string.Concat(lines)}"]
            : [];

    private IEnumerable<string> NoteOnTwins()
    {
        if (_earlier is null) yield break;

        var twins = string.Join(", ", _verbs.Where(IsLikeTwin).Select(named => $"`{named.Name}`"));
        yield return $"These commands work like those of the same name in `{_earlier._tool.HelpName}`, and "
            + $"have no section below: {twins}. When you run an example from there, call `{_tool.HelpName}` "
            + "instead.";
    }

    // One name can have two meanings. The rarer meanings follow, with the verbs that have them.
    private IEnumerable<string> SharedOptions()
    {
        var usual = _sharedOptions.GroupBy(option => option.Key.Split(':')[0])
            .Select(meanings => meanings.MaxBy(meaning => meaning.Count())!).ToList();
        var known = usual.Select(option => option.Key)
            .Where(item => _earlier?._sharedOptions.Exists(option => option.Key == item) == true).ToList();
        var items = usual.Select(option => option.Key).Except(known).ToList();
        if (known.Count > 0)
        {
            var labels = string.Join(", ", known.Select(item => item[2..].Split(':')[0]));
            items.Add($"- For {labels}, see [`{_earlier!._tool.HelpName}`](#{_earlier._tool.HelpName}).");
        }

        yield return string.Join('\n', items);

        foreach (var others in _sharedOptions.Except(usual).GroupBy(Names))
        {
            yield return $"In the commands {others.Key}, these options have a different meaning:";
            yield return string.Join('\n', others.Select(option => option.Key));
        }
    }

    private IEnumerable<string> Describe(NamedVerb named)
    {
        yield return $"### {_tool.HelpName} {named.Name}";
        yield return AdditionToTwin(named) is { } addition
            ? $"This command works like {_earlier!.LinkTo(named)}.{addition}"
            : WithoutShared(Escaped(named.Verb.Description));
        if (ItemsOf(named) is [_, ..] items) yield return string.Join('\n', items);
    }

    private List<string> ItemsOf(NamedVerb named)
    {
        var ofTwin = TwinOf(named) is { } twin ? SymbolsOf(twin).ToList() : [];
        var own = SymbolsOf(named.Verb).Where(symbol => !IsShared(symbol)).ToList();
        var inherited = own.FindAll(symbol => ofTwin.Exists(other => Item(other) == Item(symbol)));
        var lacking = ofTwin.Where(other => !_earlier!.IsShared(other))
            .ExceptBy(SymbolsOf(named.Verb).Select(Label), Label).ToList();

        var items = own.Except(inherited).Select(Item).ToList();
        if (AdditionToTwin(named) is not null)
        {
            if (lacking.Count > 0) items.Add($"- It has no {Labels(lacking)}.");
        }
        else if (inherited.Count > 0) items.Add($"- For {Labels(inherited)}, see {_earlier!.LinkTo(named)}.");

        return items;
    }

    private Verb? TwinOf(NamedVerb named) => _earlier?._verbs.Find(other => other.Name == named.Name)?.Verb;

    private bool IsLikeTwin(NamedVerb named) => AdditionToTwin(named) is "" && ItemsOf(named) is [];

    // What the description says after that of the twin; null unless it begins with that one.
    private string? AdditionToTwin(NamedVerb named)
    {
        if (TwinOf(named) is not { } twin) return null;

        var (text, ofTwin) = (Escaped(named.Verb.Description), Escaped(twin.Description));
        var (their, our) = ($"'{_earlier!._tool.HelpName} ", $"'{_tool.HelpName} ");
        string[] spellings = [ofTwin.Replace(their, our, StringComparison.Ordinal), ofTwin];
        return Array.Find(spellings, same => text.StartsWith(same, StringComparison.Ordinal)) is { } start
            ? WithoutShared(text[start.Length..])
            : null;
    }

    private string WithoutShared(string text) => ExitStatus().Replace(
        _sharedSentences.Aggregate(
            text, (rest, sentence) => rest.Replace(sentence.Key, "", StringComparison.Ordinal)),
        status => _sharedStatuses.Exists(shared => shared.Key == status.Groups[1].Value) ? "" : status.Value);

    private bool IsShared(Symbol symbol) => _sharedOptions.Exists(option => option.Key == Item(symbol));

    private string LinkTo(NamedVerb named) =>
        $"[`{_tool.HelpName} {named.Name}`](#{_tool.HelpName}-{named.Name.Replace(' ', '-')})";

    private List<IGrouping<string, NamedVerb>> Repeated(Func<NamedVerb, IEnumerable<string>> textsOf) =>
    [
        .. from named in _verbs
           from text in textsOf(named)
           group named by text into users
           where users.Count() > RepeatsMax
           select users,
    ];

    // A group such as "lease" stands for its verbs if all of them are among these.
    private string Names(IEnumerable<NamedVerb> verbs)
    {
        var names = verbs.Select(named => named.Name).ToList();
        return string.Join(", ", names.Select(GroupOrName).Distinct().Select(name => $"`{name}`"));

        string GroupOrName(string name)
        {
            var group = name.Split(' ')[0];
            var members = _verbs.Where(named => named.Name.StartsWith($"{group} ", StringComparison.Ordinal));
            return members.All(member => names.Contains(member.Name)) ? group : name;
        }
    }

    private static IEnumerable<NamedVerb> Below(string prefix, Verb parent) =>
        from verb in parent.Subcommands
        where !verb.Hidden
        let name = prefix + verb.Name
        from found in Below($"{name} ", verb).Prepend(new NamedVerb(name, verb))
        select found;

    private static IEnumerable<Option> OptionsOf(Verb verb) => verb.Options.Where(option => !option.Hidden);

    private static IEnumerable<Symbol> SymbolsOf(Verb verb) => [.. verb.Arguments, .. OptionsOf(verb)];

    private static string Label(Symbol symbol) =>
        symbol is Option ? $"`{symbol.Name}`" : $"`<{symbol.Name}>`";

    private static string Labels(IEnumerable<Symbol> symbols) => string.Join(", ", symbols.Select(Label));

    private static string Item(Symbol symbol) => $"- {Label(symbol)}: {Escaped(symbol.Description)}";

    private static string Escaped(string? text) => (text ?? "")
        .Replace("<", "\\<", StringComparison.Ordinal).Replace("*", "\\*", StringComparison.Ordinal);

    [GeneratedRegex(@" Exit status (0: [^.]*)\.")]
    private static partial Regex ExitStatus();

    // After another sentence, so that each verb keeps its first one.
    [GeneratedRegex(@"(?<=\.) (?!Exit status)[A-Z][^.]{100,}\.")]
    private static partial Regex LongSentence();

    private sealed record NamedVerb(string Name, Verb Verb);
}
