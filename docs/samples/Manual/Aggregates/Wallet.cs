using RaftAkka.Cluster.Aggregates;
using RaftAkka.Typed;

namespace Wallets;

public sealed record Deposit(int Amount) : ICommand;         // A command without an answer.
public sealed record Withdraw(int Amount) : ICommand<int>;   // Its answer is the new balance.
public sealed record GetBalance : IQuery<int>;               // IQuery is in RaftAkka.Typed.

public sealed record Deposited(int Amount);                  // Events.
public sealed record Withdrawn(int Amount);

public sealed record Balance(int Value);                     // The state.

public sealed class Wallet : Aggregate<Balance>
{
    public Wallet() : base(new Balance(0))
    {
        Handle<Deposit>((_, deposit) => Store(new Deposited(deposit.Amount)));
        Handle<Withdraw, int>((balance, withdraw) => withdraw.Amount > balance.Value
            ? Refuse("too-low", "The balance is too low.")
            : Store(new Withdrawn(withdraw.Amount)).ThenAnswer(after => after.Value));
        HandleQuery<GetBalance, int>((balance, _) => balance.Value);
    }

    protected override Balance Apply(Balance state, object stored) => stored switch
    {
        Deposited deposited => new(state.Value + deposited.Amount),
        Withdrawn withdrawn => new(state.Value - withdrawn.Amount),
        _ => throw new NotSupportedException($"A wallet cannot apply a {stored.GetType().Name}."),
    };
}
