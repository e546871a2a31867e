using Akka.Actor;
using RaftAkka.Log;
using RaftAkka.Machine;
using RaftAkka.Peers;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Membership;
using RaftAkka.Protocol.Messages.Clients;
using RaftAkka.Server.Healing;
using RaftAkka.Server.Messages;
using RaftAkka.Server.State;
using RaftAkka.Snapshots;

namespace RaftAkka.Server.Roles;

/// <summary>
/// Recovers the log and the snapshots. Until then the server makes no promises, and ignores messages from
/// peers. A server whose log is damaged stays in this role until the cluster gives it a new identity.
/// </summary>
internal sealed class Recovering(RoleContext context) : Role(context)
{
    private LogOpened? _log;
    private SnapshotsOpened? _snapshots;
    private LogIdentity? _identity;

    public override ServerRole Name => ServerRole.Recovering;

    public override bool HearsPeers => false;

    public override void Begin()
    {
        var start = Server.Parts.Start;
        if (start.Damage is not null)
        {
            AwaitMachine();
            return;
        }

        _identity = new LogIdentity(Server.Settings.Cluster, Server.Settings.Group, Server.Id);
        Server.Parts.Log.Tell(new OpenLog(_identity)
        {
            NewDisk = start.NewDisk ?? new DiskId(Server.Parts.Start.Incarnation),
            SetsAside = start.NewDisk is not null,
            OldDataLabel = new DiskId(start.Incarnation),
            AcceptsId = start.AcceptsId,
        });
    }

    public override void Receive(object message)
    {
        switch (message)
        {
            case LogOpened opened:
                // Not earlier: it deletes incomplete snapshots, and a log that is missing beside one was lost.
                _log = opened;
                Server.Parts.Snapshots.Tell(
                    new OpenSnapshots(_identity!, Server.Settings.Heals, LostState.MayFetch(Server.Settings, opened)));
                break;
            case LogHasOtherId other:
                Server.Parts.Observer.Tell(new RestartAs(other.Id, NewDisk: null));
                break;
            case SnapshotsOpened opened:
                _snapshots = opened;
                AwaitMachine();
                break;
            case MachineCreated:
                OnMachineCreated();
                break;
            case ValidatedQueries(var read):
                // This includes stale reads, as there is no state yet.
                Server.Refuse(Sender, read.Batch, RefusalReason.NotLeader, "");
                break;
            case TakeSnapshot:
                Sender.Tell(new SnapshotTaken(
                    Server.Id, LogIndex.Zero, "it is still recovering its log; try again later"));
                break;
            case PeerConnectionLost or PeerUnreachable:
                break;
            default:
                Frame.ReceiveInEveryRole(message);
                break;
        }
    }

    // The server must know its machine's kind before it takes part, and the constructor may be slow.
    private void AwaitMachine()
    {
        if (Server.Parts.Features is { IsValueCreated: false })
            Server.Parts.Machine.Tell(new AskMachineCreated());
        else
            OnMachineCreated();
    }

    private void OnMachineCreated()
    {
        Context.Kinds.Begin(_snapshots);
        if (Server.Parts.Start.Damage is null)
        {
            Recover(_log!, _snapshots!);
            return;
        }

        Context.Applicant.Begin(oldData: null);
        Server.Parts.Observer.Tell(new ServerReady(LogIndex.Zero));
    }

    private void Recover(LogOpened opened, SnapshotsOpened snapshots)
    {
        State.Recover(opened, Server.Memory.Cache);
        var lost = LostState.Find(Server.Settings, opened, snapshots);
        Members.Recover(opened, lost ?? snapshots.Newest);
        if (lost is null) Context.Snapshots.Recover(snapshots.Newest);
        else Context.Snapshots.RecoverLost();
        Server.Events.Recovered(opened, Context.Snapshots.Newest);
        Context.Doubt.Recover(opened);
        Context.Replica.Recover(snapshots, isLost: lost is not null);
        Context.Applier.EarlierEnd = snapshots.JournalEnd;
        Server.State.Stored = (snapshots.Newest?.StateStart ?? 0, opened.LastLoss);
        Server.State.Restored = snapshots.Restored;
        if (Members.AddressProblem is { } problem) Server.Events.AddressesDiffer(problem);

        Context.Starter.OnRecovered();
        Context.Applicant.Begin(opened.OldData);
        Context.VoteLease.Grant(Server.Now);

        if (!State.HasNextTerm) Server.Events.TermIsImpossible(State.Term);

        // A single server needs no votes from others.
        var isAlone = Identity.IsVoter && Members.Others.Length == 0;
        if (isAlone && State.HasNextTerm && Context.Starter.Decision.MayCampaign) Frame.BecomeCandidate();
        else Frame.BecomeFollower(leader: null);
        Server.Parts.Observer.Tell(new ServerReady(State.Log.Last.Index));
    }
}
