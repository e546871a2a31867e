using RaftAkka.Digests;
using RaftAkka.Machine;
using RaftAkka.Server.Roles;
using RaftAkka.Server.StateMachine;

namespace RaftAkka.Server.Handlers;

/// <summary>Takes the reports of the state machine.</summary>
internal sealed class MachineHandler(RoleContext context) : IMessageHandler
{
    private Applier Applier => context.Applier;

    public bool TryHandle(object message, Role role)
    {
        switch (message)
        {
            case Applied applied:
                context.Snapshots.OnApplied(bytes: Applier.OnApplied(applied), applied.WantsSnapshot);

                // From an earlier snapshot, a restarted server would answer stale reads without passwords.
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
                context.Replica.OnComputed(computed);
                return true;
            default:
                return false;
        }
    }

    private void OnBacklog(BacklogMeasured measured)
    {
        Applier.Backlog.OnMeasured(measured.Backlog);
        if (context.Server.MachineHealth.Suspension is null)
            context.Snapshots.OnApplied(bytes: 0, measured.WantsSnapshot);
        Applier.Dispatch();
    }
}
