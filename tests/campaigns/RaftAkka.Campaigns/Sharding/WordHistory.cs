using System.Collections.Concurrent;
using System.Globalization;
using Akka.Persistence.Query;

namespace RaftAkka.Campaigns.Sharding;

/// <summary>What the nodes have reported and what a projection has seen, and whether they agree.</summary>
internal sealed class WordHistory
{
    private readonly ConcurrentQueue<(string Entity, string Word, int Position)> _acknowledged = [];
    private readonly ConcurrentQueue<EventEnvelope> _projected = [];

    public int Acknowledged => _acknowledged.Count;

    public int Projected => _projected.Count;

    /// <summary>The entities that have recovered.</summary>
    public ConcurrentDictionary<string, bool> Recovered { get; } = [];

    /// <summary>The words of each entity, as it has reported them.</summary>
    public ConcurrentDictionary<string, string[]> States { get; } = [];

    /// <returns>Whether the line is a report.</returns>
    public bool Read(string line)
    {
        switch (line.Split(' ', StringSplitOptions.RemoveEmptyEntries))
        {
            case [ShardingNode.Acknowledged, var entity, var word, var position]:
                _acknowledged.Enqueue((entity, word, int.Parse(position, CultureInfo.InvariantCulture)));
                return true;
            case [ShardingNode.Recovered, var entity]:
                return Recovered[entity] = true;
            case [ShardingNode.State, var entity, .. var words]:
                States[entity] = words;
                return true;
            default:
                return false;
        }
    }

    public void Project(EventEnvelope envelope) => _projected.Enqueue(envelope);

    /// <summary>The broken promises.</summary>
    public IEnumerable<string> Judge()
    {
        foreach (var (entity, word, position) in _acknowledged)
        {
            if (States[entity].ElementAtOrDefault(position - 1) != word)
                yield return $"{entity} has acknowledged {word} as event {position}, but lacks it there";
        }

        foreach (var (word, count) in States.Values.SelectMany(words => words).CountBy(word => word))
        {
            if (count > 1) yield return $"{word} was recovered {count} times";
        }

        var projection = _projected.ToLookup(envelope => envelope.PersistenceId);
        foreach (var (entity, words) in States)
        {
            if (!projection[entity].Select(envelope => (envelope.SequenceNr, (string)envelope.Event))
                .SequenceEqual(words.Select((word, at) => (at + 1L, word))))
                yield return $"the projection of {entity} differs from its {words.Length} words";
        }

        var offsets = _projected.Select(envelope => ((Sequence)envelope.Offset).Value).ToList();
        if (!offsets.SequenceEqual(offsets.Distinct().Order()))
            yield return "the offsets of the projection do not increase";
    }
}
