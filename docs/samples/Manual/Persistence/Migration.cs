using Akka.Actor;
using Akka.Hosting;
using Akka.Persistence.Journal;
using Akka.Persistence.Query;
using RaftAkka.Cluster;
using RaftAkka.Persistence;

namespace Manual;

/// <summary>The steps of docs/building/migrating.md.</summary>
public static class Migration
{
    public static void AddTarget(AkkaConfigurationBuilder akka, string dataDirectory)
    {
        akka.WithRaftPersistence(journal =>
        {
            journal.DataDirectory = Path.Combine(dataDirectory, "journal");
            journal.IsDefaultPlugin = false;
        });
    }

    public static async Task ImportAsync(ActorSystem system, IReadJournal sqlQueries)
    {
        var import = new JournalImport(
            sqlQueries, "akka.persistence.journal.sql", "akka.persistence.snapshot-store.sql");
        Console.WriteLine(await import.RunAsync(system));
    }

    public static void AddCluster(AkkaConfigurationBuilder akka, string dataDirectory, string servers)
    {
        akka.WithRaftCluster(options =>
        {
            options.DataDirectory = dataDirectory;
            options.Servers.Add(servers);
            options.SecretFile = "cluster.secret";   // From 'raftakka-journal secret'.
            options.Cluster = "journal";   // The cluster id that the import has stored.
            options.Journal = journal => journal.AddWriteEventAdapter<Tagger>("tagger", [typeof(Deposited)]);
        });
    }

    public static void KeepShardingDefaults(AkkaConfigurationBuilder akka)
    {
        akka.AddHocon(
            "akka.cluster.sharding { state-store-mode = persistence, remember-entities-store = ddata }",
            HoconAddMode.Prepend);
    }

    public static RaftReadJournal QueriesOf(ActorSystem system)
    {
        var queries = system.ReadJournalFor<RaftReadJournal>(RaftReadJournal.Identifier);
        return queries;
    }

    internal sealed record Deposited(int Amount);

    internal sealed class Tagger : IWriteEventAdapter
    {
        public string Manifest(object evt) => "";

        public object ToJournal(object evt) => new Tagged(evt, ["deposit"]);
    }
}
