using Akka.Actor;
using RaftAkka.Digests;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Messages.Peers;
using RaftAkka.Server.State;
using RaftAkka.Snapshots;

namespace RaftAkka.Server.StateMachine;

/// <summary>
/// A server's own part in the comparison of replicas, in every role: it digests its state at the index that
/// the leader names, and takes the consequences of the verdict.
/// </summary>
internal sealed class OwnReplica(ServerContext server, Applier applier)
{
    private AskDigest? _asked;
    private bool _isCopy;
    private string _loggedFailure = "";

    public ReplicaState State { get; private set; } = ReplicaState.NotCompared;

    /// <summary>The index of the last verdict; 0 if there was none.</summary>
    public LogIndex ComparedIndex { get; private set; }

    /// <summary>A difference that does not stop the server, for the operator; otherwise null.</summary>
    public string? Difference { get; private set; }

    /// <summary>The digest for the latest request; null while it is being computed.</summary>
    public Digest? Digest { get; private set; }

    public ComparisonSchedule Schedule { get; } = new(server.Settings.VerifyInterval, server.Now);

    public bool IsOutvoted => State == ReplicaState.Outvoted;

    /// <summary>Call at the start, after the machine has got the newest snapshot.</summary>
    public void Recover(LogIndex? outvotedAt)
    {
        if (outvotedAt is { } index) Suspend(index, "differs from the other servers");
        else if (server.State.Log.Last.Index > LogIndex.Zero) State = ReplicaState.Restored;
    }

    /// <summary>Call when the leader's snapshot replaces the state.</summary>
    public void OnInstalled(LogIndex snapshot)
    {
        if (IsOutvoted)
        {
            server.Parts.Snapshots.Tell(new MarkOutvoted(null));
            server.MachineHealth.Divergence = null;
            server.Events.ReplacesWrongState(snapshot);
        }

        (State, Difference, Digest, _asked, _isCopy) = (ReplicaState.Restored, null, null, null, true);
    }

    public void OnAsk(AskDigest ask)
    {
        if (ask.Header.Term != server.State.Term) return;
        if (_asked?.Header.Term == ask.Header.Term && _asked.Round >= ask.Round)
        {
            Reply();
            return;
        }

        (_asked, Digest) = (ask, null);
        Schedule.OnComparison(server.Now);
        if (server.MachineHealth.Suspension is null) applier.Schedule(new CaptureDigest(ask));
        else OnComputed(new DigestComputed(ask, Digest.None("its state machine is suspended")));
    }

    public void OnComputed(DigestComputed computed)
    {
        if (computed.Duration > TimeSpan.Zero) Schedule.OnDigest(computed.Duration);
        if (!ReferenceEquals(computed.Ask, _asked)) return;

        Digest = computed.Digest with { IsCopy = _isCopy };
        if (Digest is { HasHash: false, IsTemporary: false, Problem: var failure }
            && failure != _loggedFailure && server.MachineHealth.Suspension is null)
            server.Events.HasNoDigest(_loggedFailure = failure);
        Reply();
    }

    public void OnVerdict(DigestVerdict verdict)
    {
        if (_asked is not { } ask || (ask.Header, ask.Round) != (verdict.Header, verdict.Round)) return;
        if (IsOutvoted || Digest is null) return;

        if (verdict.IsConfirmed) _isCopy = false;
        switch (verdict.State)
        {
            case ReplicaState.Equal:
                (State, ComparedIndex, Difference) = (ReplicaState.Equal, ask.Index, null);
                break;
            case ReplicaState.Differs:
                Difference = ServerProblems.StateDiffers(server.Id, ask.Index, verdict.Remark);
                if (State != ReplicaState.Differs) server.Events.StateDiffers(Difference);
                (State, ComparedIndex) = (ReplicaState.Differs, ask.Index);
                break;
            case ReplicaState.Outvoted:
                server.Parts.Snapshots.Tell(new MarkOutvoted(ask.Index));
                Suspend(ask.Index, verdict.Remark);
                break;
            case ReplicaState.NotCompared when State == ReplicaState.Restored:
                State = ReplicaState.NotCompared;
                break;
        }
    }

    private void Suspend(LogIndex index, string remark)
    {
        (State, ComparedIndex, Difference) = (ReplicaState.Outvoted, index, null);
        var problem = ServerProblems.IsOutvoted(server.Id, index, remark);
        server.Events.StateDiffers(problem);
        applier.OnOutvoted(problem);
    }

    private void Reply()
    {
        if (_asked is not { Header: var leader } || Digest is null) return;

        if (leader.Sender != server.Id && leader.Term == server.State.Term)
            server.Tell(leader.Sender, new DigestReply(server.Header, _asked.Round, Digest));
    }
}
