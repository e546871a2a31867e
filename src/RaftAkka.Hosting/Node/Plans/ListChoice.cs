using Microsoft.Extensions.Configuration;

namespace RaftAkka.Hosting.Plans;

/// <summary>
/// A key of .NET's configuration that has items, and perhaps also a text. That configuration keeps both side
/// by side, so the stronger one has to be chosen here.
/// </summary>
/// <remarks>
/// A section does not reveal its providers, and a call in <c>AddAkka</c> has to choose before the host's
/// services exist. It takes the list if both forms are from <see cref="DefaultSources"/>, and the list's
/// is the stronger one. Otherwise it takes the text, on which applications of earlier releases rely.
/// <see cref="SectionCheck"/> verifies the choice at the start, before any server uses it.
/// </remarks>
internal sealed class ListChoice
{
    private const string Cure = "Write it in the same form in all sources, or pass the whole configuration "
        + "and the section's name in place of the section.";

    private const string UnknownOrder =
        "The section is not a part of the host's configuration, so nothing tells which source is stronger.";

    private readonly DefaultSources _sources;
    private readonly IConfigurationSection _key;
    private readonly string? _text;

    /// <param name="key">The key.</param>
    /// <param name="text">Its text; null if it has none that counts.</param>
    /// <param name="root">The whole configuration; null if it is not at hand.</param>
    /// <param name="sources">Stand in for the whole configuration.</param>
    public ListChoice(IConfigurationSection key, string? text, IConfiguration? root, DefaultSources sources)
    {
        (_key, _text, _sources) = (key, text, sources);
        TakesList = text is null
            || (ProviderOrder.Of(root, key)?.IsListStronger(key.Path) ?? SeemsListStronger);
    }

    public bool TakesList { get; }

    private string Facts => $"{_key.Path} is both a text and a list ({_key.Path}:0 and so on)";

    private string Taken => TakesList ? "list" : "text";

    private string NotTaken => TakesList ? "text" : "list";

    // An empty text in a file is usually the empty list of appsettings.json.
    private bool SeemsListStronger => (_text is "" && TextSource < DefaultSource.Variables)
        || (TextSource != DefaultSource.None && ListSource > TextSource);

    private DefaultSource TextSource => _sources.Of(_key);

    private DefaultSource ListSource => _key.AsEnumerable(makePathsRelative: true)
        .Select(item => _sources.Of(_key.GetSection(item.Key))).DefaultIfEmpty().Max();

    /// <summary>Says why the choice cannot stand; null if it can.</summary>
    public string? Mistake(IConfiguration? root) =>
        _text is not null && ProviderOrder.Of(root, _key) is { } order
        && order.IsListStronger(_key.Path) != TakesList
            ? $"{Facts}. The {NotTaken} is from the stronger source, but a section does not tell that, so "
                + $"the node was prepared with the {Taken}. {Cure}"
            : null;

    /// <summary>Says what is doubtful about a choice that stands; null if nothing is.</summary>
    public string? Warning(IConfiguration? root)
    {
        if (ProviderOrder.Of(root, _key) is { } order) return TakesList ? ShorterList(order) : null;

        var isPlain = TakesList ? string.IsNullOrEmpty(_text) : TextSource > ListSource;
        return isPlain ? null : $"{Facts}, and the {Taken} applies. {UnknownOrder} {Cure}";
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
}
