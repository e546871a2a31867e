using RaftAkka.Protocol;
using RaftAkka.Protocol.Rules;
using RaftAkka.Settings;

namespace RaftAkka.Server.Startup;

/// <summary>
/// The error message for a backup target that lacks one of the node's groups, with all ways to fix that.
/// </summary>
/// <param name="settings">The server's settings.</param>
/// <param name="restore">The restore mode that those settings select.</param>
internal sealed class MissingGroupText(RaftNodeSettings settings, RestoreSetting restore)
{
    public string Of(GroupName missing, SiblingGroup present) =>
        $"{settings.BackupTarget} has backups of group {present.Group}, but none of group {missing}, and "
        + $"both are empty on this node. So it restores neither, and bootstraps neither: {missing} would "
        + "lack its data. If the target is a copy, complete it. To begin all groups empty, set another "
        + $"backup.target. If {missing} is new, or was lost before its first backup, stop this node, run "
        + $"'{RestoreCommand.For(settings, present)}', and start it again. Do that on one node "
        + $"only. {Beginning(missing)}";

    private string Beginning(GroupName missing)
    {
        var begins = restore == RestoreSetting.Required
            ? $"Once the other groups are restored, turn backup.restore off, and {missing} may begin empty."
            : $"Then {missing} may begin empty.";

        // Mention init, because an application does not bootstrap a journal that its leases group remembers.
        return settings.Founder == FounderKind.Application
            ? $"{begins} If it still waits, run 'raftakka-journal init --cluster {settings.Cluster} --seed "
                + $"{settings.OwnAddress}'."
            : begins;
    }
}
