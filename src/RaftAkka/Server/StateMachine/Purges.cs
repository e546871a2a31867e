using Akka.Actor;
using RaftAkka.Log;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Messages.Clients;
using RaftAkka.Server.State;
using RaftAkka.Snapshots;

namespace RaftAkka.Server.StateMachine;

/// <summary>
/// Removes deleted data from this server's files. Each request visits the state and then the log, and takes
/// the step that their files need next. So a client that gives up leaves nothing to undo. The steps are a
/// full compaction, a new manifest of the engine, a checkpoint, and deleting older snapshots and segments.
/// The last two wait a limited time for the backups, which may still need those files.
/// </summary>
internal sealed class Purges(ServerContext server, Applier applier, SnapshotKeeper snapshots)
{
    private bool _wasReadByBackup;   // When the latest request came.

    private EntryId Newest => snapshots.Newest?.Last ?? EntryId.Zero;

    public void OnRequest(LogIndex through, IActorRef requester)
    {
        _wasReadByBackup = RecallSnapshot();
        var isBehind = LogIndex.Min(applier.AppliedIndex, server.State.Ledger.Durable) < through;
        if (isBehind || snapshots.Obstacle is not null) Answer(requester, snapshots.Obstacle);
        else server.Parts.Snapshots.Tell(new PurgeState(through, Newest, requester));
    }

    public void OnState(StatePurging state)
    {
        var (through, _, requester) = state.Request;
        if (state.Stage == PurgeStage.NeedsCheckpoint) snapshots.TakeIfNew();
        if ((state.Problem ?? ProblemOf(state.Stage)) is { } problem) Answer(requester, problem);
        else server.Parts.Log.Tell(new PurgeLog(through, requester, state.Stage == PurgeStage.Clean));
    }

    /// <returns>Whether the log was compacted.</returns>
    public bool OnLog(LogPurging log)
    {
        var (_, requester, isStateClean) = log.Request;
        Answer(requester, log.Problem, isStateClean && log is { LastOldEntry: null, Problem: null });

        // The log goes last: a follower that needs it would hold on to a snapshot with deleted data.
        if (!isStateClean || log.LastOldEntry is not { } last) return false;

        if (last > Newest.Index)
        {
            snapshots.TakeIfNew();
            return false;
        }

        if (snapshots.Archive is { } archive && archive.StoredThrough <= last) archive.Hurry();
        return snapshots.CompactOnceStored(last);
    }

    private bool RecallSnapshot() => snapshots.Archive?.RecallSnapshotBefore(Newest.Index) == true;

    private string? ProblemOf(PurgeStage stage) => stage switch
    {
        PurgeStage.NeedsCheckpoint => snapshots.Problem,
        PurgeStage.OlderIsRead when !_wasReadByBackup && !RecallSnapshot() =>
            "a backup or a transfer still reads an older snapshot",
        _ => null,
    };

    private void Answer(IActorRef requester, string? problem, bool isDone = false) => requester.Tell(
        new SnapshotTaken(server.Id, applier.AppliedIndex, problem ?? "") { IsPurged = isDone });
}
