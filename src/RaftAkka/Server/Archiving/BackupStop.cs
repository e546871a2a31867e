using Akka.Actor;
using RaftAkka.Dispatch;
using RaftAkka.Protocol;
using RaftAkka.Server.Messages;
using RaftAkka.Server.State;
using RaftAkka.Telemetry;

namespace RaftAkka.Server.Archiving;

/// <summary>
/// Completes the backups before a server stops, within a time limit. Each write is acknowledged by a leader,
/// so the target has all of them if each server waits for the entries that it has committed as a leader. This
/// needs no majority, and so also works for the last server, and for servers that stop together.
/// </summary>
internal sealed class BackupStop(ArchivingContext context, ILogArchive archive) : UntypedActor
{
    /// <summary>
    /// It covers a leader's watch of the target after a start, which takes 7.5 s by default. Supervisors
    /// commonly kill a process after 10 s.
    /// </summary>
    public static readonly TimeSpan Limit = TimeSpan.FromSeconds(8);

    // The rest is for the last piece, which is small, because the shipper hurries all the time.
    private static readonly TimeSpan FullBackupLimit = TimeSpan.FromSeconds(7.5);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(200);

    private readonly List<IActorRef> _waiting = [];
    private Stage _stage;
    private TimeSpan _began;
    private TimeSpan _leaderSeen;
    private ICancelable? _timer;

    private enum Stage
    {
        Serving,

        /// <summary>
        /// A log restores nothing without a full backup. That needs a majority, and so does a new history.
        /// </summary>
        AwaitingFullBackup,

        /// <summary>The server acknowledges no more writes, and the shipper stores the last ones.</summary>
        AwaitingLog,
        Done,
    }

    private static TimeSpan Now => Context.System.Scheduler.MonotonicClock;

    // The timeout of a phase of Akka's shutdown may be shorter than the limit.
    protected override void PostStop()
    {
        _timer?.Cancel();
        if (_stage is Stage.AwaitingFullBackup or Stage.AwaitingLog) Warn("all that it has acknowledged");
    }

    protected override void OnReceive(object message)
    {
        switch (message, _stage)
        {
            case (FinishBackups, Stage.Serving):
                (_stage, _began, _leaderSeen) = (Stage.AwaitingFullBackup, Now, Now);
                _waiting.Add(Sender);
                Poll();
                break;
            case (FinishBackups, Stage.Done): Sender.Tell(ReadyToStop.Instance); break;
            case (FinishBackups, _): _waiting.Add(Sender); break;
            case (PollDue, Stage.AwaitingFullBackup or Stage.AwaitingLog): Poll(); break;
            case (CommitState state, Stage.AwaitingFullBackup): CheckFullBackup(state); break;
            case (Retired retired, Stage.AwaitingLog): CheckLog(retired.CommittedAsLeader); break;
            case (Shipped, Stage.AwaitingLog): Poll(); break;
            case (Shipped or ShippingBegun or ShippingEnded or PollDue or Retired, _): break;
            default: Unhandled(message); break;
        }
    }

    private void Poll() =>
        context.Server.Tell(_stage == Stage.AwaitingLog ? new Retire() : new AskCommitState());

    private void CheckFullBackup(CommitState state)
    {
        if (state.KnowsLeader) _leaderSeen = Now;
        var mayCome = state.Commit.Index > LogIndex.Zero && Now - _began < FullBackupLimit
            && Now - _leaderSeen < 2 * context.Settings.ElectionTimeoutMax;

        // A leader that does not write yet may find that its log does not continue the latest history.
        var health = context.Health;
        var mayBeNeeded = !health.IsLatestRestorable || (state.Leads is not null && !health.IsWriter);
        if (mayCome && mayBeNeeded && !health.IsShutOut)
        {
            HurryAndPoll();
            return;
        }

        _stage = Stage.AwaitingLog;
        Poll();
    }

    private void CheckLog(LogIndex acknowledged)
    {
        var isStored = archive.StoredThrough >= acknowledged;
        if (!isStored && Now - _began < Limit && !context.Health.IsShutOut)
        {
            HurryAndPoll();
            return;
        }

        if (!isStored) Warn($"the log up to entry {acknowledged}");
        else if (acknowledged > LogIndex.Zero && !context.Health.IsLatestRestorable) Warn("a full backup");
        _stage = Stage.Done;
        foreach (var requester in _waiting) requester.Tell(ReadyToStop.Instance);
    }

    private void HurryAndPoll()
    {
        archive.Hurry();
        _timer?.Cancel();
        _timer = Context.System.Scheduler.TellAfter(PollInterval, Self, new PollDue());
    }

    private void Warn(string missing) => context.Log.Warning(
        LogId.BackupsUnfinished,
        "raft {0}: the server stops before it has found {1} in {2}, so a restore may lack acknowledged "
        + "writes. Keep the volumes until the status of a later leader shows them as restorable.",
        context.Settings.Server, missing, context.Target.Location);

    private sealed record PollDue : INoSerializationVerificationNeeded;
}
