using RaftAkka.JournalTesting;
using RaftAkka.Persistence.Copying;
using RaftAkka.Persistence.Erasing;
using RaftAkka.Persistence.Events;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Projections;
using RaftAkka.Persistence.Queries;
using RaftAkka.Persistence.Wire;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Entries;
using static RaftAkka.JournalTesting.DirectJournal;

namespace RaftAkka.Persistence.Tests.Machine;

/// <summary>The servers' part of projections. The id "a" is in slice 300, and "e" in slice 736.</summary>
public sealed class ProjectionStateTests : IDisposable
{
    private static readonly byte[] P = Name("p");

    private readonly DirectJournal _journal = new();

    private ProjectionClient Client => new(() => _journal.Client);

    // The hashes of the first three are the test vectors of FNV-1a.
    [Theory]
    [InlineData("", 0x811c9dc5), InlineData("a", 0xe40c292c)]
    [InlineData("foobar", 0xbf9cf968), InlineData("e", 736)]
    public void The_slice_of_an_id_never_changes(string id, uint hash) =>
        Assert.Equal(hash % 1024, (uint)Slices.Of(Name(id)));

    [Fact]
    public async Task Only_the_last_claim_reads_and_stores()
    {
        Write("a", 1);
        Register(workers: 1);
        Claim(worker: 0, token: 1);
        var waiting = _journal.Client.PollAsync(new PollSlices(P, Worker: 0, Token: 1, After: 1), default);

        Claim(worker: 0, token: 2);
        var before = _journal.Dump();

        Assert.Null(await waiting);
        Assert.Null(await ReadAsync(0, token: 1, after: 0));
        Assert.IsType<NotOwner>(Store(0, token: 1, offset: 1, Emit("out")));
        Assert.IsType<UnknownOffset>(Store(0, token: 2, offset: 9, Emit("out")));
        Assert.Equal(before, _journal.Dump());
    }

    [Fact]
    public async Task A_worker_reads_the_events_of_its_tag_whether_they_lie_close_or_far_apart()
    {
        long[] tagged = [1, 2, 3, 7, 12, 13, 30, 32];
        _journal.Apply(WriteOf(
            "a", 0,
            [.. from at in Enumerable.Range(1, 33)
                select (at, 20, (string[])[tagged.Contains(at) ? "t" : "u"])]));
        Register(workers: 1);
        Claim(worker: 0, token: 1);

        var page =
            await _journal.Client.QueryAsync(new ReadSlices(P, Worker: 0, Token: 1, After: 0), default);

        Assert.Equal(
            tagged,
            page!.ReadItems().Select(item => EventFields.OfRecord(item.Bytes.Span, out _).SequenceNr));
    }

    [Fact]
    public async Task A_pause_waits_for_the_owners_that_have_events()
    {
        Write("e", 1);
        Register(workers: 2);
        Claim(worker: 0, token: 1);
        Claim(worker: 1, token: 2);

        var busy = await Assert.ThrowsAsync<TimeoutException>(() => Client.PauseAsync("p", TimeSpan.Zero));
        Assert.Contains("worker 1", busy.Message);
        Assert.IsType<NotOwner>(Store(1, token: 2, offset: 1));
        await Client.ResetAsync("p");
        await Assert.ThrowsAsync<TimeoutException>(() => Client.PauseAsync("p", TimeSpan.Zero));

        Assert.IsType<NotOwner>(Claim(worker: 1, token: 2));
        await Client.PauseAsync("p", TimeSpan.Zero);
    }

    [Fact]
    public async Task Fewer_workers_continue_each_slice_at_its_own_offset_after_a_restart()
    {
        Array.ForEach([("a", 1), ("e", 1), ("a", 2), ("e", 2)], next => Write(next.Item1, next.Item2));
        Register(workers: 2);
        Claim(worker: 1, token: 1);
        Assert.Equal([2, 4], await ReadAsync(1, token: 1, after: 0));
        Store(1, token: 1, offset: 4);

        _journal.Reopen();
        Register(workers: 1);

        Assert.Equal(new SlicesClaimed(0, FollowsLoss: false), Claim(worker: 0, token: 2));
        Store(0, token: 2, offset: 1);
        Assert.Equal([3], await ReadAsync(0, token: 2, after: 1));
        Assert.Equal(2, (await Client.GetStatusAsync("p")).Offset);
    }

    [Fact]
    public async Task An_offset_moves_with_the_events_that_a_recovery_puts_behind_its_gap()
    {
        Array.ForEach([1, 2, 3, 4], number => Write("a", number));
        Register(workers: 1);
        Claim(worker: 0, token: 1);
        Store(0, token: 1, offset: 3);
        const long Resumed = 1L << 51;

        var committed =
            new LeaderCommand(LeaderCommandKind.SkipRevisions, Resumed) { CommittedOffset = 1 }.Encode();
        _journal.Machine.Apply(new CommittedCommand { LossTime = Resumed, Body = committed });

        Assert.IsType<NotOwner>(Store(0, token: 1, offset: 4));
        Assert.Equal(new SlicesClaimed(Resumed + 2, FollowsLoss: true), Claim(worker: 0, token: 2));
        Assert.Equal([Resumed + 3], await ReadAsync(0, token: 2, after: Resumed + 2));
        await Assert.ThrowsAsync<ArgumentOutOfRangeException>(() => Client.ResetAsync("p", 3));
    }

    [Fact]
    public async Task An_imported_projection_continues_unless_it_is_beyond_the_end()
    {
        _journal.Apply(new ImportEvents(After: 0, LastOffset: 5));

        Assert.IsType<NotImporting>(_journal.Apply(Import(At(6))));
        _journal.Apply(Import(At(4)));
        _journal.Apply(new EndImport(5));

        Assert.Equal(new SlicesClaimed(4, FollowsLoss: false), Claim(worker: 0, token: 1));
        Assert.Equal("t", (await Client.GetStatusAsync("p")).Tag);

        static ProjectionRecord At(long offset) =>
            new(Name("t"), [default], [.. Enumerable.Repeat(offset, Slices.Count)]);
    }

