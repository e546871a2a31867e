using RaftAkka.Log;
using RaftAkka.Protocol.Engines;
using RaftAkka.Snapshots;
using RaftAkka.Tests.Snapshots;

namespace RaftAkka.Tests.Operations;

public sealed class CheckpointFilesTests
{
    [Theory]
    [InlineData(5, null)]
    [InlineData(4, "but the file has 4.")]
    [InlineData(0, "but the file is missing.")]
    public void An_inspection_and_a_start_look_for_the_files_of_a_checkpoint(int bytes, string? damage)
    {
        using var data = new DataFolder();
        var folder = Directory.CreateDirectory(Path.Combine(data.Path, StateStorage.Directory, "c"));
        if (bytes > 0) File.WriteAllBytes(Path.Combine(folder.FullName, "1.sst"), new byte[bytes]);
        using (var store = new SnapshotStore(() => FileDisk.At(data.Snapshots)))
        {
            store.Open(SnapshotRig.Ann);
            using var manifest = new CheckpointManifest([new CheckpointFile("c/1.sst", 5)]);
            CheckpointTests.Write(
                store, new SnapshotHead(new EntryId(new Term(3), new LogIndex(50)), default), manifest);
        }

        var report = data.Inspect();
        using var started = new SnapshotStore(() => FileDisk.At(data.Snapshots), folder.Parent!.FullName);

        Assert.Equal(damage is null ? 50 : 40, started.Open(SnapshotRig.Ann)!.Last.Index.Value);
        Assert.Equal(damage is null, report.IsUsable);
        if (damage is not null)
            Assert.Contains(damage, Assert.Single(report.Damages), StringComparison.Ordinal);
    }
}
