using Akka.Event;
using RaftAkka.Log;
using RaftAkka.Machine;
using RaftAkka.Snapshots;
using RaftAkka.Testing;
using RaftAkka.Tests.Server.Cast;
using static RaftAkka.Testing.Logs;

namespace RaftAkka.Tests.Server.Leadership;

/// <summary>The leader's part of an installation.</summary>
public sealed class SnapshotInstallsTests : ServerStory
{
    private static readonly StoredSnapshot First = Snapshot(9, 4);

    [Fact]
    public void A_follower_that_needs_compacted_entries_gets_the_snapshot()
    {
        SendsToAnn();

        Assert.Equal(Ann.Id, _sent.To);
        Assert.Equal((First, new Term(5)), (_sent.Snapshot, _sent.Header.Term));
        Streams.HearsNothing();
    }

    [Fact]
    public void Heartbeats_continue_during_a_snapshot_stream()
    {
        SendsToAnn();

        Wait(50);

        var beat = Ann.Hears<AppendEntries>();
        Assert.Equal((Id(8, 4), true), (beat.Previous, beat.Entries.IsEmpty));
        Assert.Equal([new Term(4), new Term(5)], beat.Outline.Select(first => first.Term));
        Ann.Rejects(term: 5, rejected: Id(8, 4), conflict: Id(3, 0));
        Streams.HearsNothing();
        Ann.HearsNothing();
    }

    [Fact]
    public void The_other_followers_get_entries_meanwhile_and_commit_them()
    {
        SendsToAnn();
        Bea.Accepts(term: 5, matched: 10);
        Bea.HearsAll();

        Cora.Proposes(batch: 1);
        Assert.Equal([Id(11, 5)], Bea.Hears<AppendEntries>().Entries.Ids());
        Disk.CatchesUp();
        Bea.Accepts(term: 5, matched: 11);

        Assert.Equal(At(11), Status().CommitIndex);
        Ann.HearsNothing();
    }

    [Fact]
    public void The_sender_learns_which_chunks_the_follower_has_stored()
    {
        SendsToAnn();

        Ann.Stored(term: 5, First, next: 600);

        var stored = Streams.Hears<SnapshotChunkStored>();
        Assert.Equal((Ann.Id, First.Last, 600), (stored.Header.Sender, stored.Last, stored.NextOffset));
    }

    [Fact]
    public void After_the_snapshot_the_follower_gets_the_entries_after_it()
    {
        SendsToAnn();

        Ann.Stored(term: 5, First, next: 1000);

        Assert.Equal(Ann.Id, Streams.Hears<StopSending>().To);
        var append = Ann.Hears<AppendEntries>();
        Assert.Equal(Id(9, 4), append.Previous);
        Assert.Equal([Id(10, 5)], append.Entries.Ids());
    }

    [Fact]
    public void A_follower_that_caught_up_by_other_means_gets_entries()
    {
        SendsToAnn();

        Ann.Accepts(term: 5, matched: 8);   // The answer to a heartbeat shows that the follower has the log's base.

        Streams.Hears<StopSending>();
        Assert.Equal([Id(9, 4), Id(10, 5)], Ann.Hears<AppendEntries>().Entries.Ids());
    }

    [Fact]
    public void A_follower_behind_the_start_of_the_log_still_gets_the_snapshot()
    {
        SendsToAnn();

        Ann.Accepts(term: 5, matched: 7);

        Streams.HearsNothing();
        Ann.HearsNothing();
    }

    [Fact]
    public void Stored_chunks_count_as_contact_with_the_follower()
    {
        SendsToAnn();

        var next = 0;
        ForBeats(30, () => Ann.Stored(term: 5, First, ++next));

        Assert.Equal((ServerRole.Leader, 5), Role());
    }

    [Fact]
    public void The_stream_ends_with_the_leadership()
    {
        SendsToAnn();

        Bea.Beats(term: 6, EntryId.Zero);

        Assert.Equal(Ann.Id, Streams.Hears<StopSending>().To);
    }

    [Fact]
    public void An_impossible_acknowledgement_is_ignored()
    {
        SendsToAnn();

        Ann.Stored(term: 5, First, next: 1001);
        Ann.Stored(term: 5, Snapshot(12, 5), next: 10);
        Ann.Stored(term: 4, First, next: 1000);

        Streams.HearsNothing();
        Ann.HearsNothing();
    }

    [Fact]
    public void A_follower_without_progress_gets_the_newer_snapshot()
    {
        var second = WritesAnother(beforehand: () => { });

        Assert.Equal(second, Streams.Hears<SendSnapshot>().Snapshot);
    }