    [Fact]
    public async Task Below_level_2_an_imported_stray_handler_is_dropped_as_older_servers_drop_it()
    {
        _journal.Apply(new ImportEvents(After: 0, LastOffset: 0));
        _journal.Apply(Import(new([], [new(1) { HasStrayHandler = true }], new long[Slices.Count])));
        _journal.Apply(new EndImport(0));

        _journal.Apply(new PauseProjection(P));

        Assert.False((await Client.ReadAsync(P, default))!.Record.Owners[0].HasStrayHandler);
    }

    [Theory, InlineData(false), InlineData(true)]
    public async Task Below_level_7_a_delete_or_an_erase_ahead_of_a_projection_is_counted(bool erases)
    {
        Array.ForEach([1, 2, 3], number => Write("a", number));
        _journal.Apply(WriteOf("a", 3, (4, 20, ["other"])));
        Register(workers: 1);
        Claim(worker: 0, token: 1);
        Store(0, token: 1, offset: 1);

        _journal.Apply(erases ? new EraseId(Name("a")) : new DeleteEvents(Name("a"), 4));

        var progress = (await Client.ReadAsync(P, default))!;
        Assert.Equal((2, progress.LastOffset), (progress.Record.Deleted, progress.Offset));
    }

    [Fact]
    public async Task A_poll_ends_when_its_worker_should_store_an_offset_without_events()
    {
        Register(workers: 2);
        Claim(worker: 1, token: 1);
        var waiting = _journal.Client.PollAsync(new PollSlices(P, Worker: 1, Token: 1, After: 0), default);

        _journal.Apply(WriteOf("e", 0, [.. Enumerable.Range(1, 1000).Select(at => (at, 20, (string[])[]))]));
        Array.ForEach([.. Enumerable.Range(1, SlicePage.PassedMax - 1)], number => Write("a", number));
        Assert.False(waiting.IsCompleted);
        Write("a", SlicePage.PassedMax);

        Assert.Equal(SlicePage.PassedMax, (await waiting)!.Passed);
    }

    [Fact]
    public async Task A_projection_closes_the_state_to_release_020_and_leaves_no_keys_when_it_is_removed()
    {
        Write("a", 1);
        Register(workers: 1);
        Claim(worker: 0, token: 1);
        var skip = new RecordSkip(Name("a"), 1, new SkipDetails(1, 1, "").Encode());
        Store(0, token: 1, offset: 1, new AddToTotal(Name("sum"), -1.5m), skip);
        Assert.Equal(3, _journal.KindsOfKeys().Count(kind => kind == 'P'));
        Assert.Matches("^# 23 . 02", _journal.Dump()[0]);

        await _journal.Client.ExecuteAsync(new RemoveProjection(P), default);

        Assert.DoesNotContain('P', _journal.KindsOfKeys());
        Assert.Empty(await Client.ListAsync());
    }

    [Fact]
    public void Invalid_commands_are_refused_before_the_log_and_need_a_rule_without_keys()
    {
        JournalCommand[] invalid =
        [
            new RegisterProjection(P, default, Workers: 0),
            new RegisterProjection(P, default, Workers: 1025),
            new PauseProjection(new byte[65]),
            new RegisterProjection(new byte[] { 0xFF }, default, Workers: 1),
            Import(new(new byte[2000], [default], new long[Slices.Count])),
            Import(new([], [default], new long[Slices.Count]) { Skipped = long.MaxValue }),
            With(new AddToTotal(new byte[] { 0xFF }, 1)),
            With(new EmitEvent(Name("out"), new byte[] { 1 })),
            With(new RecordFailure(new byte[2000])),
            With(new AddToTotal(default, decimal.MaxValue)),
        ];
        var valid = With(Emit("p")).Encode();

        Assert.All(invalid, command => Assert.NotNull(_journal.Machine.Validate(command.Encode())));
        Assert.NotNull(_journal.Machine.Validate(valid.AsSpan(..^2)));
        Assert.Equal(1, _journal.Machine.FeatureLevelOf(valid));
        Assert.False(new JournalPolicy().IsWithin(valid, "p"u8));

        static StoreOffset With(ProjectionEffect effect) => new(P, Worker: 0, Token: 1, Offset: 0, [effect]);
    }

    public void Dispose() => _journal.Dispose();

    private static ImportProjections Import(ProjectionRecord record)
    {
        using Packer value = new(), pairs = new();
        pairs.Bytes("Ppp"u8).Bytes(record.WriteTo(value).Written);
        return new ImportProjections(new PairPage(pairs.ToArray()));
    }

    private static EmitEvent Emit(string id) => new(Name(id), new byte[] { 1, 0, 0 });

    private void Write(string id, int number) => _journal.Apply(WriteOf(id, number - 1, (number, 20, ["t"])));

    private void Register(int workers) => _journal.Apply(new RegisterProjection(P, Name("t"), workers));

    private JournalReply Claim(int worker, long token) =>
        _journal.Apply(new ClaimSlices(P, worker, token, Name("t")));

    private JournalReply Store(int worker, long token, long offset, params ProjectionEffect[] effects) =>
        _journal.Apply(new StoreOffset(P, worker, token, offset, effects));

    private async Task<List<long>?> ReadAsync(int worker, long token, long after) =>
        await _journal.Client.QueryAsync(new ReadSlices(P, worker, token, after), default) is { } page
            ? [.. page.ReadItems().Select(item => item.Position)]
            : null;
}
