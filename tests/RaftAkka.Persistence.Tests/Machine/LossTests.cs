using Akka.Persistence;
using RaftAkka.JournalTesting;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Erasing;
using RaftAkka.Persistence.Events;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Projections;
using RaftAkka.Persistence.Queries;
using RaftAkka.Persistence.Snapshots;
using static RaftAkka.JournalTesting.DirectJournal;
using Reader = System.Collections.Generic.IAsyncEnumerator<(long Position, System.ReadOnlyMemory<byte>)>;

namespace RaftAkka.Persistence.Tests.Machine;

/// <summary>What readers and writers get after a restore or a recovery.</summary>
public sealed class LossTests : IDisposable
{
    private const long Today = 1_800_000_000_000_000;
    private const long Minute = 60_000_000;

    private readonly RecoverableJournal _journal = new();

    [Theory]
    [InlineData(Today, Minute)]
    [InlineData(Today, -Minute)]
    [InlineData(3, 1000)]
    [InlineData(1L << 59, Minute)]
    public async Task No_offset_repeats_whatever_the_clock_says_and_whichever_backup_returns(
        long clock, long step)
    {
        var (random, offsets) = (new Random(1), new HashSet<long>());
        var backups = new[] { _journal.Backup() }.ToList();
        for (var round = 0; round < 60; round++)
        {
            for (var write = 0; write < 3; write++)
            {
                Writes($"id{round}.{write}", after: 0, count: 2);
                var last = await LastOffsetAsync();
                Assert.True(offsets.Add(last - 1) && offsets.Add(last) && last < Gaps.Limit, $"{last}");
                backups.Add(_journal.Backup());
            }

            _journal.Restore(backups[random.Next(backups.Count)], clock += step);
        }
    }

    [Fact]
    public async Task A_thousand_losses_beyond_the_highest_clock_stay_below_the_limit()
    {
        _journal.Restore([], Gaps.OffsetMax);
        var notice = _journal.Backup()[0];

        _journal.Restore([.. Enumerable.Repeat(notice, 1000)], Today);

        Assert.InRange(await LastOffsetAsync(), Gaps.OffsetMax + (1000L << 32), Gaps.Limit - (1L << 47));
    }

