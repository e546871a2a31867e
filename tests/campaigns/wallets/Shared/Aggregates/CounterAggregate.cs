using RaftAkka.Cluster.Aggregates;
using RaftAkka.Typed;

namespace Wallets;

internal sealed record AddMark(string Mark) : ICommand<CounterState>;

internal sealed record MirrorMark(string Mark);

internal sealed record GetMarks : IQuery<CounterState>;

/// <summary>It is a command, because any instance may answer a query.</summary>
internal sealed record GetProcess : ICommand<int>;

/// <summary>Counts each addition, and sends it to its mirror, which is another counter.</summary>
internal sealed class CounterAggregate : Aggregate<CounterState>
{
    public const string Name = "aggregate";

    public CounterAggregate() : base(CounterState.Zero)
    {
        Handle<AddMark, CounterState>((_, add, context) => Store(new OneAdded(add.Mark))
            .Send<CounterAggregate>($"{context.Id}-mirror", new MirrorMark(add.Mark))
            .ThenAnswer(after => after));
        HandleMessage<MirrorMark>((_, mirror, context) =>
        {
            Runs.Report(Name, context.Id, mirror.Mark);
            return Store(new OneAdded(mirror.Mark));
        });
        HandleQuery<GetMarks, CounterState>((state, _) => state);
        Handle<GetProcess, int>((_, _) => Answer(Environment.ProcessId));
    }

    protected override CounterState Apply(CounterState state, object stored) => state.After((OneAdded)stored);
}
