using RaftAkka.Persistence.Queries;
using RaftAkka.Persistence.Wire;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Entries;
using static RaftAkka.Persistence.Tests.Machine.DirectJournal;

namespace RaftAkka.Persistence.Tests.Machine;

/// <summary>The servers' part of projections. The id "a" is in slice 300, and "e" in slice 736.</summary>
public sealed class ProjectionStateTests : IDisposable
{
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
        var waiting = _journal.LongPollAsync(Call(CallKind.PollSlices, 0, 1, offset: 1));

        Claim(worker: 0, token: 2);
        var before = _journal.Dump();

        Assert.True((await waiting).IsEmpty);
        Assert.Null(await ReadAsync(0, token: 1, after: 0));
        Assert.Equal(Status.Gone, Store(0, token: 1, offset: 1, Emit("out")).Status);
        Assert.Equal(Status.Conflict, Store(0, token: 2, offset: 9, Emit("out")).Status);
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

        var page = await _journal.Client.QueryAsync(Call(CallKind.ReadSlices, 0, 1, offset: 0), default);

        Assert.Equal(
            tagged,
            Page.Decode(page).ReadItems()
                .Select(item => EventFields.OfRecord(item.Bytes.Span, out _).SequenceNr));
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
        Assert.Equal(Status.Gone, Store(1, token: 2, offset: 1).Status);
        await Client.ResetAsync("p");
        await Assert.ThrowsAsync<TimeoutException>(() => Client.PauseAsync("p", TimeSpan.Zero));

        Assert.Equal(Status.Gone, Claim(worker: 1, token: 2).Status);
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

        Assert.Equal(0, Claim(worker: 0, token: 2).Value);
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

