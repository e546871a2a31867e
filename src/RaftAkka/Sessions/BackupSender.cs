using Akka.Actor;
using Akka.Event;
using RaftAkka.Dispatch;
using RaftAkka.Log;
using RaftAkka.Machine;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Entries;
using RaftAkka.Protocol.Messages.Clients;
using RaftAkka.Server.Messages;
using RaftAkka.Snapshots;
using RaftAkka.Telemetry;

namespace RaftAkka.Sessions;

/// <summary>
/// Sends one backup to one client, on its own thread. It first makes an empty linearizable read, unless the
/// backup may lag. The server then provides a snapshot that includes at least what this read saw, and so
/// every write acknowledged before it. The actor sends the snapshot's file, with a limited number of
/// unacknowledged chunks. The server does not delete the snapshot meanwhile.
/// </summary>
internal sealed class BackupSender : UntypedActor
{
    /// <summary>The time without progress after which the client counts as disconnected.</summary>
    public static readonly TimeSpan IdleTimeout = TimeSpan.FromSeconds(30);

    private const int WindowChunks = 16;

    private readonly ServerId _id;
    private readonly SnapshotStore _store;
    private readonly IActorRef _server;
    private readonly IActorRef _client;
    private readonly bool _mayLag;
    private readonly int _chunkBytes;
    private readonly Func<string?>? _denial;
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private IOutgoingSnapshot? _file;
    private uint _checksum;
    private long _checksummed;   // The number of bytes included in the checksum.
    private long _acknowledged;
    private long _next;
    private TimeSpan _lastRewind = TimeSpan.MinValue;
    private TimeSpan _lastProgress;
    private ICancelable _timer = Cancelable.CreateCanceled();

    public BackupSender(ServerId id, SnapshotStore store, StartBackup start, int chunkBytes) =>
        (_id, _store, (_client, _, _server, _mayLag), _chunkBytes, _denial) =
            (id, store, start, chunkBytes, start.Denial);

    public static Props Props(ServerId id, SnapshotStore store, StartBackup start, int chunkBytes) =>
        Akka.Actor.Props.Create(() => new BackupSender(id, store, start, chunkBytes))
            .WithDispatcher(SnapshotWriter.Dispatcher);

    private static TimeSpan Now => Context.System.Scheduler.MonotonicClock;

    // Check the sender, because any client can send messages to this actor.
    private bool IsFromClient => Sender.Equals(_client);

    protected override void PreStart()
    {
        _lastProgress = Now;
        CheckIdleAfter(IdleTimeout);
        _server.Tell(_mayLag ? RequestBackupSnapshot.Instance : ValidatedQueries.Barrier);
    }

