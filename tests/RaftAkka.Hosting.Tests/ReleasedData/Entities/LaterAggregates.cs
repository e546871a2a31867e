using RaftAkka.Cluster.Aggregates;
using RaftAkka.Typed;
using Upgrade;

namespace RaftAkka.Hosting.Tests.ReleasedData.Entities;

/// <summary>The entities sent this message, and the manual's wallet does not handle it.</summary>
internal sealed record Statement(int Year);

/// <summary>In the entity, this was a class with a settable <c>List</c>.</summary>
internal sealed record Items(IReadOnlyList<string> Names);

internal sealed record GetNames : IQuery<string>;

internal sealed record AddName(string Name) : ICommand;

internal sealed class Cart : Aggregate<Items>
{
    public Cart()
        : base(new Items([]))
    {
        Handle<AddName>((_, add) => Store(add.Name));
        HandleQuery<GetNames, string>((items, _) => string.Join(", ", items.Names));
    }

    protected override Items Apply(Items state, object stored) => new([.. state.Names, (string)stored]);
}

/// <summary>Has the state and the events of a wallet, and books the year of each statement.</summary>
internal class Purse : Aggregate<Balance>
{
    public Purse()
        : base(new Balance(0))
    {
        HandleQuery<GetBalance, int>((balance, _) => balance.Value);
        HandleMessage<Credit>((_, credit) => Store(new Booked(credit.Amount)));
        HandleMessage<Statement>((_, statement) => Store(new Booked(statement.Year)));
    }

    protected override Balance Apply(Balance state, object stored) =>
        stored is Booked booked ? new(state.Value + booked.Amount) : state;
}

internal sealed class Order : Purse;

internal sealed class OrderLine : Purse;

/// <summary>A later release of the wallet, with another <c>Apply</c>.</summary>
internal sealed class DoublingPurse : Purse
{
    protected override int StateVersion => 2;

    protected override Balance Apply(Balance state, object stored) =>
        base.Apply(base.Apply(state, stored), stored);
}

/// <summary>Cannot replay ann's first transfer, which her snapshot covers.</summary>
internal sealed class ForgetfulPurse : Purse
{
    protected override Balance Apply(Balance state, object stored) =>
        stored is Booked { Amount: -1 } ? throw new NotSupportedException() : base.Apply(state, stored);
}
