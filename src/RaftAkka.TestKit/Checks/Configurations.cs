using RaftAkka.Protocol;
using RaftAkka.Protocol.Entries;
using RaftAkka.Protocol.Membership;

namespace RaftAkka.TestKit.Checks;

/// <summary>All configurations that any log has contained, so that the checks know which one is in effect.</summary>
internal sealed class Configurations(Configuration initial)
{
    // Sorted by index. One index can have entries of several terms.
    private readonly SortedDictionary<(LogIndex Index, Term Term), Configuration> _known = [];

    /// <summary>The first configuration of the cluster.</summary>
    public Configuration Initial { get; } = initial;

    public IEnumerable<Configuration> All => _known.Values.Prepend(Initial);

    public void Add(LogEntry entry)
    {
        if (entry.Kind != EntryKind.Configuration || _known.ContainsKey((entry.Index, entry.Term))) return;
        if (ConfigurationCodec.TryDecode(entry.Payload.Span, out var configuration))
            _known.Add((entry.Index, entry.Term), configuration);
    }

    public Configuration? Find(EntryId entry) => _known.GetValueOrDefault((entry.Index, entry.Term));

    /// <summary>The configurations in a log, from the one in effect at an entry on, with their entries.</summary>
    public IReadOnlyList<(EntryId Entry, Configuration Configuration)> From(ShadowLog log, LogIndex index)
    {
        var found = new List<(EntryId, Configuration)> { (EntryId.Zero, Initial) };
        foreach (var (place, configuration) in _known)
        {
            var entry = new EntryId(place.Term, place.Index);
            if (log.IdAt(place.Index) != entry) continue;
            if (place.Index <= index) found.Clear();
            found.Add((entry, configuration));
        }

        return found;
    }

    /// <summary>The configurations that the leader of a term has appended after an entry.</summary>
    public IEnumerable<Configuration> WrittenIn(Term term, LogIndex after) =>
        from known in _known
        where known.Key.Term == term && known.Key.Index > after
        select known.Value;

    /// <summary>The one in effect at an entry of a log.</summary>
    public (EntryId Entry, Configuration Configuration) At(ShadowLog log, LogIndex index) => From(log, index)[0];

    /// <summary>The current configuration of a log.</summary>
    public (EntryId Entry, Configuration Configuration) Latest(ShadowLog log) => From(log, log.LastIndex)[0];
}
