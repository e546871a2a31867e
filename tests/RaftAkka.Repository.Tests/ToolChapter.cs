using System.CommandLine;
using System.Text.RegularExpressions;
using Verb = System.CommandLine.Command;

namespace RaftAkka.Repository.Tests;

/// <summary>One tool's part of the command reference. What its help repeats stands there once.</summary>
internal sealed partial class ToolChapter
{
    // An option or an exit status of more verbs than this is described once.
    private const int RepeatsMax = 3;

    private readonly RootCommand _tool;
    private readonly ToolChapter? _earlier;
    private readonly List<NamedVerb> _verbs;
    private readonly List<IGrouping<string, NamedVerb>> _sharedOptions;
    private readonly List<IGrouping<string, NamedVerb>> _sharedStatuses;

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
    }

    public IEnumerable<string> Paragraphs() =>
    [
        $"## {_tool.HelpName}",
        $"{Escaped(_tool.Description)} Many commands accept these common options:",
        .. SharedOptions(),
        "| commands | exit status |\n|---|---|\n"
            + string.Join('\n', _sharedStatuses.Select(status => $"| {Names(status)} | {status.Key} |")),
        .. NoteOnTwins(),
        .. _verbs.SelectMany(Describe),
    ];

    private IEnumerable<string> NoteOnTwins()
    {
        if (_earlier is null) yield break;

        yield return $"Some commands link to the command of the same name in `{_earlier._tool.HelpName}`. "
            + $"When you run an example from there, call `{_tool.HelpName}` instead.";
    }

    // One name can have two meanings. The rarer meanings follow, with the verbs that have them.
    private IEnumerable<string> SharedOptions()
    {
        var usual = _sharedOptions.GroupBy(option => option.Key.Split(':')[0])
            .Select(meanings => meanings.MaxBy(meaning => meaning.Count())!).ToList();
        yield return string.Join('\n', usual.Select(option => option.Key));

        foreach (var others in _sharedOptions.Except(usual).GroupBy(Names))
        {
            yield return $"In the commands {others.Key}, these options have a different meaning:";
            yield return string.Join('\n', others.Select(option => option.Key));
        }
    }

    private IEnumerable<string> Describe(NamedVerb named)
    {
        var twin = _earlier?._verbs.Find(other => other.Name == named.Name)?.Verb;
        yield return $"### {_tool.HelpName} {named.Name}";
        yield return DescriptionOf(named, twin);

        var ofTwin = twin is null ? [] : SymbolsOf(twin).Select(Item).ToList();
        var shared = SymbolsOf(named.Verb).Where(IsShared).ToList();
        var others = SymbolsOf(named.Verb).Except(shared).ToList();
        var inherited = others.FindAll(symbol => ofTwin.Contains(Item(symbol)));

        var items = others.Except(inherited).Select(Item).ToList();
        var common = $"[common options](#{_tool.HelpName})";
        if (inherited.Count > 0)
            items.Add($"- For {Labels(inherited)}, see {_earlier!.LinkTo(named)}.");
        if (SharedByAllIn(named.Verb) is { } ofAll)
            items.Add($"- All its subcommands accept these {common}: {ofAll}.");
        else if (shared.Count > 0 && SharedByAllIn(named.Parent) is null)
            items.Add($"- The command accepts these {common}: {Labels(shared)}.");
        if (items.Count > 0) yield return string.Join('\n', items);
    }

    private string DescriptionOf(NamedVerb named, Verb? twin)
    {
        var text = Escaped(named.Verb.Description);
        if (twin is not null)
        {
            var ofTwin = Escaped(twin.Description)
                .Replace($"'{_earlier!._tool.HelpName} ", $"'{_tool.HelpName} ", StringComparison.Ordinal);
            string[] spellings = [ofTwin, Escaped(twin.Description)];
            var start = Array.Find(spellings, same => text.StartsWith(same, StringComparison.Ordinal));
            if (start is not null)
                return $"This command works like {_earlier.LinkTo(named)}.{text[start.Length..]}";
        }

        return ExitStatus().Replace(text, status =>
            _sharedStatuses.Exists(shared => shared.Key == status.Groups[1].Value) ? "" : status.Value);
    }

    // The shared options of a group's verbs; null unless all of them have the same ones.
    private string? SharedByAllIn(Verb group)
    {
        var lists = group.Subcommands.Select(verb => Labels(OptionsOf(verb).Where(IsShared))).Distinct();
        return lists.ToList() is [{ Length: > 0 } only] ? only : null;
    }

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
        from found in Below($"{name} ", verb).Prepend(new NamedVerb(name, verb, parent))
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

    private sealed record NamedVerb(string Name, Verb Verb, Verb Parent);
}
