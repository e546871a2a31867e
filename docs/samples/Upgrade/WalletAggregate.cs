using Microsoft.Extensions.DependencyInjection;
using RaftAkka.Cluster;
using RaftAkka.Cluster.Aggregates;
using RaftAkka.Typed;

// This file replaces WalletEntity.cs. EntityTakeoverTests runs it on the data that the entity has written.
namespace Upgrade;

public sealed record Deposit(int Amount) : ICommand<int>;
public sealed record Transfer(string To, int Amount) : ICommand;
public sealed record PromiseBonus(int Amount, DateTimeOffset Due) : ICommand;
public sealed record GetBalance : IQuery<int>;

public sealed record Credit(int Amount);   // The stored classes stay as they are.
public sealed record Booked(int Amount);
public sealed record BonusPromised;
public sealed record Balance(int Value);

public sealed class Wallet : Aggregate<Balance>
{
    public Wallet() : base(new Balance(0))
    {
        Handle<Deposit, int>((_, deposit) =>
            Store(new Booked(deposit.Amount)).ThenAnswer(after => after.Value));
        Handle<Transfer>((balance, transfer) => transfer.Amount > balance.Value
            ? Refuse("too-low", "The balance is too low.")
            : Store(new Booked(-transfer.Amount)).Send<Wallet>(transfer.To, new Credit(transfer.Amount)));
        Handle<PromiseBonus>((_, bonus) =>
            Store(new BonusPromised()).ScheduleReminder("bonus", new Credit(bonus.Amount), bonus.Due));
        HandleQuery<GetBalance, int>((balance, _) => balance.Value);
        HandleMessage<Credit>((_, credit) => Store(new Booked(credit.Amount)));
    }

    protected override Balance Apply(Balance state, object stored) =>
        stored is Booked booked ? new(state.Value + booked.Amount) : state;
}

public static class WalletSetup
{
    public static void AddWallets(this IServiceCollection services)
    {
        services.AddAggregate<Wallet>("wallet", options =>
        {
            options.IdPrefix = "wallet-";   // What precedes the id in the entity's persistence id.
            options.Region = "wallets";     // The name of the entity's shard region.
        });
    }

    public static void AddWalletsWithOpeningBalances(this IServiceCollection services)
    {
        services.AddAggregate<Wallet>("wallet", options =>
        {
            options.Region = "wallets";
            options.OnSnapshotConflict = id => SnapshotChoice.KeepSnapshot;
        });
    }
}
