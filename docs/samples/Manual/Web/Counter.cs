using RaftAkka.Cluster.Aggregates;

namespace Counting;

public sealed record Add(int Amount) : ICommand<Total>;   // A command, and the type of its answer.
public sealed record Added(int Amount);                   // An event.
public sealed record Total(int Value);                    // The state.

public sealed class Counter : Aggregate<Total>
{
    public Counter() : base(new Total(0)) =>
        Handle<Add, Total>((_, add) => Store(new Added(add.Amount)).ThenAnswer(total => total));

    protected override Total Apply(Total total, object stored) => new(total.Value + ((Added)stored).Amount);
}
