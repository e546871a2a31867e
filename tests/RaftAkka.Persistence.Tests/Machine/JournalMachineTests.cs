using RaftAkka.Persistence.Queries;
using RaftAkka.Persistence.Wire;
using RaftAkka.Protocol;
using RaftAkka.Testing;
using static RaftAkka.Persistence.Tests.Machine.DirectJournal;

namespace RaftAkka.Persistence.Tests.Machine;

public sealed class JournalMachineTests : IDisposable
{
    private static readonly byte[] Chunk = new byte[JournalLimits.ChunkBytesMax];

    private readonly DirectJournal _journal = new();

    [Fact]
    public void The_bytes_of_a_command_and_of_the_state_are_those_of_format_1()
    {
        var write = WriteOf("id", 4, (5, 2, ["t"]));
        _journal.Apply(write);
        _journal.Apply(
            new JournalCall(CallKind.SaveSnapshot, "id"u8) { To = 5, Latest = 9, Data = [7] }.Encode());

        Assert.Equal("4A010100026964040000000005020174020000", Convert.ToHexString(write));
        Assert.Equal(
            [
                "# 23 4 01010100",
                "E 4500000000000000010000000000000005 3 010174",
                "I 496964 3 010000",
                "N 4E0000000000000001 2 6964",
                "O 4F0000000000000001 10 02696405020174020000",
                "S 5300000000000000010000000000000005 5 0509000007",
                "T 540001740000000000000001 0 ",
            ],
            _journal.Dump());
    }

    [Fact]
    public async Task Damaged_requests_are_refused_or_valid_and_never_stop_the_machine()
    {
        _journal.Apply(WriteOf("id", 0, (1, 2, ["t"])));
        var requests =
            Enum.GetValues<CallKind>().SelectMany(kind => new[] { 0, 1, long.MaxValue }.SelectMany(number =>
                Enum.GetValues<Source>().Select(source => new JournalCall(kind, "id"u8)
                {
                    Source = source,
                    From = number,
                    To = long.MaxValue,
                    Upload = number,
                }.Encode())))
            .Append(WriteOf("id", 1, (2, 2, ["t", "t"]), (long.MaxValue, 0, [])));

        foreach (var bytes in requests.SelectMany(valid =>
            Corrupted.CutShort(valid).Concat(Corrupted.InOneByte(valid, 0x01, 0x80)).Prepend(valid)))
        {
            if (_journal.Machine.Validate(bytes) is null) _journal.Apply(bytes);
            else Assert.Throws<UnknownCommandException>(
                () => _journal.Machine.Apply(new(default, default, default, bytes)));
            var failure =
                await Record.ExceptionAsync(() => _journal.QueryAsync(bytes, ReadConsistency.Stale));
            Assert.True(failure is null or InvalidDataException, $"{Convert.ToHexString(bytes)}: {failure}");
        }
    }

    [Fact]
    public void A_command_of_another_machine_or_a_later_format_is_named() => Assert.Equal(
        [
            "this cluster stores a journal of Akka.Persistence, and the request is not for a journal",
            "the request has format 3, and this server knows 2: upgrade the servers",
        ],
        new[] { _journal.Machine.Validate([1, 1, 0])!, _journal.Machine.Validate([(byte)'J', 3, 1])! });

    [Fact]
    public async Task A_large_delete_takes_steps_and_spares_the_events_that_come_meanwhile()
    {
        _journal.Apply(
            WriteOf("id", 0, [.. Enumerable.Range(1, 2500).Select(at => ((long)at, 0, new[] { "t" }))]));

        var step =
            _journal.Apply(new JournalCall(CallKind.DeleteEvents, "id"u8) { To = long.MaxValue }.Encode());
        _journal.Apply(WriteOf("id", 2500, (2501, 0, ["t"])));
        var last =
            _journal.Apply(new JournalCall(CallKind.DeleteEvents, "id"u8) { To = step.Value }.Encode());

        Assert.Equal((new Result(Status.More, 2500), default(Result)), (step, last));
        var tagged =
            new Feed(_journal.Client, Source.Tag, Name("t"), false).ReadAsync(0, long.MaxValue, default);
        Assert.Equal(2501, Assert.Single(await ListAsync(tagged)).Position);
    }

    [Fact]
    public void The_chunks_of_an_abandoned_snapshot_go_with_the_first_command_after_ten_minutes()
    {
        var upload = _journal.Apply(new JournalCall(CallKind.Stage, "id"u8) { Data = Chunk }.Encode()).Value;
        var save = new JournalCall(CallKind.SaveSnapshot, "id"u8) { From = 1, Upload = upload }.Encode();
        _journal.Reopen();

        _journal.Now += TimeSpan.FromMinutes(9);
        _journal.Apply(new JournalCall(CallKind.DeleteEvents, "other"u8).Encode());
        Assert.Equal("#CU", _journal.KindsOfKeys());

        _journal.Now += TimeSpan.FromMinutes(1);
        Assert.Equal(Status.Gone, _journal.Apply(save).Status);
        Assert.Equal("#", _journal.KindsOfKeys());
    }

    [Fact]
    public async Task Another_id_can_neither_finish_nor_read_an_upload()
    {
        var upload = _journal.Apply(new JournalCall(CallKind.Stage, "id"u8) { Data = Chunk }.Encode()).Value;

        Assert.Equal(Status.Gone, _journal.Apply(Save("other", 1, upload)).Status);
        Assert.Equal(Status.Done, _journal.Apply(Save("id", 1, upload)).Status);
        _journal.Apply(Save("other", 0, 0));
        Assert.Equal((Chunk.Length, 0), (await ReadAsync("id"), await ReadAsync("other")));

        static byte[] Save(string id, long chunks, long upload) =>
            new JournalCall(CallKind.SaveSnapshot, Name(id)) { From = chunks, Upload = upload }.Encode();

        async Task<int> ReadAsync(string id) => (await _journal.Client.QueryAsync(
            new JournalCall(CallKind.ReadChunk, Name(id)) { Upload = upload }.Encode(), default)).Length;
    }

    public void Dispose() => _journal.Dispose();
}
