using Akka.Actor;
using Akka.Persistence;

namespace RaftAkka.Cluster.Tests.Aggregates.Hosted.Actors;

/// <summary>No typed value, so Akka's JSON stores it.</summary>
internal sealed class AccountState
{
    public int Balance { get; set; }
}

/// <summary>Stores a credit of 1, and then a snapshot that also has an opening balance.</summary>
internal sealed class OpeningAccount : ReceivePersistentActor
{
    private IActorRef _caller = ActorRefs.Nobody;

    public OpeningAccount(string persistenceId)
    {
        PersistenceId = persistenceId;
        Command<int>(opening => Persist(new Credited(1), credited =>
        {
            _caller = Sender;
            SaveSnapshot(new AccountState { Balance = opening + credited.Amount });
        }));
        Command<SaveSnapshotSuccess>(saved => _caller.Tell(saved));
    }

    public override string PersistenceId { get; }
}
