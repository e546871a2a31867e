using System.Collections;
using Microsoft.Extensions.Configuration;

namespace RaftAkka.Hosting.Plans;

/// <summary>
/// A key of .NET's configuration that has items, and perhaps also a text. That configuration keeps both side
/// by side, so the stronger one has to be chosen here.
/// </summary>
/// <remarks>
/// A section does not reveal its providers, and a call in <c>AddAkka</c> has to choose before the host's
/// services exist. It takes the list if this process's environment or arguments have that, and otherwise
/// the text. <see cref="SectionCheck"/> verifies the choice at the start, before any server uses it.
/// </remarks>
internal sealed class ListChoice
{
    private const string Cure = "Write it in the same form in all sources.";
    private const string UnknownOrder =
        "The section is not a part of the host's configuration, so nothing tells which source is stronger.";

    private readonly IConfigurationSection _key;
    private readonly string? _text;

    /// <param name="key">The key.</param>
    /// <param name="text">Its text; null if it has none that counts.</param>
    /// <param name="root">The whole configuration; null if it is not at hand.</param>
    public ListChoice(IConfigurationSection key, string? text, IConfiguration? root)
    {
        (_key, _text) = (key, text);
        TakesList = text is null
            || (ProviderOrder.Of(root, key)?.IsListStronger(key.Path) ?? SeemsListStronger);
    }

    public bool TakesList { get; }

    private string Facts => $"{_key.Path} is both a text and a list ({_key.Path}:0 and so on)";

    // An empty text in a file is usually the empty list of appsettings.json.
    private bool SeemsListStronger => ListRank > TextRank || (_text is "" && TextRank == 0);

    private int TextRank => RankInProcess(_key);

    private int ListRank => _key.AsEnumerable(makePathsRelative: true)
        .Select(item => RankInProcess(_key.GetSection(item.Key))).DefaultIfEmpty().Max();

    /// <summary>Says why the choice cannot stand; null if it can.</summary>
    public string? Mistake(IConfiguration? root)
    {
        if (_text is null) return null;

        if (ProviderOrder.Of(root, _key) is { } order)
            return order.IsListStronger(_key.Path) == TakesList
                ? null
                : $"{Facts}. The {(TakesList ? "text" : "list")} is from the stronger source, but a section "
                    + $"does not tell that, so the node was prepared with the other. {Cure}";

        // Earlier releases always took the text, so applications rely on it where it is the stronger one.
        return TakesList && _text is not "" ? $"{Facts}. {UnknownOrder} {Cure}" : null;
    }

    /// <summary>Says what is doubtful about a choice that stands; null if nothing is.</summary>
    public string? Warning(IConfiguration? root)
    {
        if (ProviderOrder.Of(root, _key) is { } order) return TakesList ? ShorterList(order) : null;

        return !TakesList && TextRank == ListRank
            ? $"{Facts}, and the text applies. {UnknownOrder} {Cure}"
            : null;
    }

    // .NET merges two lists by index, and applications that replace a single item rely on that.
    private string? ShorterList(ProviderOrder order)
    {
        var strongest = order.StrongestKeys(_key.Path);
        var items = _key.GetChildren().ToList();
        var kept = items.SkipWhile(item => strongest.Contains(item.Key))
            .Where(item => !string.IsNullOrEmpty(item.Value)).Select(item => item.Path).ToList();
        return strongest.Contains("0") && kept.Count > 0
            && items.Take(strongest.Count).All(item => strongest.Contains(item.Key))
            ? $"The strongest source of {_key.Path} has a shorter list than a weaker one, so the list keeps "
                + $"{string.Join(", ", kept)}. To replace the whole list, write it as one text, or remove it "
                + "from the weaker source."
            : null;
    }

    // As in .NET's hosts, arguments are stronger than the environment, and that is stronger than files.
    private static int RankInProcess(IConfigurationSection key)
    {
        var arguments = Environment.GetCommandLineArgs();
        var variables = Environment.GetEnvironmentVariables().Cast<DictionaryEntry>().Select(
            variable => $"{$"{variable.Key}".Replace("__", ":", StringComparison.Ordinal)}={variable.Value}");
        return Has(arguments.Concat(arguments.Zip(arguments.Skip(1), (name, value) => $"{name}={value}"))) ? 2
            : Has(variables) ? 1
            : 0;

        bool Has(IEnumerable<string> settings) => settings.Any(
            setting => setting.EndsWith($"{key.Path}={key.Value}", StringComparison.OrdinalIgnoreCase));
    }
}
