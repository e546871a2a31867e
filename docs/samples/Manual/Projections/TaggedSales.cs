using Akka.Hosting;
using Akka.Persistence.Journal;
using Microsoft.Extensions.Configuration;
using RaftAkka.Cluster;
using RaftAkka.Cluster.Projections;

namespace Manual;

/// <summary>The tag in docs/building/projections.md.</summary>
public static class TaggedSales
{
    public static void AddTo(AkkaConfigurationBuilder akka, IConfiguration configuration)
    {
        akka.WithRaftCluster(configuration, "RaftCluster", options => options.Journal =
                journal => journal.AddWriteEventAdapter<Tagger>("tagger", [typeof(OrderPaid)]))
            .WithProjection<Sales>("sales", options => options.Tag = "payment");
    }
}

public sealed class Tagger : IWriteEventAdapter
{
    public string Manifest(object evt) => "";

    public object ToJournal(object evt) => new Tagged(evt, ["payment"]);
}