    [Fact]
    public void The_log_names_a_follower_without_progress_once()
    {
        Sys.EventStream.SetLogLevel(LogLevel.InfoLevel);
        EventFilter.Info(contains: "it needs compacted entries").ExpectOne(() => WritesAnother(beforehand: () => { }));
    }

    [Fact]
    public void A_follower_with_progress_continues_with_the_older_snapshot()
    {
        WritesAnother(beforehand: () => Ann.Stored(term: 5, First, next: 600));

        Streams.Hears<SnapshotChunkStored>();
        Streams.HearsNothing();
        Assert.Equal([First.Last], Snapshots.Hears<PruneSnapshots>().InUse);
    }

    [Fact]
    public void A_follower_that_starts_again_gets_the_newer_snapshot()
    {
        var second = WritesAnother(beforehand: () => Ann.Stored(term: 5, First, next: 600));
        Streams.HearsAll();

        Ann.Stored(term: 5, First, next: 0);

        Assert.Equal(second, Streams.Hears<SendSnapshot>().Snapshot);
    }

    // Otherwise each snapshot would be outdated when it arrives, and the follower would never catch up.
    [Fact]
    public void The_log_remains_for_a_follower_that_receives_an_older_snapshot()
    {
        WritesAnother(beforehand: () => Ann.Stored(term: 5, First, next: 600));
        WritesNext(through: 15);
        WritesNext(through: 18);
        Streams.HearsAll();

        Ann.Stored(term: 5, First, next: 1000);

        Streams.Hears<StopSending>();
        Streams.HearsNothing();
        var append = Ann.Hears<AppendEntries>();
        Assert.Equal((Id(9, 4), At(10)), (append.Previous, append.Entries.First.Index));
    }

    [Fact]
    public void The_log_remains_while_the_follower_catches_up()
    {
        Settings = Settings with { WindowEntriesMax = 1 };
        SendsToAnn();
        Ann.Stored(term: 5, First, next: 1000);
        WritesNext(through: 12);

        Ann.Accepts(term: 5, matched: 10);

        Assert.Equal(At(10), Status().FirstIndex);
        Assert.Equal([Id(11, 5)], Ann.HearsAll().OfType<AppendEntries>().Last().Entries.Ids());
    }

    [Fact]
    public void The_log_does_not_remain_for_a_silent_follower()
    {
        SendsToAnn();
        Ann.Stored(term: 5, First, next: 1000);
        ForBeats(10, () => Bea.Accepts(term: 5, matched: 10));

        WritesNext(through: 12);

        Assert.Equal(At(13), Status().FirstIndex);
    }

    [Fact]
    public void A_full_disk_does_not_keep_the_log_for_followers()
    {
        WritesAnother(beforehand: () => Ann.Stored(term: 5, First, next: 600));
        Assert.Equal(At(10), Status().FirstIndex);

        Disk.Says(new LogOutOfSpace("0 bytes are left"));

        Assert.Equal(Id(12, 5), Disk.Compacts().Base);
        Ann.Stored(term: 5, First, next: 1000);
        Assert.Equal(Id(12, 5), Streams.HearsAll().OfType<SendSnapshot>().Last().Snapshot.Last);
    }

    [Fact]
    public void A_follower_that_needs_more_log_than_a_snapshot_has_gets_the_next_snapshot()
    {
        var second = WritesAnother(beforehand: () => Ann.Stored(term: 5, First, next: 600), bytes: 10);
        Streams.HearsAll();
        Assert.Equal(At(13), Status().FirstIndex);

        Ann.Stored(term: 5, First, next: 1000);

        Streams.Hears<StopSending>();
        Assert.Equal(second, Streams.Hears<SendSnapshot>().Snapshot);
    }

    [Fact]
    public void It_gets_the_next_snapshot_even_if_its_last_acknowledgement_was_lost()
    {
        var second = WritesAnother(beforehand: () => Ann.Stored(term: 5, First, next: 600), bytes: 10);
        Streams.HearsAll();

        Ann.Accepts(term: 5, matched: 9);

        Streams.Hears<StopSending>();
        Assert.Equal(second, Streams.Hears<SendSnapshot>().Snapshot);
    }

    [Fact]
    public void A_follower_whose_next_entries_are_compacted_gets_the_new_snapshot()
    {
        Settings = Settings with
        {
            SnapshotEveryEntries = 2, SnapshotKeepEntries = 0, SnapshotsKept = 1, WindowEntriesMax = 1,
        };
        LeadsInHarmony(term: 5, log: [1]);
        Machine.HearsAll();

        // Ann no longer answers, and the window holds one entry.
        CommitsBatches(4, with: Bea);

        Machine.Says(new SnapshotWritten(Snapshot(6, 5)));

        Assert.Equal(Ann.Id, Streams.Hears<SendSnapshot>().To);
    }

