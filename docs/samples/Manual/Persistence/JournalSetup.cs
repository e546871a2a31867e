using Akka.Hosting;
using RaftAkka.Persistence;

namespace Manual;

/// <summary>The setups in docs/building/persistence.md.</summary>
public static class JournalSetup
{
    public static void Embedded(AkkaConfigurationBuilder akka)
    {
        akka.WithRaftPersistence("data/journal");
    }

    public static void OneOfThree(AkkaConfigurationBuilder akka, string id)
    {
        akka.AddHocon("akka.persistence.journal.raft.secret-file = cluster.secret", HoconAddMode.Prepend);
        akka.WithRaftPersistence(journal =>
        {
            journal.DataDirectory = "data/journal";
            journal.Server = id;
            journal.Members["n1"] = "192.0.2.1:4051";
            journal.Members["n2"] = "192.0.2.2:4051";
            journal.Members["n3"] = "192.0.2.3:4051";
        });
    }
}
