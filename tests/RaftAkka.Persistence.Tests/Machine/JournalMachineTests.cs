using RaftAkka.JournalTesting;
using RaftAkka.Persistence.Copying;
using RaftAkka.Persistence.Events;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Queries;
using RaftAkka.Persistence.Snapshots;
using RaftAkka.Persistence.Wire;
using RaftAkka.Protocol;
using RaftAkka.Testing;
using static RaftAkka.JournalTesting.DirectJournal;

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
        _journal.Apply(new StoreSnapshot(Name("id"), SequenceNr: 5, Ticks: 9, new byte[] { 7 }));

        Assert.Equal("4A010100026964040000000005020174020000", Convert.ToHexString(write.Encode()));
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
            Enum.GetValues<FrameKind>().SelectMany(kind => new[] { 0, 1, long.MaxValue }.SelectMany(number =>
                Enum.GetValues<Source>().Select(source => new RequestFrame(kind, source, Name("id"))
                {
                    N1 = number,
                    N2 = long.MaxValue,
                    N5 = number,
                }.Encode())))
            .Append((WriteOf("other", 0, (1, 2, [])) with { CommandId = Name("c") }).Encode())
            .Append(new ReadIdStatus(Name("id"), new byte[] { 1, 65 }).Encode())
            .Append(new ImportEvents(0, 0) { CommandIds = new byte[] { 2, 1, 65, 3, 1, 66 } }.Encode())
            .Append(WriteOf("id", 1, (2, 2, ["t", "t"]), (long.MaxValue, 0, [])).Encode());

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
            "the request has format 9, and this server knows 8: upgrade the servers",
        ],
        new[] { _journal.Machine.Validate([1, 1, 0])!, _journal.Machine.Validate([(byte)'J', 9, 1])! });

    [Fact]
    public async Task A_large_delete_takes_steps_and_spares_the_events_that_come_meanwhile()
    {
        _journal.Apply(
            WriteOf("id", 0, [.. Enumerable.Range(1, 2500).Select(at => ((long)at, 0, new[] { "t" }))]));

        var step = _journal.Apply(new DeleteEvents(Name("id"), long.MaxValue));
        _journal.Apply(WriteOf("id", 2500, (2501, 0, ["t"])));
        var last = _journal.Apply(new DeleteEvents(Name("id"), 2500));

        Assert.Equal(new DeleteContinues(2500), step);
        Assert.IsType<Done>(last);
        var tagged =
            new Feed(_journal.Client, Source.Tag, Name("t"), false).ReadAsync(0, long.MaxValue, default);
        Assert.Equal(2501, Assert.Single(await ListAsync(tagged)).Position);
    }

    [Fact]
    public void The_chunks_of_an_abandoned_snapshot_go_with_the_first_command_after_ten_minutes()
    {
        var upload = ((ChunkStaged)_journal.Apply(new StageChunk(Name("id"), 0, 0, Chunk))).Upload;
        var save = Save("id", 1, upload);
        _journal.Reopen();

        _journal.Now += TimeSpan.FromMinutes(9);
        _journal.Apply(new DeleteEvents(Name("other"), 0));
        Assert.Equal("#CU", _journal.KindsOfKeys());

        _journal.Now += TimeSpan.FromMinutes(1);
        Assert.IsType<UploadGone>(_journal.Apply(save));
        Assert.Equal("#", _journal.KindsOfKeys());
    }

    [Fact]
    public async Task Another_id_can_neither_finish_nor_read_an_upload()
    {
        var upload = ((ChunkStaged)_journal.Apply(new StageChunk(Name("id"), 0, 0, Chunk))).Upload;

        Assert.IsType<UploadGone>(_journal.Apply(Save("other", 1, upload)));
        Assert.IsType<Done>(_journal.Apply(Save("id", 1, upload)));
        _journal.Apply(Save("other", 0, 0));
        Assert.Equal((Chunk.Length, 0), (await ReadAsync("id"), await ReadAsync("other")));

        async Task<int> ReadAsync(string id) =>
            (await _journal.Client.QueryAsync(new ReadChunk(Name(id), 0, upload, 0), default)).Length;
    }

    public void Dispose() => _journal.Dispose();

    private static StoreSnapshot Save(string id, long chunks, long upload) =>
        new(Name(id), 0, 0, default) { Chunks = chunks, Upload = upload };
}
