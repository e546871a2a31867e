using Akka.Actor;
using Akka.Cluster.Sharding;
using Akka.Persistence;

namespace Wallets;

internal abstract record CounterCommand(string Id);

internal sealed record AddOne(string Id, string Mark, string Key) : CounterCommand(Id);

internal sealed record ReadCounter(string Id) : CounterCommand(Id);

internal sealed record LocateCounter(string Id) : CounterCommand(Id);

internal sealed record OneAdded(string Mark);

internal sealed record AddedWithKey(OneAdded Added, string Key);

/// <param name="Count">The number of additions.</param>
/// <param name="Marks">Their marks in a row, so that a judge sees which additions were counted.</param>
internal sealed record CounterState(long Count, string Marks)
{
    public static CounterState Zero { get; } = new(0, "");

    public CounterState After(OneAdded added) => new(Count + 1, Marks + added.Mark);
}

/// <summary>A plain persistent actor. Its events have their keys, so it counts a retry once.</summary>
internal sealed class Counter : ReceivePersistentActor
{
    private const int Shards = 30;

    private readonly HashSet<string> _keys = [];
    private CounterState _state = CounterState.Zero;

    public Counter(string id)
    {
        PersistenceId = PersistenceIdOf(id);
        Recover<AddedWithKey>(Apply);
        Command<AddOne>(OnAdd);
        Command<ReadCounter>(_ => Sender.Tell(_state));
        Command<LocateCounter>(_ => Sender.Tell(Environment.ProcessId));
    }

    public static IMessageExtractor Extractor { get; } =
        HashCodeMessageExtractor.Create(Shards, message => (message as CounterCommand)?.Id);

    public override string PersistenceId { get; }

    public static string PersistenceIdOf(string id) => $"counter-{id}";

    public static Props Create(string id) => Props.Create(() => new Counter(id));

    // An outdated actor may lack a key. Then its write fails, which stops it, and a retry recovers it.
    private void OnAdd(AddOne add)
    {
        if (_keys.Contains(add.Key))
        {
            Sender.Tell(_state);
            return;
        }

        Persist(new AddedWithKey(new OneAdded(add.Mark), add.Key), stored =>
        {
            Apply(stored);
            Sender.Tell(_state);
        });
    }

    private void Apply(AddedWithKey stored)
    {
        _keys.Add(stored.Key);
        _state = _state.After(stored.Added);
    }
}
