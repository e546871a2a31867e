using Akka.Actor;
using RaftAkka.Backups;
using RaftAkka.Dispatch;
using RaftAkka.Log;
using RaftAkka.Peers;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Entries;
using RaftAkka.Protocol.Membership;
using RaftAkka.Server.Messages;
using RaftAkka.Snapshots;
using RaftAkka.Telemetry;

namespace RaftAkka.Server.Archiving;

/// <summary>
/// Copies the committed log to the backup target while its server leads, on its own thread. Each round notes
/// the time, confirms the leadership, and then stores the log up to the commit index, which therefore has
/// every write that was acknowledged before that time. The server never waits for this actor, and compacts
/// its log as usual: if the next entries are gone, a new history begins.
/// </summary>
/// <param name="context">The server and the target.</param>
/// <param name="log">The log's actor.</param>
/// <param name="listeners">The actors that learn of its history and its pieces.</param>
internal sealed class LogShipper(ArchivingContext context, IActorRef log, IActorRef[] listeners)
    : UntypedActor
{
    // Writes wait while the log's thread reads.
    private const int ReadBytesMax = 256 * 1024;
    private const int PieceBytesMax = 4 * 1024 * 1024;

    private readonly TargetSuccession _succession = new(context);
    private ICancelable? _timer;
    private Term? _term;
    private Term? _firstTerm;   // Of the first leader that the server has known since its start.
    private PieceWriter? _writer;
    private DateTimeOffset? _roundBegan;   // Null between rounds.
    private bool _isWanted;   // Whether the next round follows at once.
    private bool _isDoubted;   // Whether the next round chooses the history again.
    private Action<LogSlice>? _onRead;

    public static Props Props(ArchivingContext context, IActorRef log, IActorRef[] listeners) =>
        Akka.Actor.Props.Create(() => new LogShipper(context, log, listeners))
            .WithDispatcher(SnapshotWriter.Dispatcher);

    private static IScheduler Scheduler => Context.System.Scheduler;

    protected override void PostStop() => _timer?.Cancel();

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case ViewChanged changed: OnView(changed.View); break;
            case RoundDue: BeginRound(); break;
            case ShipNow:
                _writer?.Seal();
                BeginRound();
                break;
            case ChooseAgain: _isDoubted = true; break;
            case LeadershipConfirmed: context.Server.Tell(new AskCommitState()); break;
            case LeadershipNotConfirmed or CommitState { Leads: null }: OnNotLeading(); break;
            case CommitState state: Attempt(() => OnLeading(state)); break;
            case LogRead read: Attempt(() => _onRead!(read.Entries)); break;
            default: Unhandled(message); break;
        }
    }

    private void OnView(ClusterView view)
    {
        if (view.Leader is not null) _firstTerm ??= view.Term;
        if (view.Leader == context.Settings.Server ? view.Term != _term : _term is not null) BeginRound();
    }

    private void BeginRound()
    {
        _isWanted = _roundBegan is not null;
        if (_isWanted) return;

        SetTimer(context.PieceInterval);
        _roundBegan = BackupName.Truncate(Scheduler.Now);
        context.Server.Tell(ConfirmLeadership.Instance);
    }

    private void EndRound()
    {
        (_roundBegan, _onRead) = (null, null);
        if (_isWanted) BeginRound();
    }

    private void EndRoundAndPause(TimeSpan pause)
    {
        _isWanted = false;
        SetTimer(pause);
        EndRound();
    }

    private void SetTimer(TimeSpan delay)
    {
        _timer?.Cancel();
        _timer = Scheduler.TellAfter(delay, Self, new RoundDue());
    }

    private void Attempt(Action step)
    {
        if (!context.Attempt(BackupJob.Log, step)) EndRoundAndPause(context.PieceInterval);
    }

    private void OnNotLeading()
    {
        Leave();
        _term = null;
        context.Health.Forget(BackupJob.Log);
        EndRound();
    }

    private void Leave()
    {
        _succession.EndWatch();
        if (_writer is null) return;

        _writer = null;
        context.Health.OnShipped(null);
        foreach (var listener in listeners) listener.Tell(new ShippingEnded());
    }

    private void OnLeading(CommitState state)
    {
        // Another leader may have written meanwhile.
        if (state.Leads != _term || _isDoubted || _writer?.HasLostItsEnd() == true) Leave();
        (_term, _isDoubted) = (state.Leads, false);
        if (_writer is null) ChooseHistory(state, lost: null);
        else Collect(state, []);
    }

    /// <param name="state">The server's state.</param>
    /// <param name="lost">
    /// The history that this leader has written, and whose next entries it has compacted.
    /// </param>
    private void ChooseHistory(CommitState state, HistoryId? lost)
    {
        var target = _succession.Read(state);
        if (target is not { Head: { } head, Piece.End: var end } || head.Id == lost)
            BeginHistory(state, target, lost);
        else if (end.Id.Index > state.Commit.Index)
            OnCompared(isInLog: false);
        else if (end.Id.Index == state.Base.Index)
            OnCompared(end.Id == state.Base);
        else
            Read(state, end.Id.Index, end.Id.Index, own =>
            {
                if (own is [var entry]) OnCompared(LogPosition.Of(entry).Matches(end));
                else BeginHistory(state, target, lost);   // The entry is compacted.
            });

        void OnCompared(bool isInLog)
        {
            if (!isInLog) _succession.OnForked();
            if (isInLog && target.IsWhole) Continue(state, target.Head!, target.Piece!.End);
            else BeginHistory(state, isInLog ? target with { Piece = null } : target, lost);
        }
    }

    // The writer of the last piece is gone if this server has followed it, and leads now. But after a start,
    // this cluster may be a copy of an idle one, whose log is the same.
    private void Continue(CommitState state, BackupHistory head, LogPosition end)
    {
        if (_firstTerm <= end.Id.Term || HasEnded(head, pieces: 1.5)) Write(state, head.Id, end);
    }

    private bool HasEnded(BackupHistory head, double pieces)
    {
        if (_succession.HasEnded(head, Scheduler.MonotonicClock, pieces * context.PieceInterval)) return true;

        EndRoundAndPause(context.PieceInterval / 2);
        return false;
    }

    private void BeginHistory(CommitState state, TargetEnd target, HistoryId? lost)
    {
        var head = target.Head;
        if (head is not null && head.Id != lost)
        {
            if (!HasEnded(head, pieces: 2.5)) return;
            if (target.Piece is { } last) _succession.RefuseFork(state, last);
        }

        var history = new HistoryId((head?.Id.Number ?? 0) + 1, state.Founding, _term!.Value);
        context.Log.Info(
            LogId.BackupHistoryBegun, "raft {0}: backups go to the new history {1}/{2} in {3}{4}",
            context.Settings.Server, context.Settings.Group, history, context.Target.Location,
            head is null ? "" : $", because this server's log does not continue {head.Id}");
        Write(state, history, new LogPosition(state.Commit, Checksum: 0));
    }

    private void Write(CommitState state, HistoryId history, LogPosition end)
    {
        _succession.EndWatch();
        _writer = new PieceWriter(context, history, end);
        foreach (var listener in listeners) listener.Tell(new ShippingBegun(_term!.Value, history));
        Collect(state, []);
    }

    private void Collect(CommitState state, List<LogEntry> entries, int bytes = 0)
    {
        var reached = entries.Count > 0 ? entries[^1].Index : _writer!.End.Id.Index;
        if (reached >= state.Commit.Index)
        {
            Store(state, entries, _roundBegan!.Value);
        }
        else if (bytes >= PieceBytesMax
            && entries.FindLast(entry => entry.Time is not null)?.Time is { } time)
        {
            // The rest was acknowledged after the last of these entries was created.
            _isWanted = true;
            Store(state, entries, time.AddMilliseconds(-1));
        }
        else
        {
            Read(state, reached.Next, state.Commit.Index, read =>
            {
                entries.AddRange(read);
                if (read.IsEmpty) OnCompacted(state);
                else Collect(state, entries, bytes + read.RecordBytes);
            });
        }
    }

    private void OnCompacted(CommitState state)
    {
        var lost = _writer!.History;
        Leave();
        ChooseHistory(state, lost);
    }

    private void Store(CommitState state, List<LogEntry> entries, DateTimeOffset time)
    {
        var piece = _writer!.Append(entries, time, state);
        context.Succeed(BackupJob.Log);
        context.Health.OnShipped(piece);
        foreach (var listener in listeners) listener.Tell(new Shipped(piece));
        LargeTarget.WriteNote(context);
        EndRound();
    }

    private void Read(CommitState state, LogIndex from, LogIndex to, Action<LogSlice> then)
    {
        _onRead = then;
        log.Tell(new ReadLog(from, to, ReadBytesMax, Token: nameof(LogShipper))
        {
            Replaceable = state.Replaceable,
        });
    }

    private sealed record RoundDue : INoSerializationVerificationNeeded;
}
