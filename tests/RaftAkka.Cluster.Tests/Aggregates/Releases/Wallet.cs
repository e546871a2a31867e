using RaftAkka.Cluster.Aggregates;
using RaftAkka.Typed;

namespace RaftAkka.Cluster.Tests.Aggregates.Releases;

internal sealed record Deposited(int Amount);

/// <summary>Later releases lack this class, and have an upcaster for it.</summary>
internal sealed record BonusPaid(int Amount);

/// <summary>The first release lacks this class.</summary>
internal sealed record FeeCharged(int Amount);

internal sealed record Book(IReadOnlyList<object> Events) : ICommand<long>;

internal sealed record GetBalance : IQuery<long>;

internal sealed record Balance(long Value);

/// <summary>A setting that gives the initial state.</summary>
internal sealed record Opening(long Balance);

/// <summary>Its state depends on each event, and on their order. Each subclass has another Apply.</summary>
internal abstract class Wallet : Aggregate<Balance>
{
    protected Wallet(Opening opening)
        : base(new Balance(opening.Balance))
    {
        Handle<Book, long>((_, book) => Store(book.Events).ThenAnswer(after => after.Value));
        HandleQuery<GetBalance, long>((balance, _) => balance.Value);
    }

    public static int AmountOf(object stored) => stored switch
    {
        Deposited deposit => deposit.Amount,
        BonusPaid bonus => 10 * bonus.Amount,
        _ => -((FeeCharged)stored).Amount,
    };

    /// <summary>What a replay from the first event gives.</summary>
    public long Replay(IEnumerable<object> events) => events.Aggregate((Balance)InitialState, Apply).Value;

    protected override Balance Apply(Balance state, object stored) =>
        new(unchecked((31 * state.Value) + AmountOf(stored)));
}

internal sealed class PlainWallet(Opening opening) : Wallet(opening);

internal sealed class DoublingWallet(Opening opening) : Wallet(opening)
{
    protected override Balance Apply(Balance state, object stored) =>
        base.Apply(base.Apply(state, stored), stored);
}

internal sealed class FeelessWallet(Opening opening) : Wallet(opening)
{
    protected override Balance Apply(Balance state, object stored) =>
        stored is FeeCharged ? state : base.Apply(state, stored);
}

internal sealed class VersionedWallet(Opening opening) : Wallet(opening)
{
    protected override int StateVersion => 2;

    protected override Balance Apply(Balance state, object stored) =>
        new(base.Apply(state, stored).Value + 1);
}
