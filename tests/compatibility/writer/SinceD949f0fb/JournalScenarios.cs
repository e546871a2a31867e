using Akka.Actor;
using Akka.Persistence;
using Akka.Persistence.Journal;
using RaftAkka.Operations;
using RaftAkka.Persistence.Storage;

namespace RaftAkka.Compatibility;

/// <summary>Journals with reminders, projections, erased ids, gaps and imports.</summary>
internal static class JournalScenarios
{
    public static IReadOnlyList<Scenario> All { get; } =
    [
        OfShop("journal-shop", CheckpointAndLogAsync),
        OfShop("journal-gaps", RestoredTwiceAsync),
        OfShop("journal-import", ImportedAsync),
        new("journal-event-below-snapshot", EventsBelowSnapshotsAsync)
        {
            Machine = () => new JournalMachine(),
            Read = ShopView.ReadEventsAsync,
            OnlyRelease = "d949f0fb",
        },
    ];

    private static Scenario OfShop(string name, Func<LoopbackCluster, Task> play) => new(name, play)
    {
        Machine = () => new JournalMachine(),
        Read = ShopView.ReadAsync,
        Export = JournalApplication.ExportAsync,
    };

    private static async Task CheckpointAndLogAsync(LoopbackCluster cluster)
    {
        cluster.Tune = settings => settings with { SnapshotKeepEntries = 0 };
        cluster.Start("n1");
        await Shop.PlayAsync(cluster, "a");
        await Scenario.SnapshotAsync(cluster);
        await Shop.PlayAsync(cluster, "b");
        await DeleteInStepsAsync(cluster);
    }

    // Each tag is a key, and one command deletes at most 6,000 keys.
    private static async Task DeleteInStepsAsync(LoopbackCluster cluster)
    {
        string[] tags = [.. Enumerable.Range(0, 250).Select(number => $"t{number}")];
        object[] events = [.. Enumerable.Repeat(new Tagged("many tags", tags), 30), "kept"];
        await using var application = new JournalApplication(cluster);
        var last = await application.WriteAsync("long", events);
        await application.AskAsync<DeleteMessagesSuccess>("long", new Account.Drop(last - 1));
        await application.WriteAsync("erased", events);
        await application.EraseAsync("erased");
    }

    // A restored server takes a checkpoint at once, so that has both gaps. The log has the later commands.
    private static async Task RestoredTwiceAsync(LoopbackCluster cluster)
    {
        await WithRestoredShopAsync(restored => RestoreAsync(restored, cluster));
        await Shop.PlayAsync(cluster, "b");
    }

    private static Task ImportedAsync(LoopbackCluster cluster) => WithRestoredShopAsync(async source =>
    {
        var file = source.DirectoryOf(FixtureWriter.ExportName);
        await JournalApplication.ExportAsync(source, file);
        cluster.Start("n1");
        await JournalApplication.ImportAsync(cluster, file);
    });

    private static async Task WithRestoredShopAsync(Func<LoopbackCluster, Task> use)
    {
        var work = Directory.CreateTempSubdirectory("raftakka-fixture-");
        await using (var lost = NewJournal("lost"))
        await using (var restored = NewJournal("restored"))
        {
            lost.Start("n1");
            await Shop.PlayAsync(lost, "a");
            await RestoreAsync(lost, restored);
            await using (var application = new JournalApplication(restored))
                await application.WriteAsync("anna", [new Tagged("after the gap", [Shop.Order])]);
            await use(restored);
        }

        work.Delete(recursive: true);

        LoopbackCluster NewJournal(string name) =>
            new(work.CreateSubdirectory(name).FullName, () => new JournalMachine(), name);
    }

    private static async Task RestoreAsync(LoopbackCluster source, LoopbackCluster target)
    {
        var backup = source.DirectoryOf(FixtureWriter.BackupName);
        await source.Client.BackupAsync(source.AddressOf("n1"), backup);
        Restoration.Run(backup, target.DirectoryOf("n1"), new(target.Name), new("n1"));
        target.Start("n1");
    }

    private static async Task EventsBelowSnapshotsAsync(LoopbackCluster cluster)
    {
        cluster.Tune = settings => settings with { SnapshotKeepEntries = 0 };
        cluster.Start("n1");
        await WriteBelowSnapshotAsync(cluster, "in-checkpoint");
        await Scenario.SnapshotAsync(cluster);
        await WriteBelowSnapshotAsync(cluster, "in-log");
    }

    // A rejected event uses up number 2, and the actor saves snapshot 2. Release 0.3.0 then accepts
    // event 2 from a second actor of that id. Later releases must replay that to the same events.
    private static async Task WriteBelowSnapshotAsync(LoopbackCluster cluster, string id)
    {
        var wait = JournalApplication.WaitMax;
        await using var first = new JournalApplication(cluster);
        await using var second = new JournalApplication(cluster);
        var old = first.Start(id);
        await old.Ask<long>(new Account.Write(["opened"]), wait);
        await old.Ask<Account.Rejected>(new Account.Write([new byte[3_000_000]]), wait);

        var successor = second.Start(id);
        await successor.Ask<List<string>>(new Account.Show(), wait);
        await old.Ask<SaveSnapshotSuccess>(new Account.Save("opened"), wait);
        await successor.Ask<long>(new Account.Write(["deposit-100"]), wait);
        await successor.Ask<long>(new Account.Write(["deposit-5"]), wait);
    }
}