    protected override void PostStop()
    {
        _timer.Cancel();
        _file?.Dispose();
    }

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case QueriesAnswered: _server.Tell(RequestBackupSnapshot.Instance); break;
            case ProposalRefused refused: Refuse(NoLeader(refused), isFinal: false); break;
            case BackupSnapshot when _denial?.Invoke() is { } denial: Refuse(denial, isFinal: true); break;
            case BackupSnapshot found: OnSnapshot(found.Snapshot); break;
            case BackupSnapshotFailed failed: Refuse(failed.Problem, isFinal: false); break;
            case DisconnectClient when IsFromClient: Context.Stop(Self); break;
            case AnnounceAgain: _lastProgress = Now; break;   // The client still waits.
            case CheckIdle: OnCheckIdle(); break;
            default: Unhandled(message); break;
        }
    }

    private void Measuring(StoredSnapshot stored, object message)
    {
        switch (message)
        {
            case MeasureMore: Measure(stored); break;
            case AnnounceAgain:
                _lastProgress = Now;
                _client.Tell(new ClientRefused(_id, $"{_id} is measuring its state", false) { IsWorking = true }, Self);
                break;
            default: OnReceive(message); break;
        }
    }

    private void Sending(StoredSnapshot stored, StoredSnapshot sent, object message)
    {
        switch (message)
        {
            case ContinueBackup next when IsFromClient: OnContinue(stored, sent, next); break;
            case DisconnectClient when IsFromClient: Context.Stop(Self); break;
            case AnnounceAgain: Announce(sent); break;   // The first announcement was lost.
            case CheckIdle: OnCheckIdle(); break;
            default: Unhandled(message); break;
        }
    }

    private void OnSnapshot(StoredSnapshot stored)
    {
        Become(message => Measuring(stored, message));
        Measure(stored);
    }

    private void Measure(StoredSnapshot stored)
    {
        StoredSnapshot? sent;
        try
        {
            sent = (_file ??= _store.Export(stored)).Measure();
        }
        catch (Exception e) when (e is DiskException or OperationCanceledException)
        {
            RefuseFile(stored, $"the {stored} cannot be opened: {e.Message}");
            return;
        }

        if (sent is null)
        {
            Self.Tell(MeasureMore.Instance);
            return;
        }

        Become(message => Sending(stored, sent, message));
        _lastProgress = Now;
        _log.Info(LogId.BackupStarted, "sending the {0} as a backup to {1}", sent, _client.Path);
        Announce(sent);
    }

    private void Announce(StoredSnapshot snapshot) =>
        _client.Tell(new BackupOpened(_id, snapshot.Last, snapshot.Bytes, snapshot.Checksum), Self);

    private void OnContinue(StoredSnapshot stored, StoredSnapshot sent, ContinueBackup next)
    {
        if (next.Offset < _acknowledged || next.Offset > _next) return;   // Late or invalid.

        // Or repeated requests could hold the snapshot forever.
        if (next.Offset > _acknowledged) _lastProgress = Now;
        if (next.Offset == sent.Bytes)
        {
            Context.Stop(Self);
            return;
        }

        if (next.Offset == _acknowledged && _next > _acknowledged && !TryRewind()) return;

        _acknowledged = next.Offset;
        while (_next < sent.Bytes && _next - _acknowledged < WindowChunks * (long)_chunkBytes)
            if (!TrySendNext(stored, sent)) return;
    }

    private bool TryRewind()
    {
        if (_lastRewind != TimeSpan.MinValue && Now - _lastRewind < ContinueBackup.ResendInterval) return false;
        (_lastRewind, _next) = (Now, _acknowledged);
        return true;
    }

    private bool TrySendNext(StoredSnapshot stored, StoredSnapshot sent)
    {
        var chunk = new byte[(int)Math.Min(_chunkBytes, sent.Bytes - _next)];
        try
        {
            _file!.ReadExactly(_next, chunk);
        }
        catch (Exception e) when (e is DiskException or OperationCanceledException)
        {
            RefuseFile(stored, $"the {stored} cannot be read: {e.Message}");
            return false;
        }

        // The client also verifies the file, but cannot tell on which disk it was damaged.
        if (!IsSoundSoFar(sent, chunk))
        {
            RefuseFile(stored, $"the {stored} is damaged on its disk");
            return false;
        }

        _client.Tell(new BackupChunk(_next, chunk), Self);
        _next += chunk.Length;
        return true;
    }

    private bool IsSoundSoFar(StoredSnapshot snapshot, ReadOnlySpan<byte> chunk)
    {
        if (_next != _checksummed) return true;   // A repeated chunk, which is already included.

        // The file ends with the checksum, which does not include itself.
        var summed = snapshot.Bytes - SnapshotFileBlocks.ChecksumBytes;
        var count = (int)Math.Clamp(summed - _next, 0, chunk.Length);
        _checksum = _next == 0 ? Crc32C.Compute(chunk[..count]) : Crc32C.Continue(_checksum, chunk[..count]);
        _checksummed += chunk.Length;
        return _checksummed < snapshot.Bytes || _checksum == snapshot.Checksum;
    }

    private void RefuseFile(StoredSnapshot snapshot, string problem)
    {
        _server.Tell(new SnapshotNotSent(snapshot, To: null, problem));
        Refuse($"{problem}. The server takes a new snapshot automatically: try again, or choose another server "
            + "(--server)", isFinal: true);
    }

    private void OnCheckIdle()
    {
        var rest = _lastProgress + IdleTimeout - Now;
        if (rest > TimeSpan.Zero)
        {
            CheckIdleAfter(rest);
            return;
        }

        _log.Info(
            LogId.BackupFailed, "stopped a backup: its client {0} made no progress for {1}", _client.Path, IdleTimeout);
        Context.Stop(Self);
    }

    private void Refuse(string problem, bool isFinal)
    {
        _log.Warning(LogId.BackupFailed, "a backup failed: {0}", problem);
        _client.Tell(new ClientRefused(_id, $"{_id} has no backup: {problem}", isFinal), Self);
        Context.Stop(Self);
    }

    private void CheckIdleAfter(TimeSpan delay) =>
        _timer = Context.System.Scheduler.TellAfter(delay, Self, CheckIdle.Instance);

    private static string NoLeader(ProposalRefused refused) => refused.Facts.Length > 0
        ? refused.Facts
        : "there is no leader to confirm the latest state; try again when the cluster has one";

    private sealed class CheckIdle
    {
        public static readonly CheckIdle Instance = new();
    }
}
