using RaftAkka.Compatibility;

namespace RaftAkka.Hosting.Tests.ReleasedData;

/// <summary>A release's export of a journal imports whole, and shows what its log must replay to.</summary>
[Needs(Need.RealTime | Need.Sockets)]
public sealed class ReleasedExportTests
{
    [Theory]
    [InlineData("d949f0fb", "journal-shop"), InlineData("d949f0fb", "journal-gaps")]
    [InlineData("d949f0fb", "journal-import"), InlineData("460a43d6", "journal-shop")]
    [InlineData("460a43d6", "journal-views"), InlineData("16e8e4ab", "journal-views")]
    [InlineData("1783075d", "journal-command-ids"), InlineData("4fad736b", "journal-decisions")]
    [InlineData("513d23fc", "journal-headers")]
    public async Task An_old_export_imports_to_the_state_that_the_old_log_replays_to(
        string release, string name)
    {
        using var fixture = new Fixture(release, name);
        await using var replayed = fixture.Start("released", "n1");
        await using var imported = fixture.Start("imported", "i1");

        await JournalApplication.ImportAsync(imported, fixture.Export);

        // Both are exported again, because this build may write a later format.
        Assert.Equal(await ExportAsync(imported), await ExportAsync(replayed));
        fixture.AssertTold(await fixture.Scenario.Read(imported), except: "members");
    }

    // An import may list the ids in another order, which also changes the checksum in the last line.
    private static async Task<string[]> ExportAsync(LoopbackCluster cluster)
    {
        var file = cluster.DirectoryOf($"{cluster.Name}.jsonl");
        await JournalApplication.ExportAsync(cluster, file);
        return [.. (await File.ReadAllLinesAsync(file)).SkipLast(1).Order(StringComparer.Ordinal)];
    }
}
