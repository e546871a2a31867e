using System.Text.Json;
using System.Text.Json.Nodes;
using Akka.Hosting;
using RaftAkka.Persistence;

namespace Manual;

/// <summary>The event mender in docs/building/persistence.md.</summary>
public static class Mending
{
    public static void Register(AkkaConfigurationBuilder akka)
    {
        akka.WithEventMender(unreadable =>
        {
            if (unreadable.Manifest == "Shop.Viewed, Shop") return null;
            if (unreadable.Manifest != "Shop.Labeled, Shop") throw unreadable.Error;

            var labels = JsonNode.Parse(unreadable.Bytes.Span)!["Labels"]!["$values"];
            return new Labeled(labels.Deserialize<string[]>()!);
        });
    }

    private sealed record Labeled(IReadOnlyList<string> Labels);
}
