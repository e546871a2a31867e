using RaftAkka.Protocol;
using RaftAkka.Protocol.Membership;

namespace RaftAkka.TestKit.Checks;

/// <summary>Servers whose disks were reset to an earlier state.</summary>
internal sealed partial class ProtocolChecks
{
    /// <summary>A copy of the checks' current record of a server.</summary>
    public ServerShadow CopyOf(ServerId server) => _servers[server].Copy();

    /// <summary>
    /// Whether a rollback of a server loses nothing: since the copy, it has promised no new term, vote or uncommitted
    /// entry, and a majority without it stores all committed entries.
    /// </summary>
    public bool OutlivesRollback(ServerShadow before)
    {
        var now = _servers[before.Server];
        if (now.State != before.State || now.DurableState != before.DurableState || now.State != now.DurableState) return false;
        if (now.Recoveries != before.Recoveries || now.Submitted.LastIndex > CommittedIndex) return false;
        if (!IsMembershipSettled || _configurations.Latest(before.Submitted).Entry != _configurations.Latest(now.Submitted).Entry)
            return false;

        var stamp = StampOf(CommittedIndex);
        return Members.HasMajority(voter => voter != before.Server && _servers[voter].Durable.Holds(CommittedIndex, stamp));
    }

    // A member does not count if the configuration marks its disk as rolled back.
    private static bool CountsIn(Configuration members, ServerId voter) => members.Find(voter)?.Disk != DiskId.RolledBack;

    public void OnRolledBack(ServerShadow before) => _servers[before.Server].RollBackTo(before);
}
