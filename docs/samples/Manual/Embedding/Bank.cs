using System.Collections.Immutable;
using RaftAkka.Typed;

namespace Manual;

// Commands change accounts, and queries read them.
public abstract record BankCommand;
public sealed record Deposit(string Account, decimal Amount) : BankCommand;
public sealed record Transfer(string From, string To, decimal Amount) : BankCommand;

public sealed record Receipt(bool Done, string Text);

public sealed record FindAccount(string Name) : IQuery<Account?>;
public sealed record Account(decimal Balance, DateTimeOffset LastChange);

public sealed class Bank() : StateMachine<ImmutableDictionary<string, Account>, BankCommand, Receipt>(
    ImmutableDictionary<string, Account>.Empty), IQueryHandler<FindAccount, Account?>
{
    private const decimal Limit = 1_000_000_000;

    // Runs on every server, in the same order: no clock, no randomness, no I/O. Bad input is a result: an exception would stop
    // all servers.
    public override Receipt Apply(BankCommand command, CommandContext context)
    {
        switch (command)
        {
            case Deposit { Account: not null, Amount: > 0 and <= Limit } deposit when Balance(deposit.Account) <= Limit:
                Add(deposit.Account, deposit.Amount, context.Time);
                return new Receipt(true, $"{deposit.Amount} to {deposit.Account}");

            case Transfer { From: not null, To: not null, Amount: > 0 } transfer when Balance(transfer.From) >= transfer.Amount:
                Add(transfer.From, -transfer.Amount, context.Time);
                Add(transfer.To, transfer.Amount, context.Time);
                return new Receipt(true, $"{transfer.Amount} from {transfer.From} to {transfer.To}");

            default:
                return new Receipt(false, "refused");
        }
    }

    public Account? Query(FindAccount query) => State.GetValueOrDefault(query.Name);

    private decimal Balance(string account) => State.GetValueOrDefault(account)?.Balance ?? 0;

    private void Add(string account, decimal amount, DateTimeOffset time) =>
        State = State.SetItem(account, new Account(Balance(account) + amount, time));
}
