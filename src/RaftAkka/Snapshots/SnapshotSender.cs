using Akka.Actor;
using RaftAkka.Dispatch;
using RaftAkka.Log;
using RaftAkka.Peers;
using RaftAkka.Protocol.Messages.Peers;
using RaftAkka.Wire;

namespace RaftAkka.Snapshots;

/// <summary>
/// Sends one snapshot to one follower, on its own thread. The number of unacknowledged chunks is limited,
/// which saves memory and keeps heartbeats on the same connection from waiting. The sender starts with a
/// probe of one chunk, and repeats this after a time without an answer, because the follower may already have
/// some of the snapshot, or have lost it. If the file cannot be read, the sender reports this to the server
/// and retries later. A checkpoint that travels as keys is measured before its first chunk.
/// </summary>
internal sealed class SnapshotSender : UntypedActor
{
    private readonly SendSnapshot _job;
    private readonly IPeers _peers;
    private readonly IActorRef _server;
    private readonly SendingPace _pace;
    private readonly SnapshotStore _store;
    private IOutgoingSnapshot? _file;
    private StoredSnapshot? _measured;

    private bool _isProbing = true;
    private long _acknowledged;
    private long _next;
    private TimeSpan _lastProgress;
    private ICancelable _timer = Cancelable.CreateCanceled();

    public SnapshotSender(SnapshotStore store, IPeers peers, SendSnapshot job, IActorRef server, SendingPace pace) =>
        (_store, _job, _peers, _server, _pace) = (store, job, peers, server, pace);

    public static Props Props(
        SnapshotStore store, IPeers peers, SendSnapshot job, IActorRef server, SendingPace pace) =>
        Akka.Actor.Props.Create(() => new SnapshotSender(store, peers, job, server, pace))
            .WithDispatcher(SnapshotWriter.Dispatcher);

    private static TimeSpan Now => Context.System.Scheduler.MonotonicClock;

    protected override void PreStart() => Probe();

    protected override void PostStop()
    {
        _timer.Cancel();
        _file?.Dispose();
    }

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case SnapshotChunkStored stored: OnStored(stored); break;
            case CheckProgress: OnCheckProgress(); break;
            case MeasureMore: Probe(); break;
            default: Unhandled(message); break;
        }
    }

    private void OnStored(SnapshotChunkStored stored)
    {
        var next = stored.NextOffset;
        if (_measured is not { } snapshot || stored.Last != snapshot.Last || next >= snapshot.TotalBytes) return;

        // During the transfer, an answer without progress is late or repeated. The answer to a probe always
        // counts: a follower that restarted may have less than before.
        if (!_isProbing && next <= _acknowledged) return;

        _next = _isProbing ? next : Math.Max(_next, next);
        (_isProbing, _acknowledged, _lastProgress) = (false, next, Now);
        while (_next < snapshot.TotalBytes && _next - _acknowledged < _pace.WindowBytes)
            if (!TrySendNext()) return;
    }

    private void OnCheckProgress()
    {
        var rest = _lastProgress + _pace.ResendTimeout - Now;
        if (rest > TimeSpan.Zero) Wait(rest);
        else if (_peers.IsBusy(_job.To) && -rest < LinkProgress.BusyMax) Wait(_pace.ResendTimeout);   // Still on their way.
        else Probe();
    }

    private void Probe()
    {
        (_isProbing, _next, _lastProgress) = (true, _acknowledged, Now);
        if (TrySendNext() && _measured is null) Self.Tell(MeasureMore.Instance);
        else Wait(_pace.ResendTimeout);
    }

    private bool TrySendNext()
    {
        try
        {
            _file ??= _store.Export(_job.Snapshot, _job.OffersFiles);
            if (_measured is null && (_measured = _file.Measure()) is not null && _job.Snapshot.IsCheckpoint)
                _server.Tell(new SnapshotMeasured(_job.To, _measured));
            if (_measured is not null) SendNext(_file, _measured);
            return true;
        }
        catch (OperationCanceledException)
        {
            return false;   // The node is stopping.
        }
        catch (DiskException e)
        {
            _file?.Dispose();
            _file = null;
            _server.Tell(new SnapshotNotSent(_job.Snapshot, _job.To, $"{e.Message}. {e.Advice}"));
            return false;
        }
    }

    private void SendNext(IOutgoingSnapshot file, StoredSnapshot snapshot)
    {
        var end = Math.Min(snapshot.TotalBytes, file.EndOfPart(_next));
        var chunk = new byte[(int)Math.Min(_pace.ChunkBytes, end - _next)];

        // The follower verifies the whole file, and so detects wrong bytes.
        file.ReadExactly(_next, chunk);
        var install = new InstallSnapshot(_job.Header, snapshot.Last, snapshot.TotalBytes, snapshot.Checksum, _next, chunk)
        {
            CheckpointBytes = snapshot.Head.CheckpointBytes ?? 0,
        };
        _peers.Tell(_job.To, install, _server);
        _next += chunk.Length;
    }

    private void Wait(TimeSpan time) =>
        _timer = Context.System.Scheduler.TellAfter(time, Self, CheckProgress.Instance);

    private sealed class CheckProgress
    {
        public static readonly CheckProgress Instance = new();
    }
}

/// <summary>The parameters for sending snapshots.</summary>
/// <param name="ResendTimeout">The time without an answer after which a chunk is sent again.</param>
/// <param name="ChunkBytes">
/// The size of a chunk in bytes, at most <see cref="InstallSnapshot.ChunkBytesMax"/>.
/// </param>
internal sealed record SendingPace(TimeSpan ResendTimeout, int ChunkBytes = InstallSnapshot.ChunkBytesMax)
{
    private const int WindowChunks = 16;

    /// <summary>The maximum number of unacknowledged bytes: less than a megabyte.</summary>
    public long WindowBytes => WindowChunks * (long)ChunkBytes;
}