    [Fact]
    public void A_follower_that_starts_again_makes_the_leader_verify_its_snapshot()
    {
        SendsToAnn();
        Ann.Stored(term: 5, First, next: 600);

        Ann.Stored(term: 5, First, next: 0);
        Assert.Equal(First, Snapshots.Hears<VerifySnapshot>().Snapshot);
        Ann.Stored(term: 5, First, next: 0);
        Snapshots.HearsNothing();   // Once is enough.
        Machine.HearsAll();
        Snapshots.Says(new SnapshotVerified(First, "it is damaged"));

        Machine.Hears<CaptureSnapshot>();
        var again = Snapshot(9, 4, bytes: 1001);   // Of the same entry: nothing was applied since.
        Streams.HearsAll();
        Machine.Says(new SnapshotWritten(again));
        Assert.Equal(again, Streams.Hears<SendSnapshot>().Snapshot);
    }

    [Fact]
    public void A_follower_gets_the_newer_snapshot_if_its_own_cannot_be_read_any_more()
    {
        var second = WritesAnother(beforehand: () => Ann.Stored(term: 5, First, next: 100));
        Streams.HearsAll();

        Streams.Says(new SnapshotNotSent(First, Ann.Id, "there is no such file"));

        Assert.Equal(second, Streams.Hears<SendSnapshot>().Snapshot);
    }

    [Fact]
    public void A_snapshot_that_cannot_be_sent_is_verified_and_replaced()
    {
        SendsToAnn();
        Ann.Stored(term: 5, First, next: 0);
        Snapshots.HearsAll();
        Snapshots.Says(new SnapshotVerified(First, Problem: null));
        Wait(10_000);
        Machine.HearsAll();

        Streams.Says(new SnapshotNotSent(First, Ann.Id, "there is no such file"));

        Assert.Equal(First, Snapshots.Hears<VerifySnapshot>().Snapshot);
        Snapshots.Says(new SnapshotVerified(First, "there is no such file"));
        Machine.Hears<CaptureSnapshot>();
    }

    [Fact]
    public void A_checkpoint_for_a_silent_follower_leaves_when_that_answers_again()
    {
        var checkpoint = Snapshot(10, 5);
        checkpoint = checkpoint with { Head = checkpoint.Head with { CheckpointBytes = 5000 } };
        LeadsFrom(First, term: 5, First.Last, log: []);
        Ann.Rejects(term: 5, First.Last, Id(1, 0));
        Bea.Accepts(term: 5, matched: 10);
        MachineApplies();
        ForBeats(12, () => Bea.Accepts(term: 5, matched: 10));
        Streams.HearsAll();
        Machine.Says(new SnapshotWritten(checkpoint));
        Assert.Empty(Streams.HearsAll().OfType<SendSnapshot>());

        Ann.Rejects(term: 5, First.Last, Id(1, 0));

        Assert.Equal(checkpoint, Streams.Hears<SendSnapshot>().Snapshot);
    }

    private SendSnapshot _sent = null!;

    // A leader of term 5 whose log starts after 8, with a snapshot of 9; entry 10 is its own first. Ann has two entries.
    private void SendsToAnn()
    {
        Settings = Settings with { SnapshotEveryEntries = 3, SnapshotKeepEntries = 0, SnapshotsKept = 1 };
        LeadsFrom(First, term: 5, @base: Id(8, 4), log: [4]);
        Ann.Rejects(term: 5, rejected: Id(9, 4), conflict: Id(3, 0));
        _sent = Streams.Hears<SendSnapshot>();
        ForgetAllThatWasSaid();
    }

    private StoredSnapshot WritesAnother(Action beforehand, int bytes = 1000)
    {
        SendsToAnn();
        beforehand();
        return WritesNext(through: 12, bytes);
    }

    /// <summary>More entries are committed and applied, and the next snapshot includes them.</summary>
    private StoredSnapshot WritesNext(int through, int bytes = 1000)
    {
        Times(through - (int)Indexes().Last.Value, () => Cora.Proposes(batch: (int)Indexes().Last.Value));
        Disk.CatchesUp();
        Bea.Accepts(term: 5, through);
        Assert.Equal(At(through), Status().CommitIndex);
        foreach (var apply in Machine.HearsAll().OfType<ApplyEntries>()) Machine.Says(new Applied(apply.Entries.Last.Index));
        Machine.Hears<CaptureSnapshot>();
        var snapshot = Snapshot(through, 5, bytes);
        Machine.Says(new SnapshotWritten(snapshot));
        Disk.CatchesUp();
        return snapshot;
    }
}
