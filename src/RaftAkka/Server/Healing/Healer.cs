using Akka.Event;
using RaftAkka.Protocol.Engines;
using RaftAkka.Server.State;
using RaftAkka.Settings;
using RaftAkka.Snapshots;
using RaftAkka.Telemetry;

namespace RaftAkka.Server.Healing;

/// <summary>
/// Decides whether a node survives a failure, and how its actors start again. It outlives those actors, so
/// every repair that needs a restart passes through here. The other classes of this folder do the steps.
/// </summary>
/// <remarks>
/// <para>
/// <b>A damaged log.</b> The server has forgotten votes and entries, so it needs a new identity.
/// 1. The log fails with a <c>FoundDamage</c>, and <see cref="OnFailure"/> restarts the actors to read again.
/// 2. If the damage repeats, <see cref="NodeIdentity"/> starts the next server with its log closed.
/// 3. That server's <see cref="Applicant"/> finds the leader. If the <c>JoinRule</c> says so, it makes a
/// <see cref="DiskReservation"/>, and asks for a new identity.
/// 4. On the leader, <see cref="JoinAnswers"/> passes the request to the <see cref="Autopilot"/>, which
/// replaces the member by a learner of the next generation, under the <c>HealingRules</c>.
/// 5. The applicant sees that committed, and <see cref="OnRestartAs"/> restarts the actors under the new id.
/// 6. The log sets the old data aside and starts empty. The old data is deleted once the learner is promoted.
/// </para>
/// <para>
/// <b>A rolled-back or empty directory.</b> The leader's <see cref="RollbackDetection"/>, or the disk id in
/// the configuration, makes the other servers refuse this one. The repair continues at step 3.
/// </para>
/// <para>
/// <b>A damaged state.</b> Log and vote are sound, so the identity stays. <see cref="OnFailure"/> restarts
/// the actors from an older snapshot. If none fits the log, the server starts with a <see cref="LostState"/>,
/// and the leader's <see cref="AutomaticRepairs"/> send it a snapshot through a <see cref="RepairStream"/>.
/// </para>
/// <para>
/// <b>A diverged state.</b> The leader's <see cref="ReplicaComparisons"/> outvote it, and the server's
/// <c>OwnReplica</c> stops serving it. The same stream repairs it, without a restart.
/// </para>
/// <para>
/// <b>Damage that the scrub finds.</b> <see cref="ScrubFindings"/> replaces the file by a new snapshot of the
/// running state. If that is impossible, it sends <see cref="GiveUpLog"/> or <see cref="GiveUpState"/>.
/// </para>
/// <para><b>A silent voter.</b> The <see cref="Autopilot"/> lets a spare take over.</para>
/// </remarks>
internal sealed class Healer(NodeIdentity identity, ILoggingAdapter log)
{
    private static readonly PlannedRestart AfterPause =
        new(SnapshotWriter.ResourcesRetryInterval, IsMachineUsed: false);

    private (Exception Cause, TimeSpan At)? _stateDamage;   // The last restart over a damaged state.

    public NodeIdentity Identity => identity;

    private RaftNodeSettings Settings => identity.Settings;

    /// <summary>Call when one of the node's actors has failed.</summary>
    /// <returns>
    /// The restart that the node needs, unless it is already restarting; null if the node has to stop.
    /// </returns>
    public PlannedRestart? OnFailure(Exception cause, NodeCondition node)
    {
        // RocksDB cannot go on after a failed flush, and a command may be half applied. So the node's actors
        // start again, from the newest checkpoint and the log, as they would in a new process.
        if (StateErrors.LacksFiles(cause) && node.HasStateOnDisk)
        {
            if (node.IsRunning)
                log.Warning(LogId.FileNotOpened, "{0}", StateErrors.Reopening(Settings.Server, cause));
            return AfterPause;
        }

        // Do not restart twice for one exception: the next snapshot store rethrows it if no other server can
        // replace the state.
        if (Settings.Heals && cause != _stateDamage?.Cause && StateErrors.IsDamage(cause))
        {
            if (node.IsRunning) OnStateDamaged(cause, node);
            return AfterPause with { IsMachineUsed = true };
        }

        return identity.TryHeal(cause) ? OnLogDamaged(node) : null;
    }

    /// <returns>The restart that the node needs; null if it has to stop.</returns>
    public PlannedRestart? OnGiveUp(GiveUpLog request, NodeCondition node) =>
        identity.TryHeal(request.Damage) ? OnLogDamaged(node) : null;

    public PlannedRestart OnGiveUp(GiveUpState request, NodeCondition node)
    {
        OnStateDamaged(request.Damage, node);
        return AfterPause with { IsMachineUsed = true };
    }

    /// <summary>Call when the running server asks for a start under another id.</summary>
    public PlannedRestart OnRestartAs(RestartAs restart, NodeCondition node)
    {
        if (restart.NewDisk is not null)
        {
            log.Warning(
                LogId.Rejoining, "raft {0}: the cluster has admitted this server as {1}. It sets its data "
                + "aside, and gets the cluster's.", Settings.Server, restart.Id);

            // Forget any damage to the state, which is moved aside together with the log.
            node.Snapshots.Damage = null;
            _stateDamage = null;
        }

        identity.Change(restart, node.Now);
        return new PlannedRestart(TimeSpan.Zero, restart.IsMachineUsed);
    }

    private PlannedRestart OnLogDamaged(NodeCondition node)
    {
        var (facts, isProven) = identity.Damage;
        if (isProven)
            log.Error(
                LogId.LogDamaged, "raft {0}: {1} The server asks the cluster for a new identity, and leaves "
                + "its data as it is until then. Check the disk.", Settings.Server, facts);
        else log.Warning(LogId.LogDamaged, "raft {0}: {1} Reading it again.", Settings.Server, facts);
        return new PlannedRestart(isProven ? TimeSpan.Zero : Settings.HeartbeatInterval, node.HasBeenReady);
    }

    private void OnStateDamaged(Exception cause, NodeCondition node)
    {
        log.Warning(LogId.StateLost, "{0}", StateErrors.Damaged(Settings.Server, cause));

        // Damage to an unknown file proves nothing about the checkpoints, unless it repeats within an hour.
        var isRepeated = node.Now - _stateDamage?.At < TimeSpan.FromHours(1);
        var isVague = cause is StorageException { DamagedFile: "" } && !isRepeated;
        node.Snapshots.Damage = isVague ? null : cause;
        _stateDamage = (cause, node.Now);
    }
}

/// <summary>What a <see cref="Healer"/> has to know of its node.</summary>
/// <param name="Now">The node's clock.</param>
/// <param name="IsRunning">Whether its actors run, and are not already stopping.</param>
/// <param name="HasBeenReady">Whether its server has ever been ready.</param>
/// <param name="HasStateOnDisk">Whether its state machine has a storage engine.</param>
/// <param name="Snapshots">Its snapshot store, which passes state damage on to the next start.</param>
internal sealed record NodeCondition(
    TimeSpan Now, bool IsRunning, bool HasBeenReady, bool HasStateOnDisk, SnapshotStore Snapshots);

/// <summary>A restart of all actors of a node.</summary>
/// <param name="Delay">The time between the stop and the start.</param>
/// <param name="IsMachineUsed">Whether the present state machine may have applied entries.</param>
internal sealed record PlannedRestart(TimeSpan Delay, bool IsMachineUsed);
