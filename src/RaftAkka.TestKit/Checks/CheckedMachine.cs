using System.Buffers.Binary;
using RaftAkka.Machine;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Engines;

namespace RaftAkka.TestKit.Checks;

/// <summary>Wraps a server's state machine, and records its commands.</summary>
internal sealed class CheckedMachine(
    MachineChecks checks, ServerId server, IStateMachine machine, Action<long> applied) : MachineDecorator(machine)
{
    private long _applied;
    private ulong _digest;
    private LogIndex _last;
    private bool _isOpening;
    private bool _hasDiskFailed;

    /// <summary>Whether the ticks of an <see cref="ITimedMachine"/> are counted and compared like commands.</summary>
    public bool CountsTicks { get; init; }

    public override ReadOnlyMemory<byte> Apply(in CommittedCommand command)
    {
        var result = base.Apply(command);
        if (_hasDiskFailed) return result;   // The server stops. No client may get this result.

        _digest = MachineChecks.Digest(_digest, command, result.Span);
        checks.OnApplied(server, ++_applied, _last, command, result, _digest);
        _last = command.Index;
        applied(_applied);
        return result;
    }

    public override void Tick(TimeSpan elapsed, DateTimeOffset time)
    {
        base.Tick(elapsed, time);
        if (!CountsTicks || !IsTimed) return;

        var step = new MachineStep(new CommittedCommand { Time = time }, elapsed);
        _digest = MachineChecks.Digest(_digest, step.Command, BitConverter.GetBytes(elapsed.Ticks));
        checks.OnTicked(server, ++_applied, step, _digest);
        applied(_applied);
    }

    public override ISnapshotSource CaptureSnapshot() =>
        new CheckedSnapshot(_applied, _digest, _last, base.CaptureSnapshot());

    public override void Restore(Stream snapshot)
    {
        var notes = new byte[CheckedSnapshot.NotesBytes];
        snapshot.ReadExactly(notes);
        base.Restore(snapshot);

        ContinueFrom(CheckedSnapshot.Read(notes));
    }

    public override void Open(IStateWriter state)
    {
        base.Open(new GuardedState(state, _ => _hasDiskFailed = true));
        _isOpening = true;
    }

    // A state on disk has no room for the record, so the checks keep it. A state that is not the one of its
    // entry shows in later results, and in the comparison at the end.
    public override void EndBatch(EntryId last)
    {
        base.EndBatch(last);
        if (_hasDiskFailed) return;

        if (_isOpening) ContinueFrom(checks.Records.GetValueOrDefault(last.Index));
        else checks.Records[last.Index] = (_applied, _digest, _last);
        _isOpening = false;
    }

    private void ContinueFrom((long Applied, ulong Digest, LogIndex Last) record)
    {
        (_applied, _digest, _last) = record;
        checks.OnRestored(server, _applied, _last, _digest);
        applied(_applied);
    }

    /// <summary>In a snapshot the record precedes the machine's own state, so that a server that restores one has both.</summary>
    private sealed class CheckedSnapshot(long applied, ulong digest, LogIndex last, ISnapshotSource source)
        : ISnapshotSource
    {
        public const int NotesBytes = 24;

        public static (long Applied, ulong Digest, LogIndex Last) Read(ReadOnlySpan<byte> notes) => (
            BinaryPrimitives.ReadInt64LittleEndian(notes),
            BinaryPrimitives.ReadUInt64LittleEndian(notes[8..]),
            new LogIndex(BinaryPrimitives.ReadInt64LittleEndian(notes[16..])));

        public void WriteTo(Stream destination)
        {
            Span<byte> notes = stackalloc byte[NotesBytes];
            BinaryPrimitives.WriteInt64LittleEndian(notes, applied);
            BinaryPrimitives.WriteUInt64LittleEndian(notes[8..], digest);
            BinaryPrimitives.WriteInt64LittleEndian(notes[16..], last.Value);
            destination.Write(notes);
            source.WriteTo(destination);
        }

        public void Dispose() => source.Dispose();
    }
}

