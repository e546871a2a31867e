using RaftAkka.Cluster.Entities;

namespace Counting;

public sealed record Withdraw(string Id, int Amount);
public sealed record Withdrawn(int Amount);
public sealed record AccountState(int Balance, int Withdrawals);

public interface IFraudCheck
{
    Task<bool> AllowsAsync(Withdraw withdraw);
}

public sealed class Account : PersistentEntity<AccountState>
{
    public Account(string id, IFraudCheck fraud) : base($"account-{id}", new AccountState(100, 0))
    {
        CommandAsync<Withdraw>(async withdraw =>
        {
            if (withdraw.Amount > State.Balance) RefuseCommand("The balance is too low.");
            else if (!await fraud.AllowsAsync(withdraw)) RefuseCommand("Please call us.");
            else Store(new Withdrawn(withdraw.Amount), state => state.Balance);
        });
    }

    protected override object AnswerForRepetition(object command) => State.Balance;

    protected override AccountState Apply(AccountState state, object stored) =>
        new(state.Balance - ((Withdrawn)stored).Amount, state.Withdrawals + 1);
}
