using RaftAkka.Cluster.Entities;

namespace Counting;

public sealed record Add(string Id, int Amount);   // A command.
public sealed record Added(int Amount);            // An event.
public sealed record Total(int Value);             // The state.

public sealed class Counter : PersistentEntity<Total>
{
    public Counter(string id) : base($"counter-{id}", new Total(0)) =>
        Command<Add>(add => Store(new Added(add.Amount)));

    protected override Total Apply(Total total, object stored) => new(total.Value + ((Added)stored).Amount);
}
