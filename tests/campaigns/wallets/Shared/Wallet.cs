using Akka.Actor;
using Akka.Cluster.Sharding;
using Akka.Persistence;

namespace Wallets;

internal interface IWalletCommand
{
    string Wallet { get; }
}

internal sealed record Locate(string Wallet) : IWalletCommand;

/// <summary>Stores each deposit that it gets, so a request that arrives twice shows in its events.</summary>
internal sealed class Wallet : ReceivePersistentActor
{
    private const int Shards = 30;

    private int _deposits;

    public Wallet(string id)
    {
        PersistenceId = PersistenceIdOf(id);
        Recover<Deposited>(_ => _deposits++);
        Command<Deposit>(deposit => Persist(
            deposit.ToEvent(), stored => Sender.Tell(stored.ToReceipt(++_deposits))));
        Command<Locate>(_ => Sender.Tell(Environment.ProcessId));
    }

    public static IMessageExtractor Extractor { get; } =
        HashCodeMessageExtractor.Create(Shards, message => (message as IWalletCommand)?.Wallet);

    public override string PersistenceId { get; }

    public static string PersistenceIdOf(string id) => $"wallet-{id}";

    public static Props Create(string id) => Props.Create(() => new Wallet(id));
}
