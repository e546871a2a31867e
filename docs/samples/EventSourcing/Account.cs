using Akka.Actor;
using Akka.Persistence;
using Akka.Persistence.Journal;

namespace Ledger;

public sealed record Deposit(int Amount);

public sealed record GetBalance;

public sealed record Deposited(int Amount);

public sealed record AccountState(int Balance);

/// <summary>An ordinary persistent actor: nothing in it names RaftAkka.</summary>
public sealed class Account : ReceivePersistentActor
{
    public const string Tag = "deposits";

    private int _balance;

    public Account(string owner)
    {
        PersistenceId = $"account-{owner}";

        Recover<SnapshotOffer>(offer => _balance = ((AccountState)offer.Snapshot).Balance);
        Recover<Deposited>(deposited => _balance += deposited.Amount);

        Command<GetBalance>(_ => Sender.Tell(_balance));
        Command<SaveSnapshotSuccess>(_ => { });
        Command<Deposit>(deposit => Persist(new Tagged(new Deposited(deposit.Amount), [Tag]), _ =>
        {
            _balance += deposit.Amount;
            Sender.Tell(_balance);
            if (LastSequenceNr % 40 == 0) SaveSnapshot(new AccountState(_balance));
        }));
    }

    public override string PersistenceId { get; }
}
