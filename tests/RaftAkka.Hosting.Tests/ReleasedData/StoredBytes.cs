using System.Buffers.Binary;
using System.Text.Json;
using RaftAkka.KeyValue;
using RaftAkka.Log;
using RaftAkka.Operations;
using RaftAkka.Persistence.Catalog;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Snapshots;
using RaftAkka.Persistence.Storage;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Entries;
using RaftAkka.Protocol.Sessions;
using RaftAkka.Snapshots;
using RaftAkka.Typed;
using RaftAkka.Typed.Json;

namespace RaftAkka.Hosting.Tests.ReleasedData;

/// <summary>Tells which versions of each format a fixture has, by the numbers in its files.</summary>
internal sealed class StoredBytes
{
    // Segments, snapshots, keys on disk and pieces of a log begin with 8 letters and their version.
    private const int MagicBytes = 8;
    private const int RecordVersionOffset = 25;
    private const int TypedSerializerId = 4713;

    private readonly Fixture _fixture;
    private readonly IStateMachine _machine;
    private readonly List<LogEntry> _log = [];
    private readonly byte[] _sessions;
    private readonly byte[] _state;

    public StoredBytes(Fixture fixture)
    {
        (_fixture, _machine) = (fixture, fixture.Scenario.Machine());
        using var place = ReadOnlyDisk.Unlocked(fixture.Root);
        using var backup = Backup.Open(place, Path.GetFileName(fixture.Backup)).Read();
        Labels = backup.Head.Label.Kind == StateKind.Unknown ? [] : [1];
        _sessions = BytesOf(backup.Open(SnapshotSection.Sessions));
        _state = BytesOf(backup.Open(SnapshotSection.Machine));

        var directory = Path.Combine(fixture.Root, fixture.Servers[0]);
        Segments = VersionsOfFiles("*.seg");   // Opening the log may add a segment of this build.
        var identity = DataDirectory.Inspect(directory).Identity!;
        using var disk = FileDisk.At(directory);
        using var log = SegmentedLog.Open(disk, identity, new LogSettings());
        log.Read(log.Contents.Base.Index.Next, log.Contents.Last.Index, int.MaxValue, _log);
    }

    public IEnumerable<int> Segments { get; }

    // A label has no version, so it counts as the first. So do a strict mark and a kind's marker.
    public IEnumerable<int> Labels { get; }

    public IEnumerable<int> KindMarkers => Files("kind-*").Select(_ => 1);

    public IEnumerable<int> Records => _log.Select(entry => (int)entry.Record.Span[RecordVersionOffset]);

    public IEnumerable<int> Configurations => VersionsOfEntries(EntryKind.Configuration);

    public IEnumerable<int> Batches => VersionsOfEntries(EntryKind.Commands);

    public IEnumerable<int> SessionOpenings => VersionsOfEntries(EntryKind.OpenSession);

    public IEnumerable<int> SessionClosings => VersionsOfEntries(EntryKind.CloseSession);

    public IEnumerable<int> Ticks => VersionsOfEntries(EntryKind.Clock);

    public IEnumerable<int> SessionTables => [_sessions[0]];

    public IEnumerable<int> SnapshotFiles =>
        [.. VersionsOfFiles("snapshot-*.raft"), .. VersionsOfFiles("*.backup")];

    // The second line begins with "format-" and the version.
    public IEnumerable<int> Checkpoints =>
        Files("CONTENTS").Select(file => File.ReadLines(file).ElementAt(1)["format-".Length] - '0');

    public IEnumerable<int> Pieces => VersionsOfFiles("log-*.v*");

    public IEnumerable<int> StoreStates => _machine is KeyValueMachine ? [_state[0]] : [];

    public IEnumerable<int> StoreRequests =>
        _machine is KeyValueMachine ? Commands.Select(command => (int)command[0]) : [];

    public IEnumerable<int> KeysOnDisk => _machine is JournalMachine ? [VersionAfterMagic(_state)] : [];

    public IEnumerable<int> JournalRequests =>
        _machine is JournalMachine ? Commands.Select(command => (int)command[1]) : [];

    public IEnumerable<int> JournalStates => ValuesOfJournal('#').Select(counters => (int)counters[0]);

