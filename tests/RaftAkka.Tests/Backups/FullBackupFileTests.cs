using RaftAkka.Backups;
using RaftAkka.Server.Archiving;
using static RaftAkka.Tests.Backups.SampleTarget;

namespace RaftAkka.Tests.Backups;

public sealed class FullBackupFileTests : BackupStory
{
    private static readonly FullBackupName Name = new(Group, First, Id(5), At(5));

    private FullBackupFile Backup => new(Archiving, Name);

    [Theory]
    [InlineData(100, 1)]
    [InlineData(2_500_000, 3)]
    public void A_snapshot_is_uploaded_and_verified_in_steps_of_about_a_mebibyte(int stateBytes, int steps)
    {
        var stored = StoredSample.Of(Name.Last, stateBytes);
        using var source = stored.Store.Export(stored.Snapshot);

        var written = Backup.Upload(source, storedBytes: 0, default).ToList();
        Assert.Equal((steps, stored.Snapshot.Bytes), (written.Count, written[^1]));
        Assert.Equal(stored.Bytes, Target[Assert.Single(Target.Names)]);

        var read = Backup.Verify().ToList();
        Assert.Equal((steps, stored.Snapshot.Bytes), (read.Count, read[^1]));
        Assert.Contains(Name.Verified.Path, Target.Names);
    }

    [Fact]
    public void An_upload_that_is_given_up_leaves_no_object()
    {
        var stored = StoredSample.Of(Name.Last, stateBytes: 100);
        using var source = stored.Store.Export(stored.Snapshot);

        Assert.Single(Backup.Upload(source, storedBytes: 0, default).Take(1));

        Assert.Empty(Target.Names);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(30)]
    public void An_object_with_a_flipped_bit_is_deleted(int fromEnd)
    {
        Sample.Full(5, isVerified: false);
        Target[Name.Path][^fromEnd] ^= 1;

        Assert.Throws<UnusableBackupException>(() => Backup.Verify().ToList());
        Assert.Empty(Target.Names);
    }

    [Fact]
    public void An_empty_object_is_deleted()
    {
        Target[Name.Path] = [];

        Assert.Throws<UnusableBackupException>(() => Backup.Verify().ToList());
        Assert.Empty(Target.Names);
    }
}
