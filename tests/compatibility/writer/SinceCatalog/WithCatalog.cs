using Akka.Actor;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Catalog;
using RaftAkka.Persistence.Events;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Shapes;
using RaftAkka.Persistence.Storage;

namespace RaftAkka.Compatibility;

/// <summary>A catalog with a class, its shape and an accepted change: in checkpoint and log.</summary>
internal static class WithCatalog
{
    private static readonly byte[] Id = "wallet-anna"u8.ToArray();

    public static Scenario Scenario { get; } = new("journal-catalog", PlayAsync)
    {
        Machine = () => new JournalMachine(),
        Read = ReadAsync,
        Export = JournalApplication.ExportAsync,
    };

    private static async Task PlayAsync(LoopbackCluster cluster)
    {
        cluster.Start("n1");
        await RecordAsync(new JournalClient(cluster.Client), number: 1, "Shop.Opened");
        await Scenario.SnapshotAsync(cluster);
        await RecordAsync(new JournalClient(cluster.Client), number: 2, "Shop.Größer");
    }

    // The application that exports adds entries of its own.
    private static async Task<ClientView> ReadAsync(LoopbackCluster cluster)
    {
        var catalog = (await new JournalClient(cluster.Client).ReadCatalogAsync(default))!;
        return new ClientView
        {
            ["classes"] =
                [.. catalog.StoredClasses().Select(one => $"{one.Name}: {catalog.FindEvents(one)!.After}")],
            ["shapes"] =
            [
                .. from entry in catalog.Under("shape/1/Shop.")
                   select $"{entry.Name}: {entry.As<ClassShape>().Hash}",
            ],
            ["accepted"] = [.. catalog.Under("accepted/").Select(one => $"{one.Name} at {one.Offset}")],
        };
    }

    private static async Task RecordAsync(JournalClient journal, long number, string name)
    {
        using var system = ActorSystem.Create("shapes", "akka { loglevel = OFF, stdout-loglevel = OFF }");
        var type = new StoredType(StoredType.Json, name);
        var payloads = new Payloads((ExtendedActorSystem)system, defaultSerializer: null);
        CatalogEntry[] entries =
        [
            ClassEntries.OfEvent(type, new FirstEvents(After: null)),
            ClassEntries.OfShape(type, ClassShape.Of(typeof(Opened), StoredType.Json, payloads)!),
            Conflict.AcceptanceOf(new Conflict(name, "").Code),
        ];
        await journal.TryChangeCatalogAsync(revision: null, entries, default);

        // The serializer with the id 4 stores bytes as they are.
        using Packer content = new(), stored = new();
        content.Number(EventEncoder.Format).Number(DateTime.UtcNow.Ticks).Text("actor").Text("");
        EventFields.Write(stored, number, [], content.Raw([4, 0, 7]).Written);
        var write = new WriteEvents(Id, number - 1, stored.ToArray());
        if (await journal.ExecuteAsync(write, default) is not Done)
            throw new InvalidOperationException("The journal has refused the event.");
    }

    private sealed record Opened(string Owner, DayOfWeek Day, int[] Limits);
}
