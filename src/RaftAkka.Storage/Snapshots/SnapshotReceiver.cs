using Akka.Actor;
using Akka.Event;
using RaftAkka.Log;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Membership;
using RaftAkka.Protocol.Messages.Peers;
using RaftAkka.Telemetry;

namespace RaftAkka.Snapshots;

/// <summary>
/// Receives one snapshot at a time, on its own thread. The received bytes stay on disk when another leader
/// takes over or this server restarts: receiving the same snapshot resumes there, and another snapshot
/// replaces it.
/// </summary>
internal sealed class SnapshotReceiver(SnapshotStore store) : UntypedActor
{
    private static readonly TimeSpan WarningPeriod = TimeSpan.FromHours(1);

    // The log tries again every second, and must find its space before a snapshot reserves it again.
    private static readonly TimeSpan PauseForLog = TimeSpan.FromSeconds(2);

    private readonly ILoggingAdapter _log = Context.GetLogger();
    // The time of the last warning about each leader's snapshots.
    private readonly Dictionary<ServerId, TimeSpan> _warned = [];
    private Receiving? _receiving;
    private StoredSnapshot? _finished;
    private StoredSnapshot? _refused;
    private Term? _declinesFilesIn;
    private Configuration? _known;
    private TimeSpan _resumesAt;
    private bool _isRefused;   // By the disk, for lack of space or resources.

    public static Props Props(SnapshotStore store) =>
        Akka.Actor.Props.Create(() => new SnapshotReceiver(store)).WithDispatcher(SnapshotWriter.Dispatcher);

