using RaftAkka.Persistence.Events;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Reminders;
using RaftAkka.Persistence.Snapshots;
using RaftAkka.Persistence.Storage;
using RaftAkka.Persistence.Wire;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Engines;

namespace RaftAkka.Cluster.Tests.Together;

/// <summary>
/// The journal's machine with two more commands, which back its state up and restore it. So a restore happens
/// under living clients and under all faults. The model hears of each command when the first server
/// applies it.
/// </summary>
internal sealed class RestorableJournal(Func<JournalModel> model, PlantedFault fault)
    : IDiskStateMachine, ILongPolling
{
    public static readonly byte[] Backup = [(byte)'b'], Restore = [(byte)'r'];

    // The journal's own keys sort before these.
    private static readonly byte[] CountKey = [0xF0], BackupPrefix = [0xF1], End = [0xF2];

    private readonly JournalMachine _machine = new();
    private IStateWriter _state = null!;

    public IStorageEngine CreateEngine(string directory) => _machine.CreateEngine(directory);

    public void Open(IStateWriter state)
    {
        _state = state;
        _machine.Open(state);
    }

    public void EndBatch(EntryId last) => _machine.EndBatch(last);

    public bool NeedsView(ReadOnlySpan<byte> query) => _machine.NeedsView(query);

    public ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query, IStateReader view) =>
        _machine.Query(query, view);

    public ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query) => _machine.Query(query);

    public ILongPoll? BeginPoll(ReadOnlyMemory<byte> query, Action wake) => _machine.BeginPoll(query, wake);

    public ReadOnlyMemory<byte> Apply(in CommittedCommand command)
    {
        var count = (_state.Find(CountKey) is { } stored ? BitConverter.ToInt64(stored) : 0) + 1;
        _state.Put(CountKey, BitConverter.GetBytes(count));
        Action<JournalModel> tell;
        ReadOnlyMemory<byte> result = default;
        if (command.Body.Span.SequenceEqual(Backup))
        {
            Replace(
                BackupPrefix, End, [.. Pairs([], CountKey).Select(pair => (Prefixed(pair.Key), pair.Value))]);
            tell = judge => judge.OnBackup();
        }
        else if (command.Body.Span.SequenceEqual(Restore))
        {
            Replace([0], CountKey, [.. Pairs(BackupPrefix, End).Select(pair => (pair.Key[1..], pair.Value))]);
            _machine.Open(_state);
            _machine.Apply(new CommittedCommand { LossTime = (1L << 51) + (count * 1000) });
            tell = judge => judge.OnRestore();
        }
        else
        {
            var request = CommandCheck.Decode(command.Body);
            result = _machine.Apply(command with { Body = WithFault(request).Encode() });
            var reply = ReplyCodec.Decode(request, result);
            tell = judge => judge.OnCommand(request, reply);
        }

        // A simulated disk may fail up to here, and another server then is the first.
        _machine.EndBatch(default);
        if (model().Applied >= count) return result;

        tell(model());
        model().Check(count, _state);
        return result;

        static byte[] Prefixed(byte[] key) => [.. BackupPrefix, .. key];
    }

    private JournalCommand WithFault(JournalCommand command) => (fault, command) switch
    {
        (PlantedFault.IgnoresLosses, ActorCommand own) => own with { KnownOffset = null },
        (PlantedFault.DropsReminders, WriteWithReminders write) =>
            new WriteEvents(write.Id, write.Known, write.Events) { KnownOffset = write.KnownOffset },
        (PlantedFault.KeepsOldRules, AdoptRules) => new DeleteEvents(default, 0),
        (PlantedFault.KeepsOldRules, StoreSnapshotAhead save) =>
            new StoreSnapshot(
                save.Id, save.SequenceNr, save.Ticks, save.LastBytes)
            { KnownOffset = save.KnownOffset },
        _ => command,
    };

    private List<(byte[] Key, byte[] Value)> Pairs(byte[] from, byte[] before)
    {
        var pairs = new List<(byte[] Key, byte[] Value)>();
        using var cursor = _state.Scan(from, before);
        while (cursor.MoveNext()) pairs.Add((cursor.Key.ToArray(), cursor.Value.ToArray()));
        return pairs;
    }

    private void Replace(byte[] from, byte[] before, List<(byte[] Key, byte[] Value)> pairs)
    {
        _state.DeleteRange(from, before);
        foreach (var (key, value) in pairs) _state.Put(key, value);
    }
}

/// <summary>A fault of the servers that the workload must find.</summary>
public enum PlantedFault
{
    None,

    /// <summary>The servers behave as those of 0.3.0.</summary>
    KeepsOldRules,
    IgnoresLosses,
    DropsReminders,
}
