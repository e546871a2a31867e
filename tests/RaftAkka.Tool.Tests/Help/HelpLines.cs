using System.Collections.Concurrent;
using System.CommandLine;
using System.CommandLine.Parsing;
using System.Text;
using System.Text.RegularExpressions;
using RaftAkka.Tool.Output;
using RaftAkka.Tool.Shell;

namespace RaftAkka.Tool.Tests.Help;

/// <summary>
/// Turns the help of a tool into command lines: its examples, and for each value that it offers, an example
/// with that value.
/// </summary>
internal sealed partial class HelpLines(string program)
{
    // An option of more verbs than this is one piece of code, and runs with the first of them.
    private const int RepeatsMax = 3;

    private static readonly Dictionary<string, string> Placeholders = new()
    {
        ["KEY"] = "expiry",
        ["VALUE"] = "1",
        ["PREFIX"] = "old/",
        ["ID"] = "42",
        ["PORT"] = "4051",
        ["TYPE"] = "orders",
        ["RECIPIENT"] = "orders/42",
    };

    private readonly RootCommand _root = BothTools.Tree(program);
    private readonly ConcurrentDictionary<string, List<string>> _examples = new();

    /// <summary>Each line once, with the program's name as its first word.</summary>
    public IEnumerable<string> All()
    {
        var verbs = Below(_root, []).ToList();
        var offers = verbs.SelectMany(verb => SymbolsOf(verb.Command), (verb, symbol) => (verb, symbol))
            .GroupBy(pair => (pair.symbol.Name, pair.symbol.Description))
            .SelectMany(same => same.Count() > RepeatsMax ? same.Take(1) : same);
        string[] lines =
        [
            .. verbs.SelectMany(verb => ExamplesOf(verb.Path)),
            .. verbs.SelectMany(verb => QuotedCommands(verb.Command, verb.Path)),
            .. from offer in offers
               from value in ValuesOf(offer.symbol, offer.verb.Path)
               select With(offer.symbol, value, offer.verb.Path),
        ];
        return lines.Distinct();
    }

    private static IEnumerable<(Command Command, string[] Path)> Below(Command command, string[] path) =>
        command.Subcommands.SelectMany(inner => Below(inner, [.. path, inner.Name])).Prepend((command, path));

    private static IEnumerable<Symbol> SymbolsOf(Command command) =>
    [
        .. command.Arguments,
        .. command.Options.Where(option => option is { Hidden: false, Arity.MinimumNumberOfValues: > 0 }),
    ];

    private static string Filled(string value) =>
        Placeholder().Replace(value, name => Placeholders.GetValueOrDefault(name.Value, name.Value));

    private static string Join(IEnumerable<string> words) =>
        string.Join(' ', words.Select(word => word is "" || word.Contains(' ') ? $"'{word}'" : word));

    private List<string> ExamplesOf(string[] path) => _examples.GetOrAdd(Join(path), _ => ReadExamples(path));

    // In the printed help, a remark may follow an example.
    private List<string> ReadExamples(string[] path)
    {
        using var output = new MemoryStream();
        var console = new ToolConsole(Stream.Null, output, Stream.Null);
        BothTools.Make(program, console, BothTools.NoServices, default)
            .RunAsync([.. path, "--help"]).GetAwaiter().GetResult();
        return
        [
            .. Encoding.UTF8.GetString(output.ToArray()).Split('\n', StringSplitOptions.RemoveEmptyEntries)
                .SkipWhile(line => !line.StartsWith("Example", StringComparison.Ordinal)).Skip(1)
                .Select(line => line.Trim().Split("  ")[0]).Select(line => Sourced().Replace(line, "$1")),
        ];
    }

    // A description may show a form of its own verb, such as 'reminders cancel RECIPIENT [KEY]'.
    private IEnumerable<string> QuotedCommands(Command verb, string[] path) =>
        from quote in OfferedValues.Quotes(verb.Description ?? "")
        where quote.StartsWith($"{Join(path)} ", StringComparison.Ordinal)
        from form in (string[])[Optional().Replace(quote, ""), Optional().Replace(quote, " $1")]
        select $"{program} {Filled(form)} --seed 127.0.0.1:4051";

    private IEnumerable<string> ValuesOf(Symbol symbol, string[] path)
    {
        var help = symbol.Description ?? "";
        var values = OfferedValues.In(help).Where(value => !IsVerb(value)).Concat(OfferedValues.Of(symbol));
        var takesAnyWord = Takes("xyzzy");
        if (!takesAnyWord) values = values.Concat(OfferedValues.Words(help).Where(Takes));
        return values.Select(Filled).Distinct();

        bool Takes(string word) => !word.Contains('\'') && !word.StartsWith('-')
            && _root.Parse([.. ShellLine.Split(With(symbol, Filled(word), path)).Words.Skip(1)]).Errors is [];
    }

    // A quote may refer to a verb of these tools, or of etcd's.
    private bool IsVerb(string quote) =>
        quote.Split(' ') is ["raftakka" or "etcdctl", ..]
        || Below(_root, []).Any(verb => Join(verb.Path) == quote || verb.Command.Name == quote);

    private string With(Symbol symbol, string value, string[] path)
    {
        var examples = ExamplesOf(path).Select(line => ShellLine.Split(line).Words.ToList())
            .Where(words => words[0] == program && !words.Contains("<")).ToList();
        var words = examples.Find(example => example.Contains(symbol.Name)) ?? examples[0];
        var parsed = _root.Parse(words[1..]);
        var end = words.TakeWhile(word => word != "--").Count();
        if (parsed.GetResult(symbol) is { Tokens: [var given, ..] })
            words[1 + IndexOf(given, parsed)] = value;
        else
            words.InsertRange(end, symbol is Option ? [symbol.Name, value] : [value]);
        return Join(words);
    }

    private static int IndexOf(Token token, ParseResult parsed) =>
        parsed.Tokens.TakeWhile(other => !ReferenceEquals(other, token)).Count();

    [GeneratedRegex(@"\b[A-Z]+\b")]
    private static partial Regex Placeholder();

    [GeneratedRegex(@" \[(\w+)\]")]
    private static partial Regex Optional();

    [GeneratedRegex(@"^source <\((.*)\)$")]
    private static partial Regex Sourced();
}
