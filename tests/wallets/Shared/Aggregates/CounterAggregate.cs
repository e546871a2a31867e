using RaftAkka.Cluster.Aggregates;
using RaftAkka.Typed;

namespace Wallets;

internal sealed record AddMark(string Mark) : ICommand<CounterState>;

internal sealed record MirrorMark(string Mark);

internal sealed record GetMarks : IQuery<CounterState>;

internal sealed record GetProcess : IQuery<int>;

/// <summary>Counts each addition, and sends it to its mirror, which is another counter.</summary>
internal sealed class CounterAggregate : Aggregate<CounterState>
{
    public const string Name = "aggregate";

    public CounterAggregate() : base(CounterState.Zero)
    {
        Handle<AddMark, CounterState>((_, add, context) => Store(new OneAdded(add.Mark))
            .Send<CounterAggregate>($"{context.Id}-mirror", new MirrorMark(add.Mark))
            .ThenAnswer(after => after));
        HandleMessage<MirrorMark>((_, mirror) => Store(new OneAdded(mirror.Mark)));
        HandleQuery<GetMarks, CounterState>((state, _) => state);
        HandleQuery<GetProcess, int>((_, _) => Environment.ProcessId);
    }

    protected override CounterState Apply(CounterState state, object stored) => state.After((OneAdded)stored);
}
