using RaftAkka.Targets;
using Xunit;

namespace RaftAkka.Testing.Disks;

/// <summary>What every kind of backup target promises.</summary>
public abstract class TargetContract
{
    private protected static readonly CancellationToken Never = CancellationToken.None;

    /// <summary>An empty target, which is the same one throughout a test.</summary>
    private protected abstract IBackupTarget Target { get; }

    [SkippableFact]
    public void A_listing_has_the_objects_below_a_folder_in_order()
    {
        Target.Put("raft/b/2", [1, 2], Never);
        Target.Put("raft/a", [], Never);
        Target.Put("raft/b-1", [1], Never);
        Target.Put("raft-2/a", [1, 2, 3], Never);

        Assert.Equal([new("raft/a"), new("raft/b-1"), new("raft/b/2")], Target.List("raft/", Never));
        Assert.Equal(4, Target.List("", Never).Count);
        Assert.Empty(Target.List("journal/", Never));
    }

    [SkippableFact]
    public void A_large_object_is_invisible_until_its_commit_and_then_whole()
    {
        var bytes = new byte[20 * 1024 * 1024 + 1];
        new Random(1).NextBytes(bytes);

        using (var upload = Target.Begin("raft/large", Never))
        {
            foreach (var chunk in bytes.Chunk(1_000_003)) upload.Write(chunk);
            Target.DeleteAbandoned("raft/", Never);
            Assert.Empty(Target.List("", Never));
            upload.Commit();
        }

        Assert.True(bytes.AsSpan().SequenceEqual(Target.Get("raft/large", Never)));
    }

    [SkippableFact]
    public void An_upload_replaces_an_object_only_by_its_commit()
    {
        Target.Put("raft/a", [1], Never);

        using (var upload = Target.Begin("raft/a", Never)) upload.Write([2]);
        Assert.Equal([1], Target.Get("raft/a", Never));

        Target.Put("raft/a", [3], Never);
        Assert.Equal([3], Target.Get("raft/a", Never));
    }

    [SkippableFact]
    public void A_deleted_object_is_not_found_and_can_be_deleted_again()
    {
        Target.Put("raft/a", [1], Never);

        Target.Delete("raft/a", Never);
        Target.Delete("raft/a", Never);
        Target.Delete("journal/a", Never);

        Assert.Empty(Target.List("", Never));
        Assert.True(Assert.Throws<BackupTargetException>(() => Target.Open("raft/a", Never)).IsNotFound);
    }

    [SkippableFact]
    public void A_cancelled_upload_stores_nothing()
    {
        using var cancellation = new CancellationTokenSource();
        using (var upload = Target.Begin("raft/a", cancellation.Token))
        {
            upload.Write([1]);
            cancellation.Cancel();
            Assert.ThrowsAny<OperationCanceledException>(upload.Commit);
        }

        Assert.Empty(Target.List("", Never));
    }

    [SkippableFact]
    public void A_name_cannot_leave_the_target()
    {
        var target = Target;

        Assert.Throws<ArgumentException>(() => target.Begin("../a", Never));
        Assert.Throws<ArgumentException>(() => target.Delete("/a", Never));
        Assert.Throws<ArgumentException>(() => target.List("raft/../", Never));
    }
}
