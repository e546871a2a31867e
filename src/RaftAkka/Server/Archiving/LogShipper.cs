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
/// every write that was acknowledged before that time. No write waits for this actor, and a compaction waits
/// only a while: if the next entries are gone, a new history begins.
/// </summary>
/// <remarks>
/// A server that has lost its leadership still stores the entries that it has committed, because there may be
/// no next leader. It only continues a history, and never begins one.
/// </remarks>
/// <param name="context">The server and the target.</param>
/// <param name="log">The log's actor.</param>
/// <param name="listeners">The actors that learn of its history and its pieces.</param>
internal sealed class LogShipper(ArchivingContext context, IActorRef log, IActorRef[] listeners)
    : UntypedActor
{
    // Writes wait while the log's thread reads.
    private const int ReadBytesMax = 256 * 1024;
    private const int PieceBytesMax = 4 * 1024 * 1024;

    // For how many intervals between pieces a history must be silent before this server writes after it.
    private const double OwnWatch = 1.5;
    private const double PredecessorsWatch = 2.5;

    private readonly TargetSuccession _succession = new(context);
    private Tenure _tenure = new Tenure.Following();
    private RoundStep _step = new RoundStep.Resting();
    private NextRound _next;
    private ICancelable? _timer;
    private EntryId _finished = EntryId.Zero;   // The end of the last leadership that needs no more work.
    private Term? _firstTerm;   // Of the first leader that the server has known since its start.

    public static Props Props(ArchivingContext context, IActorRef log, IActorRef[] listeners) =>
        Akka.Actor.Props.Create(() => new LogShipper(context, log, listeners))
            .WithDispatcher(SnapshotWriter.Dispatcher);

    private static IScheduler Scheduler => Context.System.Scheduler;

    protected override void PostStop() => _timer?.Cancel();

    protected override void OnReceive(object message)
    {
        switch (message, _step)
        {
            case (ViewChanged changed, _): OnView(changed.View); break;
            case (RoundDue or HurryUp, _): BeginRound(); break;
            case (ShipNow, _):
                (_tenure as Tenure.Writing)?.Writer.Seal();
                BeginRound();
                break;
            case (ChooseAgain, _):
                if (_tenure is Tenure.Writing(var term, var writer))
                    _tenure = new Tenure.Doubting(term, writer);
                break;
            case (LeadershipConfirmed, RoundStep.Confirming(var began)):
                _step = new RoundStep.AskingCommit(began);
                context.Server.Tell(new AskCommitState());
                break;
            case (LeadershipNotConfirmed, RoundStep.Confirming):
                _step = new RoundStep.AskingRest();
                context.Server.Tell(new AskCommitState());
                break;
            case (CommitState { Leads: not null } state, RoundStep.AskingCommit(var began)):
                Attempt(() => OnLeading(new Round(state, began)));
                break;
            case (CommitState state, _): OnNotLeading(new Round(state, Confirmed: null)); break;
            case (LogRead read, RoundStep.Comparing step): Attempt(() => OnRead(step, read.Entries)); break;
            case (LogRead read, RoundStep.Collecting step): Attempt(() => OnRead(step, read.Entries)); break;
            default: Unhandled(message); break;
        }
    }

    private void OnView(ClusterView view)
    {
        if (view.Leader is not null) _firstTerm ??= view.Term;
        Term? leads = view.Leader == context.Settings.Server ? view.Term : null;
        if (leads != _tenure.Term) BeginRound();
    }

    private void BeginRound()
    {
        if (_step is not RoundStep.Resting)
        {
            _next = NextRound.AtOnce;
            return;
        }

        SetTimer(context.PieceInterval);
        _step = new RoundStep.Confirming(BackupName.Truncate(Scheduler.Now));
        context.Server.Tell(ConfirmLeadership.Instance);
    }

    private void EndRound()
    {
        if (_next == NextRound.AtOnce) BeginNextRound();
        else _step = new RoundStep.Resting();
    }

    private void BeginNextRound()
    {
        (_step, _next) = (new RoundStep.Resting(), NextRound.OnTimer);
        BeginRound();
    }

    private void EndRoundAndPause(TimeSpan pause)
    {
        _next = NextRound.OnTimer;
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

    private void OnNotLeading(Round round)
    {
        // After a failed attempt, a leader that has committed in a later term takes over.
        var isTakenOver = _tenure is Tenure.Finishing && context.Health.FailureOf(BackupJob.Log) is not null
            && round.State.Commit.Term > round.Through.Term;
        if (isTakenOver || round.Through == _finished || round.Through.Index <= context.Health.StoredThrough)
        {
            Finish(round);
            return;
        }

        // A watch of the target that has begun continues.
        var writer = _tenure is Tenure.Writing present and not Tenure.Doubting ? present.Writer : null;
        if (_tenure is Tenure.Writing) LeaveFor(new Tenure.Finishing());
        else _tenure = new Tenure.Finishing();
        Attempt(() =>
        {
            if (writer?.HasLostItsEnd() == false) Collect(new(round, writer, [], Bytes: 0));
            else ChooseHistory(round, lost: null);
        });
    }

    private void Finish(Round round)
    {
        _finished = round.Through;
        LeaveFor(new Tenure.Following());
        context.Health.Forget(BackupJob.Log);
        EndRound();
    }

    private void LeaveFor(Tenure next)
    {
        _succession.EndWatch();
        context.Health.OnShippingEnded();
        if (_tenure is Tenure.Writing)
            foreach (var listener in listeners) listener.Tell(new ShippingEnded());
        _tenure = next;
    }

    private void OnLeading(Round round)
    {
        // Another leader may have written meanwhile.
        if (round.State.Leads != _tenure.Term || _tenure is Tenure.Doubting
            || (_tenure is Tenure.Writing present && present.Writer.HasLostItsEnd()))
            LeaveFor(new Tenure.Choosing(round.State.Leads));

        if (_tenure is Tenure.Writing writing) Collect(new(round, writing.Writer, [], Bytes: 0));
        else ChooseHistory(round, lost: null);
    }

    /// <param name="round">The round.</param>
    /// <param name="lost">
    /// The history that this leader has written, and whose next entries it has compacted.
    /// </param>
    private void ChooseHistory(Round round, HistoryId? lost)
    {
        var (state, target) = (round.State, _succession.Read(round.State));
        var comparison = new RoundStep.Comparing(round, target, lost);
        if (target is not { Head: { } head, Piece.End.Id: var end } || head.Id == lost)
            BeginHistory(round, target, lost);
        else if (_tenure is Tenure.Finishing
            && (end.Index >= round.Through.Index || _succession.HasNewPiece(head)))
            Finish(round);
        else if (end.Index > state.Commit.Index)
            OnCompared(comparison, isInLog: false);
        else if (end.Index == state.Base.Index)
            OnCompared(comparison, isInLog: end == state.Base);
        else
            Read(comparison, state, end.Index, end.Index);
    }

    private void OnRead(RoundStep.Comparing step, LogSlice own)
    {
        if (own is [var entry]) OnCompared(step, LogPosition.Of(entry).Matches(step.Target.Piece!.End));
        else BeginHistory(step.Round, step.Target, step.Lost);   // The entry is compacted.
    }

    private void OnCompared(RoundStep.Comparing step, bool isInLog)
    {
        var (round, target, lost) = step;
        if (!isInLog) _succession.OnForked();
        if (isInLog && target.IsWhole) Continue(round, target.Head!, target.Piece!);
        else BeginHistory(round, isInLog ? target with { Piece = null } : target, lost);
    }

    // The writer of the last piece is gone if this server has followed it, and leads now. But after a start,
    // this cluster may be a copy of an idle one, whose log is the same.
    private void Continue(Round round, BackupHistory head, LogPiece last)
    {
        if (!(_firstTerm <= last.End.Id.Term || HasEnded(head, OwnWatch))) return;

        Write(round, new PieceWriter(context, head, last));
    }

    private bool HasEnded(BackupHistory head, double pieces)
    {
        if (_succession.HasEnded(head, Scheduler.MonotonicClock, pieces * context.PieceInterval)) return true;

        EndRoundAndPause(context.PieceInterval / 2);
        return false;
    }

    private void BeginHistory(Round round, TargetEnd target, HistoryId? lost)
    {
        if (round.Confirmed is not { } time)
        {
            Finish(round);
            return;
        }

        var (state, head) = (round.State, target.Head);
        if (head is not null && head.Id != lost)
        {
            // A history of this cluster gets the same watch as for its continuation, which a stop can await.
            if (!HasEnded(head, target.Piece is null ? PredecessorsWatch : OwnWatch)) return;
            if (target.Piece is { } last) _succession.RefuseFork(state, last);
        }

        var history = new HistoryId((head?.Id.Number ?? 0) + 1, state.Founding, state.Leads!.Value);
        context.Log.Info(
            LogId.BackupHistoryBegun, "raft {0}: backups go to the new history {1}/{2} in {3}{4}",
            context.Settings.Server, context.Settings.Group, history, context.Target.Location,
            head is null ? "" : $", because this server's log does not continue {head.Id}");
        Write(round, new PieceWriter(context, history, new LogPosition(state.Commit, Checksum: 0), time));
    }

    private void Write(Round round, PieceWriter writer)
    {
        if (_tenure is Tenure.Choosing(var term))
        {
            LeaveFor(new Tenure.Writing(term, writer));
            foreach (var listener in listeners) listener.Tell(new ShippingBegun(term!.Value, writer.History));
        }

        Collect(new(round, writer, [], Bytes: 0));
    }

    private void Collect(RoundStep.Collecting step)
    {
        var (round, writer, entries, bytes) = step;
        var reached = entries.Count > 0 ? entries[^1].Index : writer.End.Id.Index;
        var isComplete = reached >= round.Through.Index;
        if (round.Confirmed is { } began && writer.IsAfter(began) && !writer.IsAfter(round.State.Clock))
        {
            // The round has stalled since before the last leader's piece. Its time would look like a step.
            BeginNextRound();
        }
        else if (isComplete && entries.Count == 0 && round.Confirmed is { } time && writer.NeedsEntry(time))
        {
            context.Server.Tell(new Propose(Batch: 0, EntryKind.NoOp, Payload: default), ActorRefs.Nobody);
            EndRoundAndPause(context.PieceInterval / 2);
        }
        else if (isComplete)
        {
            Store(step, round.Confirmed);
            if (_tenure is Tenure.Finishing) Finish(round);
            else EndRound();
        }
        else if (bytes >= PieceBytesMax && entries.Exists(entry => entry.Time is not null))
        {
            Store(step, confirmed: null);
            if (_tenure is Tenure.Finishing) Collect(new(round, writer, [], Bytes: 0));
            else BeginNextRound();
        }
        else
        {
            Read(step, round.State, reached.Next, round.Through.Index);
        }
    }

    private void OnRead(RoundStep.Collecting step, LogSlice read)
    {
        step.Entries.AddRange(read);
        if (!read.IsEmpty) Collect(step with { Bytes = step.Bytes + read.RecordBytes });
        else if (_tenure is Tenure.Finishing) Finish(step.Round);
        else OnCompacted(step.Round, lost: step.Writer.History);
    }

    private void OnCompacted(Round round, HistoryId lost)
    {
        LeaveFor(new Tenure.Choosing(_tenure.Term));
        ChooseHistory(round, lost);
    }

    private void Store(RoundStep.Collecting step, DateTimeOffset? confirmed)
    {
        var piece = step.Writer.Append(step.Entries, confirmed, step.Round.State);
        context.Succeed(BackupJob.Log);
        context.Health.OnShipped(piece, step.Writer.After);
        foreach (var listener in listeners) listener.Tell(new Shipped(piece));
        if (_tenure is Tenure.Writing) LargeTarget.WriteNote(context);
    }

    private void Read(RoundStep step, CommitState state, LogIndex from, LogIndex to)
    {
        _step = step;
        log.Tell(new ReadLog(from, to, ReadBytesMax, Token: nameof(LogShipper))
        {
            Replaceable = state.Replaceable,
        });
    }

    private sealed record RoundDue : INoSerializationVerificationNeeded;
}