    private static TimeSpan Now => Context.System.Scheduler.MonotonicClock;

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case ReceiveChunk receive:
                _known = receive.Known;
                OnReceiveChunk(receive.Chunk);
                Context.Parent.Tell(ChunkHandled.Instance);
                break;
            case DiscardReceived:
                OnDiscardReceived();
                break;
            default:
                Unhandled(message);
                break;
        }
    }

    protected override void PostStop() => _receiving?.Incoming.Dispose();

    private void OnReceiveChunk(InstallSnapshot chunk)
    {
        if (IsOf(chunk, _finished))
        {
            // The leader sent this chunk again before it got the answer.
            Sender.Tell(new SnapshotReceived(_finished!, chunk.Header.Term));
            return;
        }

        if (IsOf(chunk, _refused) || IsOutdated(chunk)) return;
        if (Now < _resumesAt) return;   // The leader sends it again.
        if (chunk.CheckpointBytes > 0 && (store.State.Files is null || _declinesFilesIn == chunk.Header.Term))
        {
            Sender.Tell(new ChunkReceived(chunk.Header.Term, chunk.Last, NextOffset: 0));
            return;
        }

        try
        {
            Store(chunk);
        }
        catch (FilesDeclinedException e)
        {
            DeclineFiles(chunk, e.Message);
        }
        catch (DiskException e) when (e.Failure == DiskFailure.NotFound)
        {
            // The server has caught up through entries, and has deleted the partial file. This chunk is late.
            _receiving?.Incoming.Dispose();
            _receiving = null;
        }
        catch (DiskException e) when (e.IsTemporary)
        {
            OnRefusedByDisk(chunk, e);
        }
    }

    // The leader gets no answer, so it sends the same chunk again later.
    private void OnRefusedByDisk(InstallSnapshot chunk, DiskException cause)
    {
        var lacking = cause.Failure == DiskFailure.NoSpace ? "space" : "resources";
        var facts = $"no {lacking} for the snapshot of {chunk.Last} from {chunk.Header.Sender}: "
            + $"{cause.Message}. This server stays behind until this changes, and then receives the rest "
            + $"automatically. {cause.Advice}";
        if (!_isRefused) _log.Warning(LogId.SnapshotNotReceived, "{0}", facts);
        _isRefused = true;
        Sender.Tell(new SnapshotDoesNotFit(chunk.Last, $"It has {facts}"));
    }

    private void OnTakenByDisk(InstallSnapshot chunk)
    {
        if (!_isRefused) return;

        _isRefused = false;
        _log.Info(
            LogId.SnapshotReceiving, "the disk accepts files again: receiving the snapshot of {0}", chunk.Last);
        Sender.Tell(new SnapshotFits());
    }

    // The leader's next chunk replaces the files that are here.
    private void DeclineFiles(InstallSnapshot chunk, string facts)
    {
        _receiving?.Incoming.Dispose();
        (_receiving, _declinesFilesIn) = (null, chunk.Header.Term);
        _log.Warning(
            LogId.SnapshotNotReceived,
            "cannot use the files of the checkpoint of {0} from {1}: {2}. It asks for the keys instead, which takes longer.",
            chunk.Last, chunk.Header.Sender, facts);
        Sender.Tell(new ChunkReceived(chunk.Header.Term, chunk.Last, NextOffset: 0));
    }

    private void OnDiscardReceived()
    {
        _resumesAt = Now + PauseForLog;
        _receiving?.Incoming.Dispose();
        _receiving = null;
        try
        {
            if (store.DiscardReceived())
                _log.Warning(
                    LogId.SnapshotNotReceived,
                    "deleted the received part of a snapshot, because the log has no space. The leader sends it again.");
        }
        catch (DiskException e)
        {
            _log.Warning(
                LogId.FileNotDeleted,
                "the received part of a snapshot could not be deleted to make space for the log: {0}. {1}", e.Message, e.Advice);
        }
    }

    // A leader only switches to newer snapshots, so a chunk of an older one is late. A new leader may send any
    // snapshot.
    private bool IsOutdated(InstallSnapshot chunk) =>
        _receiving is { } receiving && chunk.Header.Term <= receiving.Term
        && (chunk.Header.Term < receiving.Term || chunk.Last.Index < receiving.Incoming.Announced.Last.Index);

    private void Store(InstallSnapshot chunk)
    {
        // Equal lists of files from two servers do not stand for equal bytes.
        var continues = IsOf(chunk, _receiving?.Incoming.Announced)
            && (chunk.CheckpointBytes == 0 || chunk.Header.Disk == _receiving!.Source);
        if (!continues && !TryBegin(chunk)) return;

        var (incoming, sender) = (_receiving!.Incoming, chunk.Header.Sender);
        _receiving.Term = chunk.Header.Term;
        var isNext = chunk.Offset == incoming.NextOffset;
        if (isNext) incoming.Write(chunk.Offset, chunk.Chunk.Span);
        if (incoming.IsComplete) Finish(incoming, sender, chunk.Header.Term);
        else Sender.Tell(new ChunkReceived(chunk.Header.Term, chunk.Last, incoming.NextOffset, incoming.Announced.IsCheckpoint));

        // The chunks behind a refused one are not written, so they say nothing about the disk.
        if (isNext) OnTakenByDisk(chunk);
    }

    private bool TryBegin(InstallSnapshot chunk)
    {
        _receiving?.Incoming.Dispose();
        _receiving = null;
        var announced = Announced(chunk);
        try
        {
            var (file, source) = (store.BeginReceive(announced), chunk.Header.Disk);
            _receiving = new Receiving(
                announced.IsCheckpoint ? new IncomingCheckpoint(file, store.State, source) : file, chunk.Header.Term, source);
        }
        catch (ArgumentException e)
        {
            Refuse(announced, chunk.Header.Sender, e.Message);
            return false;
        }

        _log.Info(LogId.SnapshotReceiving, "receiving the {0} from {1}; {2} bytes are already here",
            announced, chunk.Header.Sender, _receiving.Incoming.NextOffset);
        return true;
    }

    private void Finish(IIncomingSnapshot incoming, ServerId sender, Term term)
    {
        try
        {
            _finished = incoming.Finish(_known) with { IsReceived = true };
            Sender.Tell(new SnapshotReceived(_finished, term));
        }
        catch (DamagedSnapshotException e)
        {
            if (MayWarnOf(sender))
                _log.Warning(
                    LogId.SnapshotNotReceived,
                    "{0} It came from {1}. This server does not load it, and requests it again.", e.Message, sender);
            Sender.Tell(new ChunkReceived(term, incoming.Announced.Last, NextOffset: 0));
        }
        catch (UnusableLogException e)
        {
            Refuse(incoming.Announced, sender, e.Message);
        }
        finally
        {
            incoming.Dispose();
            _receiving = null;
        }
    }

    private void Refuse(StoredSnapshot announced, ServerId sender, string facts)
    {
        _refused = announced;
        if (MayWarnOf(sender))
            _log.Warning(
                LogId.SnapshotNotReceived,
                "refused the {0} from {1}, and stays behind until there is another one: {2}", announced, sender, facts);
    }

    // A leader with a bug or a broken disk may send invalid snapshots at a high rate.
    private bool MayWarnOf(ServerId leader)
    {
        var now = Now;
        if (_warned.TryGetValue(leader, out var last) && now - last < WarningPeriod) return false;

        _warned[leader] = now;
        return true;
    }

    private static StoredSnapshot Announced(InstallSnapshot chunk) =>
        new(new SnapshotHead(chunk.Last, ReadOnlyMemory<byte>.Empty)
        {
            CheckpointBytes = chunk.CheckpointBytes > 0 ? chunk.CheckpointBytes : null,
        }, chunk.Bytes - chunk.CheckpointBytes, chunk.Checksum);

    private static bool IsOf(InstallSnapshot chunk, StoredSnapshot? snapshot) =>
        snapshot is not null && chunk.Last == snapshot.Last
        && chunk.Bytes == snapshot.TotalBytes && chunk.Checksum == snapshot.Checksum;

    private sealed class Receiving(IIncomingSnapshot incoming, Term term, DiskId source)
    {
        public IIncomingSnapshot Incoming { get; } = incoming;

        /// <summary>The disk of the first sender.</summary>
        public DiskId Source { get; } = source;

        /// <summary>The term of the last received chunk.</summary>
        public Term Term { get; set; } = term;
    }
}
