using RaftAkka.Digests;
using RaftAkka.Log;
using RaftAkka.Machine;
using RaftAkka.Server.Reads;
using RaftAkka.Server.StateMachine;
using RaftAkka.Settings;
using RaftAkka.Testing;
using RaftAkka.Tests.Server.Cast;
using static RaftAkka.Testing.Logs;

namespace RaftAkka.Tests.Server.StateMachine;

/// <summary>How committed entries get to the machine.</summary>
public sealed class ApplierTests
{
    [Fact]
    public void The_machine_gets_committed_entries_with_their_waiters()
    {
        var (sam, applier) = With(log: [1, 1, 2], commit: 2);
        applier.Awaited.Add(new Waiter(At(2), sam.Cora, Batch: 7), bytes: 10);
        applier.Awaited.Add(new Waiter(At(3), sam.Cora, Batch: 8), bytes: 5);

        applier.Dispatch();

        var apply = sam.Machine.Hears<ApplyEntries>();
        Assert.Equal([Id(1, 1), Id(2, 1)], apply.Entries.Ids());
        Assert.Equal(7, Assert.Single(apply.Waiters).Batch);
        Assert.Equal((At(2), 5), (applier.DispatchedIndex, applier.Awaited.Bytes));
    }

    [Fact]
    public void Entries_outside_the_cache_are_read_once()
    {
        var (sam, applier) = With(log: [1, 1], commit: 2, settings => settings with { CacheBytesMax = 1 });

        applier.Dispatch();
        applier.Dispatch();

        var read = sam.Log.Hears<ReadLog>();
        sam.Log.HearsNothing();
        applier.OnLogRead(new LogRead(At(1), Entries(1, 1, 1), Token: "a follower's"));
        sam.Machine.HearsNothing();
        applier.OnLogRead(new LogRead(At(1), Entries(1, 1, 1), read.Token));
        Assert.Equal(At(2), sam.Machine.Hears<ApplyEntries>().Entries.Last.Index);
    }

    // A suspended machine does not report what it ignores. If that counted for ever, the server would pass nothing on any more.
    [Fact]
    public void Entries_that_a_snapshot_includes_no_longer_count()
    {
        var (sam, applier) = With(log: [1, 1, 2], commit: 2);
        applier.Dispatch();
        sam.Machine.Hears<ApplyEntries>();
        applier.ResumeFrom(At(2));
        applier.OnRestored(At(2), default);
        sam.Server.State.Commit(At(3));
        applier.Dispatch();

        Assert.Equal(sam.Machine.Hears<ApplyEntries>().Entries.RecordBytes, applier.OnApplied(new Applied(At(3))));
    }

    [Fact]
    public void Entries_read_for_a_replaced_log_are_ignored()
    {
        var (sam, applier) = With(log: [1, 1], commit: 2, settings => settings with { CacheBytesMax = 1 });
        applier.Dispatch();
        var read = sam.Log.Hears<ReadLog>();

        applier.ResumeFrom(At(2));
        applier.OnLogRead(new LogRead(At(1), Entries(1, 1, 1), read.Token));

        sam.Machine.HearsNothing();
    }

    [Fact]
    public void A_digest_is_captured_right_after_its_entry()
    {
        var (sam, applier) = With(log: [1, 1, 1], commit: 3);
        applier.Schedule(new CaptureDigest(new AskDigest(sam.Server.Header, Round: 1, At(2))));

        applier.Dispatch();

        Assert.Equal(At(2), sam.Machine.Hears<ApplyEntries>().Entries.Last.Index);
        sam.Machine.Hears<CaptureDigest>();
        Assert.Equal([Id(3, 1)], sam.Machine.Hears<ApplyEntries>().Entries.Ids());
    }

    [Fact]
    public void The_machine_learns_that_its_entries_are_on_this_disk()
    {
        var (sam, applier) = With(log: [1, 1], commit: 2);

        applier.Dispatch();

        Assert.True(sam.Machine.Hears<ApplyEntries>().AreDurableHere);
    }

    [Fact]
    public void A_snapshot_makes_room_for_entries_after_those_that_the_machine_has_ignored()
    {
        var (sam, applier) = With(log: [], commit: 0);
        var payload = new byte[(256 * 1024) - RecordCodec.HeaderBytes];
        var entries = Enumerable.Range(1, 17)
            .Select(n => LogEntry.Create(Id(n, 1), EntryKind.Commands, payload));
        sam.Server.State.Log.Append(LogSlice.Of([.. entries]), durable: At(0));
        sam.Server.State.Commit(At(17));
        applier.Dispatch();
        Assert.Equal(At(16), applier.DispatchedIndex);

        applier.ResumeFrom(At(16));
        applier.Dispatch();

        Assert.Equal(At(17), applier.DispatchedIndex);
    }

    [Fact]
    public void Waiters_that_a_deposed_leader_takes_back_get_no_result_of_another_entry()
    {
        var awaited = new AwaitedEntries();
        awaited.Add(new Waiter(At(2), new RecordingActor(), Batch: 7), bytes: 10);

        Assert.Single(awaited.TakeAll());

        Assert.Equal(0, awaited.Bytes);
        Assert.Empty(awaited.TakeThrough(At(2)));
        Assert.Equal(0, awaited.Bytes);
    }

    [Fact]
    public void A_short_read_from_the_disk_is_followed_by_the_next()
    {
        var (sam, applier) = With(log: [1, 1, 1], commit: 3, settings => settings with { CacheBytesMax = 1 });
        applier.Dispatch();

        applier.OnLogRead(new LogRead(At(1), Entries(1, 1), sam.Log.Hears<ReadLog>().Token));

        Assert.Equal(At(2), sam.Log.Hears<ReadLog>().From);
    }

    private static (ServerFixture Sam, Applier Applier) With(
        int[] log, int commit, Func<RaftNodeSettings, RaftNodeSettings>? change = null)
    {
        var sam = new ServerFixture(log, commit, change);
        return (sam, new Applier(sam.Server, new WaitingReads(sam.Server)));
    }
}
