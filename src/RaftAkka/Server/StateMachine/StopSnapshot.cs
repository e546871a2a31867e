using Akka.Actor;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Entries;
using RaftAkka.Server.Membership;
using RaftAkka.Server.Messages;
using RaftAkka.Server.State;
using RaftAkka.Telemetry;

namespace RaftAkka.Server.StateMachine;

/// <summary>
/// Saves the application's state machine before an orderly stop. Otherwise the next release would apply the
/// log's commands again, and a changed rule would change results that clients already have.
/// </summary>
/// <remarks>
/// From the first step of the stop on, the server neither leads nor stores entries, and only learns which of
/// its entries are committed. So if all servers stop under load, the majority that has stored a command also
/// saves its result. Otherwise the followers would apply the last commands again after the restart, and
/// outvote the leader's state.
/// </remarks>
internal sealed class StopSnapshot(
    ServerContext server, SnapshotKeeper snapshots, KindGuard kinds,
    Func<TimeSpan, object, ICancelable> tellSelfAfter)
{
    /// <summary>
    /// The time limit for saving. A host waits 3 s, and the warning must be logged before that.
    /// </summary>
    public static readonly TimeSpan Limit = TimeSpan.FromSeconds(2.8);

    // Limits the wait for the last entries to commit, because the leader may have stopped, too.
    private static readonly TimeSpan CommitWaitMax = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(10);

    private readonly List<IActorRef> _waiting = [];
    private TimeSpan? _began;
    private LogIndex? _requested;
    private ICancelable? _timer;

    /// <summary>
    /// Whether a stop must save a snapshot. Not for the built-in machines, which have feature levels instead.
    /// Nor if the data may belong to another kind of machine, whose log a snapshot must not replace.
    /// </summary>
    public bool IsNeeded => server.Kinds.Own == StateKind.Application && kinds.OwnProblem is null;

    public bool HasBegun => _began is not null;

    private LogIndex Saved => snapshots.Newest?.Last.Index ?? LogIndex.Zero;

    private bool AwaitsCommit =>
        server.State.CommitIndex < server.State.Log.Last.Index && server.View.Current.Leader is not null
        && server.Now - _began < CommitWaitMax;

    // Why the last commands may be acknowledged but unsaved; null if they cannot be. Only the leader that
    // appended the last entries knows that it has not acknowledged them.
    private string? Doubt =>
        server.State.CommittedAsLeader.Term != server.State.Log.Last.Term && MayHaveUnsavedCommands()
            ? "no leader has told it whether its last entries are committed"
            : null;

    /// <summary>Call when the server has retired.</summary>
    /// <param name="host">Gets <see cref="ReadyToStop"/>.</param>
    /// <param name="isDirectoryAway">Whether an operator has moved or wiped the data.</param>
    public void Begin(IActorRef host, bool isDirectoryAway)
    {
        _began ??= server.Now;
        _waiting.Add(host);
        if (isDirectoryAway) End("its data is no longer in its directory");
        else Poll();
    }

    public void Poll()
    {
        if (_waiting.Count == 0) return;

        _timer?.Cancel();
        if (Saved >= _requested) _requested = null;
        if (!AwaitsCommit && Saved >= server.State.CommitIndex) End(Doubt);
        else if (Failure() is { } failure) End(failure);
        else Continue();
    }

    /// <summary>Call when the actor stops. A phase of Akka's shutdown may have a shorter limit.</summary>
    public void OnStopped()
    {
        _timer?.Cancel();
        if (_waiting.Count > 0) End("the stop has not waited for the snapshot");
    }

    // An entry that is not in memory is assumed to hold commands.
    private bool MayHaveUnsavedCommands()
    {
        var log = server.State.Log;
        for (var index = Saved.Next; index <= log.Last.Index; index = index.Next)
            if (log.TryRead(index, index, bytesMax: 0)?[0].Kind
                is null or EntryKind.Commands or EntryKind.LeaderCommand)
                return true;

        return false;
    }

    private string? Failure() =>
        server.MachineHealth.Suspension is not null ? "its state machine is suspended"
        : _requested is not null && !snapshots.IsTaking ? "the snapshot has failed"
        : server.Now - _began < Limit ? null
        : snapshots.IsTaking ? "the snapshot takes longer than a stop may"
        : "it is still applying or checking its log";

    private void Continue()
    {
        var applied = snapshots.Applier.AppliedIndex;
        if (!AwaitsCommit && applied == server.State.CommitIndex
            && snapshots is { IsTaking: false, Obstacle: null })
        {
            _requested = applied;
            snapshots.Take();
        }

        _timer = tellSelfAfter(PollInterval, new PollDue());
    }

    private void End(string? failure)
    {
        // No warning for a diverged server, which has already reported that its state must not be kept.
        if (failure is not null && server.MachineHealth.Divergence is null)
            server.Events.Warn(
                LogId.StateNotSaved,
                $"the server stops without saving its whole state, because {failure}. The next start "
                + $"applies the commands after entry {Saved} again. If the next release changes what a "
                + "command does, first start this release again, and stop it once it serves and no client "
                + "writes. Save a large state before that, with 'raftakka snapshot'.");

        foreach (var host in _waiting) host.Tell(ReadyToStop.Instance);
        _waiting.Clear();
    }

    /// <summary>The timer message that makes the server call <see cref="Poll"/>.</summary>
    internal sealed record PollDue : INoSerializationVerificationNeeded;
}
