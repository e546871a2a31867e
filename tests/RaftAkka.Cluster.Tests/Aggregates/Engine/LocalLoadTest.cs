using Akka.Serialization;
using RaftAkka.JournalTesting;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Catalog;
using RaftAkka.Persistence.Erasing;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Snapshots;

namespace RaftAkka.Cluster.Tests.Aggregates.Engine;

/// <summary>A home and a reader that load from their replica. A snapshot is due after three events.</summary>
public abstract class LocalLoadTest : CopyTest
{
    protected LocalLoadTest() => Journal.Apply(new AdoptCatalog());

    /// <summary>Starts both anew. Each has its permission and a recent round, but no state.</summary>
    private protected void StartLocal<TCart>()
    {
        Start<TCart>();
        StartReader<TCart>();
        GiveReplica(Services);
        GiveReplica(Local.Services);
        Assert.Empty(ItemsOf("nobody"));
        Assert.Empty(FromCopy("nobody"));
    }

    private protected void Erase(string id = "ann") => Assert.IsType<EraseContinues>(
        Journal.Apply(new EraseWithRecipients(DirectJournal.Name($"cart-{id}"), [$"cart/{id}"])));

    private protected void SaveAsActor(long number, string[] items, long ticks = 1)
    {
        var state = new Contents([.. items]);
        var serializer = Instance.Payloads.SerializerFor(state);
        using var fields = new Packer();
        fields.Number(SnapshotCalls.Format).Number((long)DateTimeKind.Utc).Number(serializer.Identifier)
            .Text(Serialization.ManifestFor(serializer, state) ?? "").Raw(serializer.ToBinary(state));
        Assert.IsType<Done>(Journal.Apply(new StoreSnapshot(Ann, number, ticks, fields.ToArray())));
    }
}
