using RaftAkka.Protocol.Rules;

namespace RaftAkka.Simulation.Exhaustive;

/// <summary>
/// An immutable log. Equal logs that grew from one empty log are one object, so they compare by reference.
/// </summary>
internal sealed class ModelLog
{
    private readonly List<ModelLog> _successors = [];
    private readonly ModelLog[] _prefixes;   // By length, so this log is the last one.
    private readonly Configuration? _change;   // The members in the last entry, if it has any.

    /// <summary>An empty log.</summary>
    public ModelLog() => _prefixes = [this];

    private ModelLog(ModelLog before, Term term, Configuration? change)
    {
        _prefixes = [.. before._prefixes, this];
        _change = change;
        Last = new EntryId(term, before.Last.Index.Next);
        Commands = before.Commands + (change is null && term == before.Last.Term ? 1 : 0);

        var entries = _prefixes[1..];
        Terms = new LogTerms(entries.Select(entry => entry.Last).DistinctBy(id => id.Term), Last);
        foreach (var entry in entries)
            if (entry._change is { } members) History.OnAppended(entry.Last.Index, members);
    }

    public EntryId Last { get; }

    public int Length => _prefixes.Length - 1;

    /// <summary>The number of entries that neither begin a term nor change the members.</summary>
    public int Commands { get; }

    public LogTerms Terms { get; } = new();

    public ConfigurationHistory History { get; } = new(LogIndex.Zero, Configuration.Empty);

    public Configuration Members => History.Latest;

    public ModelLog Prefix(int length) => _prefixes[length];

    public bool StartsWith(ModelLog other) => other.Length <= Length && _prefixes[other.Length] == other;

    public ModelLog Append(Term term, Configuration? change = null)
    {
        foreach (var known in _successors)
        {
            var isSameChange = change is null
                ? known._change is null
                : known._change?.IsSameAs(change) == true;
            if (known.Last.Term == term && isSameChange) return known;
        }

        _successors.Add(new ModelLog(this, term, change));
        return _successors[^1];
    }

    /// <summary>The term of each entry, with a star if the entry has members.</summary>
    public override string ToString() => $"[{string.Join(' ', _prefixes.Skip(1).Select(Entry))}]";

    private static string Entry(ModelLog log) => $"{log.Last.Term}{(log._change is null ? "" : "*")}";
}