    // The catalog's first key has no entry.
    public IEnumerable<int> Shapes => ValuesOfJournal('Z').Skip(1)
        .SelectMany(stored => CatalogEntry.ReadAll(stored))
        .Where(entry => entry.Name.StartsWith("shape/", StringComparison.Ordinal))
        .Select(entry => JsonElement.Parse(entry.Value.Span).GetProperty("Version").GetInt32());

    public IEnumerable<int> Events =>
        ValuesOfJournal('O').Select(record => (int)EventFields.OfRecord(record, out _).Content[0]);

    // A snapshot with chunks has its version in the first of them.
    public IEnumerable<int> ActorSnapshots => ValuesOfJournal('S').SelectMany(record =>
        SnapshotHeader.Read(record, out var bytes).Chunks == 0 ? [record[^bytes]] : Array.Empty<int>());

    public IEnumerable<int> Exports => Files("*.jsonl")
        .Select(file => JsonElement.Parse(File.ReadLines(file).First()).GetProperty("version").GetInt32());

    // A view's version only enters the hash in the file's name, and a file of another version is not opened.
    // A view's folder lists the hash of each part of its layout. This is that of the format's number, 2.
    public IEnumerable<int> ViewFiles => Files("*.db").Select(_ => Files("last-build")
        .Any(file => File.ReadAllText(file).Contains("d4735e3a265e16ee", StringComparison.Ordinal)) ? 2 : 1);

    public IEnumerable<int> Envelopes => TypedCommands.Select(command => (int)command[1]);

    public IEnumerable<int> TypedValues =>
        TypedCommands.Select(command => VersionOfTypedValue(command.AsSpan(Envelope.HeaderBytes)));

    public IEnumerable<int> StrictMarks => TypedCommands
        .Where(command => new Trailer(new(command)).Strictness == Strictness.Strict).Select(_ => 1);

    public IEnumerable<int> TypedEvents => ValuesOfJournal('O').Select(TypedValueIn).OfType<byte[]>()
        .Select(value => VersionOfTypedValue(value));

    private IEnumerable<byte[]> Commands => _log.Where(entry => entry.Kind == EntryKind.Commands)
        .SelectMany(entry => CommandBatch.TryDecode(entry.Payload, out var batch) ? batch.Commands : [])
        .Select(command => command.Body.ToArray());

    private IEnumerable<byte[]> TypedCommands =>
        _machine is KeyValueMachine or JournalMachine ? [] : Commands;

    private static int VersionAfterMagic(byte[] bytes) =>
        BinaryPrimitives.ReadInt32LittleEndian(bytes.AsSpan(MagicBytes));

    // Version 1 is plain JSON. Later ones begin with '#' and their number.
    private static int VersionOfTypedValue(ReadOnlySpan<byte> value) =>
        value is [(byte)'#', var digit, ..] ? digit - '0' : 1;

    private static byte[]? TypedValueIn(byte[] record)
    {
        // The format, the timestamp, the writer and the adapter's manifest.
        var fields = new Unpacker(EventFields.OfRecord(record, out _).Content);
        fields.Number();
        fields.Number();
        fields.Bytes();
        fields.Bytes();
        if (fields.SignedNumber() != TypedSerializerId) return null;

        fields.Bytes();   // The stored name.
        return fields.Rest.ToArray();
    }

    private static byte[] BytesOf(Stream section)
    {
        using var bytes = new MemoryStream();
        section.CopyTo(bytes);
        return bytes.ToArray();
    }

    private string[] Files(string pattern) =>
        Directory.GetFiles(_fixture.Root, pattern, SearchOption.AllDirectories);

    private int[] VersionsOfFiles(string pattern) =>
        [.. Files(pattern).Select(file => VersionAfterMagic(File.ReadAllBytes(file)))];

    private IEnumerable<int> VersionsOfEntries(EntryKind kind) =>
        _log.Where(entry => entry.Kind == kind).Select(entry => (int)entry.Payload.Span[0]);

    private IEnumerable<byte[]> ValuesOfJournal(char letter)
    {
        if (_machine is not JournalMachine) yield break;

        using var pairs = StatePairs.Read(new MemoryStream(_state));
        while (pairs.MoveNext())
        {
            if (pairs.Key[0] == letter) yield return pairs.Value.ToArray();
        }
    }
}
