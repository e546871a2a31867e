using Akka.Actor;
using RaftAkka.Dispatch;
using RaftAkka.Log;
using RaftAkka.Peers;
using RaftAkka.Protocol.Messages.Peers;

namespace RaftAkka.Snapshots;

/// <summary>
/// Sends one snapshot to one follower, on its own thread. The number of unacknowledged chunks is limited,
/// which saves memory and keeps heartbeats on the same connection from waiting. The sender starts with a
/// probe of one chunk, and repeats this after a time without an answer, because the follower may already have
/// some of the snapshot, or have lost it. If the file cannot be read, the sender reports this to the server
/// and retries later.
/// </summary>
internal sealed class SnapshotSender : UntypedActor
{
    private readonly SendSnapshot _job;
    private readonly IPeers _peers;
    private readonly IActorRef _server;
    private readonly SendingPace _pace;
    private readonly SnapshotStore _store;
    private SnapshotFileReader? _file;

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
            default: Unhandled(message); break;
        }
    }

    private void OnStored(SnapshotChunkStored stored)
    {
        var next = stored.NextOffset;
        if (stored.Last != _job.Snapshot.Last || next >= _job.Snapshot.Bytes) return;

        // During the transfer, an answer without progress is late or repeated. The answer to a probe always
        // counts: a follower that restarted may have less than before.
        if (!_isProbing && next <= _acknowledged) return;

        _next = _isProbing ? next : Math.Max(_next, next);
        (_isProbing, _acknowledged, _lastProgress) = (false, next, Now);
        while (_next < _job.Snapshot.Bytes && _next - _acknowledged < _pace.WindowBytes)
            if (!TrySendNext()) return;
    }

    private void OnCheckProgress()
    {
        var rest = _lastProgress + _pace.ResendTimeout - Now;
        if (rest > TimeSpan.Zero) Wait(rest);
        else Probe();
    }

    private void Probe()
    {
        (_isProbing, _next, _lastProgress) = (true, _acknowledged, Now);
        TrySendNext();
        Wait(_pace.ResendTimeout);
    }

    private bool TrySendNext()
    {
        try
        {
            _file ??= _store.Read(_job.Snapshot);
            SendNext(_file);
            return true;
        }
        catch (DiskException e)
        {
            _file?.Dispose();
            _file = null;
            _server.Tell(new SnapshotNotSent(_job.Snapshot, _job.To, $"{e.Message}. {e.Advice}"));
            return false;
        }
    }

    private void SendNext(SnapshotFileReader file)
    {
        var snapshot = _job.Snapshot;
        var chunk = new byte[(int)Math.Min(_pace.ChunkBytes, snapshot.Bytes - _next)];

        // The follower verifies the whole file, and so detects wrong bytes.
        file.ReadExactly(_next, chunk);
        var install = new InstallSnapshot(_job.Header, snapshot.Last, snapshot.Bytes, snapshot.Checksum, _next, chunk);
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
