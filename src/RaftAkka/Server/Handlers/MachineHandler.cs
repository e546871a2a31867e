using RaftAkka.Digests;
using RaftAkka.Machine;
using RaftAkka.Server.Roles;
using RaftAkka.Server.StateMachine;

namespace RaftAkka.Server.Handlers;

/// <summary>Handles the messages from the state machine.</summary>
internal sealed class MachineHandler(RoleContext context) : IMessageHandler
{
    private Applier Applier => context.Applier;

    public bool TryHandle(object message, Role role)
    {
        switch (message)
        {
            case Applied applied:
                context.Snapshots.OnApplied(bytes: Applier.OnApplied(applied), applied.WantsSnapshot);

                // Take a snapshot soon: a server that restarts from an earlier one would answer stale reads
                // without requiring a login.
                if (applied.TurnsLoginOn) context.Snapshots.TakeSoon();
                context.Kinds.OnApplied(applied.Through, context.Snapshots.Newest);
                Applier.Dispatch();
                return true;
            case BacklogMeasured measured:
                OnBacklog(measured);
                return true;
            case MachineSuspended suspended:
                Applier.OnSuspended(suspended);
                return true;
            case ClientsNotServed clients:
                Applier.OnNotServed(clients);
                return true;
            case DigestComputed computed:
                OnDigest(computed);
                return true;
            default:
                return false;
        }
    }

    private void OnDigest(DigestComputed computed)
    {
        context.Replica.OnComputed(computed);
        switch (Applier.Replay.Judge(computed))
        {
            case ReplayVerdict.None:
                return;
            case ReplayVerdict.Contradicted:
                context.Replica.OnContradicted(computed.Ask.Index);
                return;
            case ReplayVerdict.Accepted:
                context.Server.State.InheritedThrough = computed.Ask.Index;
                context.Snapshots.TakeSoon();   // Then the setting can go.
                break;
            case ReplayVerdict.Continue:
                context.Snapshots.OnApplied(bytes: 0);   // The next check may begin at once.
                break;
        }

        Applier.Dispatch();
    }

    private void OnBacklog(BacklogMeasured measured)
    {
        Applier.Backlog.OnMeasured(measured.Backlog);
        if (context.Server.MachineHealth.Suspension is null)
            context.Snapshots.OnApplied(bytes: 0, measured.WantsSnapshot);
        Applier.Dispatch();
    }
}