/// <summary>
/// State machine safety as the machines see it: each gets the same commands in the same order and answers alike,
/// and no command comes twice, however often its client sent it.
/// </summary>
internal sealed class MachineChecks(Violations violations)
{
    private const ulong FnvPrime = 1099511628211;

    private readonly HashSet<SessionId> _sessions = [];
    private readonly HashSet<SessionId> _oldSessions = [];
    private readonly List<ulong> _digests = [];
    private readonly HashSet<(SessionId, SequenceNumber)> _seen = [];

    /// <summary>What the machines on disk had applied at the ends of their batches.</summary>
    public Dictionary<LogIndex, (long Applied, ulong Digest, LogIndex Last)> Records { get; } = [];

    public long CommandsApplied => _digests.Count;

    /// <summary>The number of steps in the latest snapshot that any machine has restored.</summary>
    public long LatestRestored { get; private set; }

    /// <summary>Is called for each step of the log, in order, with the first server that has applied it, and the result.</summary>
    public Action<ServerId, MachineStep, ReadOnlyMemory<byte>>? FirstApplied { get; set; }

    /// <summary>The checks for a cluster that is recreated after this one, with new sessions.</summary>
    public MachineChecks Successor()
    {
        var successor = new MachineChecks(violations);
        successor._oldSessions.UnionWith(_oldSessions);
        successor._oldSessions.UnionWith(_sessions);
        return successor;
    }

    public static ulong Digest(ulong before, in CommittedCommand command, ReadOnlySpan<byte> result)
    {
        var digest = before ^ 14695981039346656037;
        digest = (digest ^ (ulong)command.Index.Value) * FnvPrime;
        digest = (digest ^ (ulong)command.Session.Value) * FnvPrime;
        digest = (digest ^ (ulong)command.Sequence.Value) * FnvPrime;
        digest = (digest ^ (ulong)command.Time.UtcTicks) * FnvPrime;
        foreach (var b in command.Body.Span) digest = (digest ^ b) * FnvPrime;
        foreach (var b in result) digest = (digest ^ b) * FnvPrime;
        return digest;
    }

    /// <summary>A machine continues from a snapshot, which must be a state that some machine has had.</summary>
    public void OnRestored(ServerId server, long number, LogIndex last, ulong digest)
    {
        LatestRestored = Math.Max(LatestRestored, number);
        violations.Require(
            number == 0 ? digest == 0 : number <= _digests.Count && _digests[(int)number - 1] == digest,
            "every machine applies the same and answers alike",
            $"{server} continues from a snapshot after command {number}, in entry {last}, that no machine has had");
    }

    public void OnTicked(ServerId server, long number, MachineStep tick, ulong digest)
    {
        if (number <= _digests.Count)
        {
            violations.Require(_digests[(int)number - 1] == digest, "every machine applies the same and answers alike",
                $"{server} has a tick of {tick.Tick} at step {number}, and the others do not");
            return;
        }

        _digests.Add(digest);
        FirstApplied?.Invoke(server, tick, default);
    }

    public void OnApplied(
        ServerId server, long number, LogIndex last, in CommittedCommand command, ReadOnlyMemory<byte> result, ulong digest)
    {
        violations.Require(command.Index >= last, "applied never goes back",
            $"{server} applies a command of entry {command.Index} after one of entry {last}");
        if (number <= _digests.Count)
        {
            violations.Require(_digests[(int)number - 1] == digest, "every machine applies the same and answers alike",
                $"{server} has another command or result than the others at command {number}, in entry {command.Index}");
            return;
        }

        _digests.Add(digest);
        FirstApplied?.Invoke(server, new MachineStep(command), result);
        if (command.IsFromLeader) return;

        _sessions.Add(command.Session);
        violations.Require(!_oldSessions.Contains(command.Session), "a new cluster knows no session of an old one",
            $"{server} applies command {command.Sequence} of session {command.Session}, in entry {command.Index}");
        violations.Require(_seen.Add((command.Session, command.Sequence)), "every command is applied at most once",
            $"{server} applies command {command.Sequence} of session {command.Session} again, in entry {command.Index}");
    }
}
