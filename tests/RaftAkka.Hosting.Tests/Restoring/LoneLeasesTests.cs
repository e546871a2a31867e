using RaftAkka.Hosting.Tests.ReleasedData;
using RaftAkka.Targets;
using RaftAkka.Testing.Disks;

namespace RaftAkka.Hosting.Tests.Restoring;

/// <summary>The journal's tool, with a target whose only group is called "leases".</summary>
public sealed class LoneLeasesTests
{
    [Fact]
    public async Task A_store_that_remembers_no_journal_is_listed()
    {
        using var folder = new TempFolder();
        Directory.CreateDirectory(folder["backups"]);
        using var target = new FolderTarget(folder["backups"]);
        new SampleBackups(target, "leases").WriteAll();

        var listed = await Tools.JournalAsync("backups", "list", target.Location);

        Assert.Contains("leases", listed, StringComparison.Ordinal);
    }
}
