using Akka.Hosting;
using RaftAkka.Hosting;
using RaftAkka.KeyValue;
using RaftAkka.Persistence;

namespace Manual;

/// <summary>Two groups on one port, below one directory.</summary>
internal static class StoreAndJournal
{
    public static void Add(AkkaConfigurationBuilder akka)
    {
        akka.WithRaft(store =>
            {
                (store.Cluster, store.Server, store.DataDirectory) = ("shop", "n1", "data/store");
                store.Members["n1"] = "127.0.0.1:4061";
                store.StateMachine = () => new KeyValueMachine();
            })
            .WithRaftPersistence(journal =>
            {
                (journal.Group, journal.Server, journal.DataDirectory) = ("journal", "n1", "data/journal");
                journal.Members["n1"] = "127.0.0.1:4061";
            });
    }
}