    [Theory]
    [InlineData(3, true)]
    [InlineData(4, false)]
    [InlineData(Today - 1, true)]
    [InlineData(Today + 3, true)]
    public async Task A_stored_offset_in_a_gap_or_beyond_the_end_fails(long offset, bool isLive)
    {
        LosesAfter(2);
        Writes("a", after: 2, count: 2);
        _journal.Server.Reopen();

        var lost = await FailsAsync(Open(Source.Tag, "t", offset, isLive));

        Assert.Equal(2, lost.LastOffset);
        Assert.Contains("continue after offset 2", lost.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_offset_that_survived_gets_every_new_event_and_a_step_back_crosses_the_gap()
    {
        LosesAfter(2);
        Writes("a", after: 2, count: 2);
        var feed = new Feed(_journal.Client, Source.All, [], isLive: false);

        Assert.Equal([2, Today + 1, Today + 2], await TakeAsync(Open(Source.All, "", 1), 3));
        Assert.Equal((Today, Today + 2), await feed.RewindAsync(2, default));
        Assert.Equal((1, Today + 2), await feed.RewindAsync(3, default));
        await Assert.ThrowsAsync<InvalidOperationException>(
            () => Open(Source.All, "", long.MaxValue - 1, isLive: false).MoveNextAsync().AsTask());
    }

    [Fact]
    public async Task Without_a_loss_only_a_query_of_an_id_may_start_beyond_the_end()
    {
        Writes("a", after: 0, count: 1);
        await Assert.ThrowsAsync<InvalidOperationException>(() => TakeAsync(Open(Source.All, "", 2), 1));
        var ofId = TakeAsync(Open(Source.Id, "a", 2), 1);

        Writes("a", after: 1, count: 2);

        Assert.Equal(3, (await ofId)[0]);
    }

    [Fact]
    public async Task A_stored_sequence_number_beyond_the_end_of_its_id_fails()
    {
        LosesAfter(2);

        Assert.Equal(2, (await FailsAsync(Open(Source.Id, "a", 4))).LastOffset);
    }

    [Theory]
    [InlineData((int)Source.Tag, "t", 4)]
    [InlineData((int)Source.All, "", 4)]
    [InlineData((int)Source.Id, "b", 2)]
    [InlineData((int)Source.Ids, "", 2)]
    public async Task A_live_query_that_has_delivered_lost_items_fails(int source, string name, int count)
    {
        Writes("a", after: 0, count: 2);
        var backup = _journal.Backup();
        Writes("b", after: 0, count: 2);
        var reader = Open((Source)source, name, 0);
        await TakeAsync(reader, count);

        // The same numbers are there again before the query asks.
        _journal.Restore(backup, Today);
        Writes("b", after: 0, count: 5);
        Writes("c", after: 0, count: 5);

        Assert.Equal(2, (await FailsAsync(reader)).LastOffset);
    }

    [Theory]
    [InlineData((int)Source.Tag, "t")]
    [InlineData((int)Source.Id, "a")]
    public async Task A_live_query_that_has_only_passed_over_lost_events_continues(int source, string name)
    {
        Writes("a", after: 0, count: 2);
        var backup = _journal.Backup();
        _journal.Apply(WriteOf("b", 0, (1, 1, ["other"])));
        var reader = Open((Source)source, name, 0);
        await TakeAsync(reader, 2);
        var next = TakeAsync(reader, 2);

        _journal.Restore(backup, Today);
        Writes("a", after: 2, count: 2);

        Assert.Equal([Today + 1, Today + 2], await next);
    }

    [Theory]
    [InlineData((int)Source.Tag, "t")]
    [InlineData((int)Source.Id, "a")]
    public async Task A_current_query_fails_if_its_later_pages_are_lost(int source, string name)
    {
        Writes("a", after: 0, count: 2, bytes: Page.BytesMax);
        var backup = _journal.Backup();
        Writes("a", after: 2, count: 1);
        var reader = Open((Source)source, name, 0, isLive: false);
        await TakeAsync(reader, 1);

        _journal.Restore(backup, Today);
        Writes("a", after: 2, count: 1);

        await FailsAsync(reader);
    }

    [Fact]
    public async Task A_recovery_fails_if_its_later_pages_are_lost()
    {
        Writes("a", after: 0, count: 2, bytes: Page.BytesMax);
        var backup = _journal.Backup();
        Writes("a", after: 2, count: 1);
        var (actor, recovery) = (new Recovering(), Task.CompletedTask);

        ActorHistory.Receive(
            new ReplayMessages(1, 3, 3, "a", actor), actor, () => (recovery = RecoverAsync()) is not null);

        await Assert.ThrowsAsync<EventsLostException>(() => recovery);

        async Task RecoverAsync()
        {
            var first = await _journal.Client.ReadAsync(Source.Id, Name("a"), 0, 3, default);
            _journal.Restore(backup, Today);
            Writes("a", after: 2, count: 1);
            await _journal.Client.ReadAsync(Source.Id, Name("a"), first.Reached, 3, default);
        }
    }

    [Theory, InlineData(false), InlineData(true)]
    public async Task An_actor_that_began_after_the_backup_continues_unless_its_id_was_another(bool isErased)
    {
        Writes("a", after: 0, count: 1);
        var backup = _journal.Backup();
        if (isErased) _journal.Apply(new EraseId(Name("a")));
        Writes(isErased ? "a" : "b", after: 0, count: 1);
        var (actor, write) = (new Recovering(), (Task)Task.CompletedTask);

        ActorHistory.Receive(
            new ReplayMessages(1, 1, 1, "a", actor), actor, () =>
                (write = RecoverAndWriteAsync()) is not null);

        if (isErased) await Assert.ThrowsAsync<WriterConflictException>(() => write);
        else await write;

        async Task RecoverAndWriteAsync()
        {
            await _journal.Client.ReadAsync(Source.Id, Name("a"), 0, long.MaxValue, default);
            _journal.Restore(backup, Today);
            Assert.IsType<Done>(await _journal.Client.ExecuteAsync(WriteOf("a", 1, (2, 1, [])), default));
        }
    }

    [Fact]
    public async Task A_worker_adopts_the_rules_again_that_a_restore_has_taken_back()
    {
        _journal.Apply(new RegisterProjection(Name("p"), default, Workers: 1));
        var backup = _journal.Backup();
        await _journal.Client.AdoptRulesAsync(default);
        _journal.Restore(backup, Today);

        await _journal.Client.ExecuteAsync(new ClaimSlices(Name("p"), 0, 1, default), default);
        await _journal.Client.ExecuteAsync(
            new StoreOffset(Name("p"), 0, 1, 0, [new EmitEvent(Name("a"), new byte[] { 1, 0, 0 })]), default);

        Assert.Equal(2, ((Protocol.IJournalEnd)_journal.Server.Machine).FeatureLevelOfState);
    }

    [Fact]
    public void A_writer_from_before_two_losses_learns_what_survived_the_first()
    {
        LosesAfter(2);
        Writes("a", after: 2, count: 3);
        _journal.Apply(new DeleteEvents(Name("a"), 5));
        _journal.Restore(_journal.Backup(), Today + Minute);
        _journal.Server.Reopen();
        Writes("a", after: 5, count: 1);
        Writes("new", after: 0, count: 1);

        Assert.Equal(2, Assert.IsType<HistoryLost>(Deletes("a", knownOffset: 4)).Survived);
        Assert.Equal(5, Assert.IsType<HistoryLost>(Deletes("a", knownOffset: Today)).Survived);
        Assert.Equal(0, Assert.IsType<HistoryLost>(Deletes("new", knownOffset: 4)).Survived);
        Assert.IsType<Done>(Deletes("a", knownOffset: Today + Minute));
    }

    [Fact]
    public void A_writer_of_the_last_release_cannot_write_behind_lost_events_unless_a_snapshot_has_them()
    {
        LosesAfter(2);

        Assert.Equal(new WriterConflict(2), _journal.Apply(WriteOf("a", 4, (5, 1, []))));
        Assert.Equal(new WriterConflict(0), _journal.Apply(WriteOf("gone", 4, (5, 1, []))));

        _journal.Apply(new StoreSnapshot(Name("a"), 3, 0, default));
        Writes("a", after: 3, count: 1);
    }

    [Fact]
    public void Without_a_gap_the_known_offset_changes_nothing()
    {
        using var plain = new DirectJournal();
        var write = WriteOf("a", 0, (1, 1, []));

        Assert.Equal(plain.Apply(write), _journal.Apply(write with { KnownOffset = 7 }));

        Assert.Equal(plain.Dump(), _journal.Server.Dump());
        Assert.Equal("# 23 4 01010100", plain.Dump()[0]);
    }

    public void Dispose() => _journal.Dispose();

    private static async Task<List<long>> TakeAsync(Reader reader, int count)
    {
        var positions = new List<long>();
        while (positions.Count < count && await reader.MoveNextAsync().AsTask().WaitAsync(Patience.Limit))
            positions.Add(reader.Current.Position);
        Assert.Equal(count, positions.Count);
        return positions;
    }

    private static Task<EventsLostException> FailsAsync(Reader reader) =>
        Assert.ThrowsAsync<EventsLostException>(() => TakeAsync(reader, 1));

    private Reader Open(Source source, string name, long after, bool isLive = true) =>
        new Feed(_journal.Client, source, Name(name), isLive).ReadAsync(after, long.MaxValue, default)
            .GetAsyncEnumerator();

    private async Task<long> LastOffsetAsync() => (await _journal.Client.GapsAsync(default)).LastOffset;

    private void Writes(string id, int after, int count, int bytes = 1)
    {
        string[] tags = ["t"];
        var events = Enumerable.Range(after + 1, count).Select(at => ((long)at, bytes, tags));
        Assert.IsType<Done>(_journal.Apply(WriteOf(id, after, [.. events])));
    }

    private JournalReply Deletes(string id, long knownOffset) =>
        _journal.Apply(new DeleteEvents(Name(id), 1) { KnownOffset = knownOffset });

    private void LosesAfter(int kept)
    {
        Writes("a", after: 0, count: kept);
        var backup = _journal.Backup();
        Writes("a", after: kept, count: 2);
        _journal.Restore(backup, Today);
    }

    private sealed class Recovering : Akka.Actor.MinimalActorRef
    {
        public override Akka.Actor.ActorPath Path => Akka.Actor.Nobody.Instance.Path;

        public override Akka.Actor.IActorRefProvider Provider => throw new NotSupportedException();
    }
}
