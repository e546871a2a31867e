using Akka.Hosting;
using RaftAkka.Persistence;

namespace Manual;

/// <summary>The event mender in docs/building/event-versioning.md.</summary>
public static class Mending
{
    public static void Register(AkkaConfigurationBuilder akka)
    {
        akka.WithEventMender(unreadable =>
        {
            if (unreadable.Manifest == "Viewed") return null;   // With Akka's JSON: "Shop.Viewed, Shop"
            if (unreadable.Manifest != "Labeled") throw unreadable.Error;

            var old = unreadable.As<OldLabeled>();
            return new Labeled(old.Labels.Split(','));
        });
    }

    private sealed record OldLabeled(string Labels);

    internal sealed record Labeled(IReadOnlyList<string> Labels);
}
