using Akka.Actor;
using Akka.Persistence;
using Akka.Persistence.Journal;

namespace RaftAkka.Campaigns.Sharding;

/// <summary>
/// A list of words. A message is the entity's name and a word, and the answer is the word's position. Without
/// a word, the answer is the list.
/// </summary>
internal sealed class Entity(string name) : UntypedPersistentActor
{
    public const string Tag = "words";

    private const int SnapshotEvery = 100;

    private readonly List<string> _words = [];

    public static IReadOnlyList<string> Names { get; } =
        [.. Enumerable.Range(0, 60).Select(number => $"entity-{number}")];

    public override string PersistenceId => name;

    protected override void OnRecover(object message)
    {
        if (message is SnapshotOffer offer) _words.AddRange(((string)offer.Snapshot).Split(' '));
        if (message is string word) _words.Add(word);
        if (message is RecoveryCompleted) Console.WriteLine($"{ShardingNode.Recovered} {name}");
    }

    protected override void OnCommand(object message)
    {
        if (message is SaveSnapshotSuccess saved)
            DeleteSnapshots(new SnapshotSelectionCriteria(saved.Metadata.SequenceNr - 1));
        else if (message is string text && text.Split(' ') is [_, var word])
            Persist(new Tagged(word, [Tag]), _ => OnStored(word));
        else if (message is string)
            Sender.Tell(string.Join(' ', _words));
    }

    private void OnStored(string word)
    {
        _words.Add(word);
        Sender.Tell(_words.Count);
        if (_words.Count % SnapshotEvery == 0) SaveSnapshot(string.Join(' ', _words));
    }
}
