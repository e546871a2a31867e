using RaftAkka.Cluster.Entities;

namespace Counting;

public sealed record WithdrawWithFee(string Id, int Amount, int Fee);

/// <summary>The write of two events in docs/reference/entities.md.</summary>
public sealed class AccountWithFees : PersistentEntity<AccountState>
{
    public AccountWithFees(string id) : base($"account-{id}", new AccountState(100, 0))
    {
        Command<WithdrawWithFee>(withdraw =>
        {
            if (withdraw.Amount + withdraw.Fee > State.Balance) RefuseCommand("The balance is too low.");
            else
                StoreAll(
                    [new Withdrawn(withdraw.Amount), new Withdrawn(withdraw.Fee)], reminders: [],
                    onStored: () => Answer(State.Balance));
        });
    }

    protected override object AnswerForRepetition(object command) => State.Balance;

    protected override AccountState Apply(AccountState state, object stored) =>
        new(state.Balance - ((Withdrawn)stored).Amount, state.Withdrawals + 1);
}