        Assert.Equal(Status.Gone, Store(0, token: 1, offset: 4).Status);
        Assert.Equal(new Result(Status.Done, Resumed + 2, Count: 1), Claim(worker: 0, token: 2));
        Assert.Equal([Resumed + 3], await ReadAsync(0, token: 2, after: Resumed + 2));
        await Assert.ThrowsAsync<ArgumentOutOfRangeException>(() => Client.ResetAsync("p", 3));
    }

    [Fact]
    public async Task An_imported_projection_continues_unless_it_is_beyond_the_end()
    {
        _journal.Apply(new JournalCall(CallKind.Import, []) { Source = Source.All, To = 5 }.Encode());

        Assert.Equal(Status.Conflict, _journal.Apply(Import(At(6))).Status);
        _journal.Apply(Import(At(4)));
        _journal.Apply(new JournalCall(CallKind.EndImport, []) { Source = Source.All, From = 5 }.Encode());

        Assert.Equal(new Result(Status.Done, 4), Claim(worker: 0, token: 1));
        Assert.Equal("t", (await Client.GetStatusAsync("p")).Tag);

        static ProjectionRecord At(long offset) =>
            new(Name("t"), [default], [.. Enumerable.Repeat(offset, Slices.Count)]);
    }

    [Theory, InlineData(false), InlineData(true)]
    public async Task A_delete_or_an_erase_ahead_of_a_projection_is_counted(bool erases)
    {
        Array.ForEach([1, 2, 3], number => Write("a", number));
        _journal.Apply(WriteOf("a", 3, (4, 20, ["other"])));
        Register(workers: 1);
        Claim(worker: 0, token: 1);
        Store(0, token: 1, offset: 1);

        _journal.Apply(new JournalCall(erases ? CallKind.Erase : CallKind.DeleteEvents, "a"u8) { To = 4 }
            .Encode());

        var status = await Client.GetStatusAsync("p");
        Assert.Equal((2, status.LastOffset), (status.Deleted, status.Offset));
    }

    [Fact]
    public async Task A_poll_ends_when_its_worker_should_store_an_offset_without_events()
    {
        Register(workers: 2);
        Claim(worker: 1, token: 1);
        var waiting = _journal.LongPollAsync(Call(CallKind.PollSlices, 1, 1, offset: 0));

        _journal.Apply(WriteOf("e", 0, [.. Enumerable.Range(1, 1000).Select(at => (at, 20, (string[])[]))]));
        Array.ForEach([.. Enumerable.Range(1, Page.PassedMax - 1)], number => Write("a", number));
        Assert.False(waiting.IsCompleted);
        Write("a", Page.PassedMax);

        Assert.Equal(Page.PassedMax, Page.Decode(await waiting).DeletedTo);
    }

    [Fact]
    public async Task A_projection_closes_the_state_to_release_020_and_leaves_no_keys_when_it_is_removed()
    {
        Write("a", 1);
        Register(workers: 1);
        Claim(worker: 0, token: 1);
        using var amount = new Packer();
        Store(0, token: 1, offset: 1, [
            .. Effect(new(EffectType.Add, "sum"u8, ProjectionEffect.WriteAmount(amount, -1.5m))),
            .. Effect(new(EffectType.Skip, "a"u8, [1, 1, 0], 1))]);
        Assert.Equal(3, _journal.KindsOfKeys().Count(kind => kind == 'P'));
        Assert.Matches("^# 23 . 02", _journal.Dump()[0]);

        await Client.RemoveAsync("p");

        Assert.DoesNotContain('P', _journal.KindsOfKeys());
        Assert.Empty(await Client.ListAsync());
    }

    [Fact]
    public void Invalid_commands_are_refused_before_the_log_and_need_a_rule_without_keys()
    {
        using var amount = new Packer();
        var huge = ProjectionEffect.WriteAmount(amount, decimal.MaxValue);
        byte[][] invalid =
        [
            Call(CallKind.RegisterProjection, 0, 0, offset: 0),
            Call(CallKind.RegisterProjection, 0, 0, offset: 1025),
            new JournalCall(CallKind.PauseProjection, new byte[65]) { Source = Source.All }.Encode(),
            new JournalCall(CallKind.RegisterProjection, [0xFF]) { Source = Source.All, To = 1 }.Encode(),
            Import(new(new byte[2000], [default], new long[Slices.Count])),
            Import(new([], [default], new long[Slices.Count]) { Skipped = long.MaxValue }),
            Call(CallKind.StoreOffset, 0, 1, 0, Effect(new(EffectType.Add, [0xFF], [1, 0, 0, 0, 0]))),
            Call(CallKind.StoreOffset, 0, 1, 0, Emit("out")[..^2]),
            Call(CallKind.StoreOffset, 0, 1, 0, Effect(new(EffectType.Emit, "out"u8, [1]))),
            Call(CallKind.StoreOffset, 0, 1, 0, Effect(new(EffectType.Fail, [], new byte[2000]))),
            Call(CallKind.StoreOffset, 0, 1, 0, Effect(new(EffectType.Add, [], huge))),
        ];
        var valid = Call(CallKind.StoreOffset, 0, 1, 0, Emit("p"));

        Assert.All(invalid, command => Assert.NotNull(_journal.Machine.Validate(command)));
        Assert.Equal(1, _journal.Machine.FeatureLevelOf(valid));
        Assert.False(new JournalPolicy().IsWithin(valid, "p"u8));
    }

    public void Dispose() => _journal.Dispose();

    private static byte[] Call(CallKind kind, int worker, long token, long offset, byte[]? data = null) =>
        new JournalCall(kind, "p"u8)
        {
            Source = Source.All,
            Earliest = worker,
            Upload = token,
            To = offset,
            Data = data,
        }.Encode();

    private static byte[] Import(ProjectionRecord record)
    {
        using Packer value = new(), pairs = new();
        pairs.Bytes("Ppp"u8).Bytes(record.WriteTo(value).Written);
        return new JournalCall(CallKind.ImportProjections, []) { Source = Source.All, Data = pairs.Written }
            .Encode();
    }

    private static byte[] Emit(string id) => Effect(new(EffectType.Emit, Name(id), [1, 0, 0]));

    private static byte[] Effect(ProjectionEffect effect)
    {
        using var fields = new Packer();
        effect.WriteTo(fields);
        return fields.ToArray();
    }

    private void Write(string id, int number) => _journal.Apply(WriteOf(id, number - 1, (number, 20, ["t"])));

    private void Register(int workers) =>
        _journal.Apply(Call(CallKind.RegisterProjection, 0, 0, workers, Name("t")));

    private Result Claim(int worker, long token) =>
        _journal.Apply(Call(CallKind.ClaimSlices, worker, token, 0, Name("t")));

    private Result Store(int worker, long token, long offset, byte[]? effects = null) =>
        _journal.Apply(Call(CallKind.StoreOffset, worker, token, offset, effects));

    private async Task<List<long>?> ReadAsync(int worker, long token, long after) =>
        await _journal.Client.QueryAsync(Call(CallKind.ReadSlices, worker, token, after), default)
            is { IsEmpty: false } page
            ? [.. Page.Decode(page).ReadItems().Select(item => item.Position)]
            : null;
}
