using Akka.Actor;
using RaftAkka.Backups;
using RaftAkka.Dispatch;
using RaftAkka.Log;
using RaftAkka.Peers;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Entries;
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
/// <param name="listeners">The actors that get <see cref="Shipped"/> and <see cref="ShippingEnded"/>.</param>
internal sealed class LogShipper(ArchivingContext context, IActorRef log, IActorRef[] listeners)
    : UntypedActor
{
    // Writes wait while the log's thread reads.
    private const int ReadBytesMax = 256 * 1024;
    private const int PieceBytesMax = 4 * 1024 * 1024;

    private readonly TargetSuccession _succession = new(context);
    private ICancelable? _timer;
    private Term? _term;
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
            case ViewChanged { View: var view }:
                if (view.Leader == context.Settings.Server ? view.Term != _term : _term is not null)
                    BeginRound();
                break;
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

    private void BeginRound()
    {
        _isWanted = _roundBegan is not null;
        if (_isWanted) return;

        SetTimer();
        _roundBegan = BackupName.Truncate(Scheduler.Now);
        context.Server.Tell(ConfirmLeadership.Instance);
    }

    private void EndRound()
    {
        (_roundBegan, _onRead) = (null, null);
        if (_isWanted) BeginRound();
    }

    private void EndRoundAndPause()
    {
        _isWanted = false;
        SetTimer();
        EndRound();
    }

    private void SetTimer()
    {
        _timer?.Cancel();
        _timer = Scheduler.TellAfter(context.PieceInterval, Self, new RoundDue());
    }

    private void Attempt(Action step)
    {
        if (!context.Attempt(BackupJob.Log, step)) EndRoundAndPause();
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
        if (state.Leads != _term || _isDoubted) Leave();   // Another leader may have written meanwhile.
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
        var (head, piece) = _succession.Read(state);
        if (piece is not { End: var end } || head!.Id == lost || end.Id.Index > state.Commit.Index)
            BeginHistory(state, head, lost);
        else if (end.Id == state.Base)
            Continue(state, head.Id, end);
        else
            Read(state, end.Id.Index, end.Id.Index, own =>
            {
                if (own is [var entry] && LogPosition.Of(entry).Matches(end)) Continue(state, head.Id, end);
                else BeginHistory(state, head, lost);
            });
    }

    private void BeginHistory(CommitState state, BackupHistory? head, HistoryId? lost)
    {
        if (head is not null && head.Id != lost && !_succession.HasEnded(head, Scheduler.MonotonicClock))
        {
            EndRound();
            return;
        }

        var history = new HistoryId((head?.Id.Number ?? 0) + 1, state.Founding, _term!.Value);
        context.Log.Info(
            LogId.BackupHistoryBegun, "raft {0}: backups go to the new history {1}/{2} in {3}{4}",
            context.Settings.Server, context.Settings.Group, history, context.Target.Location,
            head is null ? "" : $", because this server's log does not continue {head.Id}");
        Continue(state, history, new LogPosition(state.Commit, Checksum: 0));
    }

    private void Continue(CommitState state, HistoryId history, LogPosition end)
    {
        _succession.EndWatch();
        _writer = new PieceWriter(context, history, end);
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
        var piece = _writer!.Append(entries, time, state.Addresses);
        context.Succeed(BackupJob.Log);
        context.Health.OnShipped(piece);
        foreach (var listener in listeners) listener.Tell(new Shipped(_term!.Value, piece));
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
