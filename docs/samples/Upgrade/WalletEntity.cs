using RaftAkka.Cluster.Entities;
using RaftAkka.Cluster.Reminders;

// This file needs RaftAkka 0.8.0. It has written the wallets in tests/compatibility/data/513d23fc.
namespace Upgrade;

public sealed record Deposit(int Amount);
public sealed record Transfer(string To, int Amount);
public sealed record PromiseBonus(int Amount, DateTimeOffset Due);
public sealed record GetBalance;

public sealed record Credit(int Amount);   // A message.
public sealed record Booked(int Amount);   // Events.
public sealed record BonusPromised;
public sealed record Balance(int Value);   // The state.

public sealed class Wallet : PersistentEntity<Balance>
{
    public const string Region = "wallets";

    public Wallet(string id) : base($"wallet-{id}", new Balance(0))
    {
        Command<Deposit>(deposit => Store(new Booked(deposit.Amount), after => after.Value));
        Command<Transfer>(transfer =>
        {
            if (transfer.Amount > State.Value) RefuseCommand("The balance is too low.");
            else
                Store(
                    new Booked(-transfer.Amount),
                    Send(Recipient.Entity(Region, transfer.To), new Credit(transfer.Amount)));
        });
        Command<PromiseBonus>(bonus => Store(
            new BonusPromised(),
            ReminderChange.Schedule(
                Recipient.Entity(Region, id), "bonus", new Credit(bonus.Amount), bonus.Due)));
        Command<GetBalance>(_ => Answer(State.Value));
        Reminded<Credit>(credit => Store(new Booked(credit.Amount)));
    }

    protected override Balance Apply(Balance state, object stored) =>
        stored is Booked booked ? new(state.Value + booked.Amount) : state;
}
