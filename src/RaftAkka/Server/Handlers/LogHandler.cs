using RaftAkka.Log;
using RaftAkka.Server.Roles;

namespace RaftAkka.Server.Handlers;

/// <summary>Takes the reports of the log and its disk.</summary>
internal sealed class LogHandler(RoleContext context) : IMessageHandler
{
    public bool TryHandle(object message, Role role)
    {
        switch (message)
        {
            case LogWritten written:
                context.Disk.OnWritten();
                context.Server.OnDurable(written.Through);
                context.Disk.Check();
                role.OnLogWritten();
                return true;
            case LogRead read:
                context.Applier.OnLogRead(read);
                role.OnLogRead(read);
                return true;
            case LogOutOfSpace full:
                context.Disk.OnFull(full);
                context.Snapshots.FreeSpace();
                role.OnCompacted();
                return true;
            case LogHasSpace:
                context.Disk.OnSpace();
                return true;
            case DirectoryMoved moved:
                context.Disk.OnMoved(moved);
                return true;
            default:
                return false;
        }
    }
}
