using Akka.Actor;
using Akka.Cluster.Sharding;
using RaftAkka.Cluster.Entities;

namespace Wallets;

internal abstract record CounterCommand(string Id);

internal sealed record AddOne(string Id, string Mark) : CounterCommand(Id);

internal sealed record ReadCounter(string Id) : CounterCommand(Id);

internal sealed record LocateCounter(string Id) : CounterCommand(Id);

internal sealed record OneAdded(string Mark);

/// <param name="Count">The number of additions.</param>
/// <param name="Marks">Their marks in a row, so that a judge sees which additions were counted.</param>
internal sealed record CounterState(long Count, string Marks)
{
    public static CounterState Zero { get; } = new(0, "");

    public CounterState After(OneAdded added) => new(Count + 1, Marks + added.Mark);
}

/// <summary>Counts each addition that it gets, so it is not idempotent.</summary>
internal sealed class Counter : PersistentEntity<CounterState>
{
    private const int Shards = 30;

    public Counter(string id) : base(PersistenceIdOf(id), CounterState.Zero)
    {
        Command<AddOne>(add => Store(new OneAdded(add.Mark)));
        Command<ReadCounter>(_ => Answer(State));
        Command<LocateCounter>(_ => Answer(Environment.ProcessId));
    }

    public static IMessageExtractor Extractor { get; } =
        HashCodeMessageExtractor.Create(Shards, message => (message as CounterCommand)?.Id);

#if !WITHOUT_COMMAND_IDS
    protected override bool ConfirmsAnswers =>
        !PersistenceId.EndsWith("-unconfirmed", StringComparison.Ordinal);
#endif

    public static string PersistenceIdOf(string id) => $"counter-{id}";

    public static Props Create(string id) => Props.Create(() => new Counter(id));

    protected override CounterState Apply(CounterState state, object stored) => state.After((OneAdded)stored);
}
