using RaftAkka.Protocol;
using RaftAkka.Protocol.Membership;
using RaftAkka.Protocol.Messages.Clients;

namespace RaftAkka.Client;

/// <summary>The members of a cluster.</summary>
/// <param name="Leader">The leader, according to its own report.</param>
/// <param name="Index">The index of the entry with the configuration; 0 if it comes from the settings.</param>
/// <param name="IsSettled">Whether the configuration is committed and not joint, so that no change is in progress.</param>
/// <param name="Members">The members, sorted by id. During a change of voters, the new members.</param>
public sealed record ClusterMembers(
    ServerId Leader, LogIndex Index, bool IsSettled, IReadOnlyList<ClusterMember> Members)
{
    /// <summary>The ids of removed servers, at most 256, sorted. No new server may use them.</summary>
    public IReadOnlyList<ServerId> Removed { get; init; } = [];

    /// <summary>A summary in one line.</summary>
    public override string ToString() =>
        $"{Leader} leads; members of entry {Index}{(IsSettled ? "" : ", changing")}: {string.Join("; ", Members)}"
        + (Removed.Count > 0 ? $"; removed: {string.Join(", ", Removed)}" : "");

    /// <summary>Finds a member by its id, or by the id that it had before a repair.</summary>
    public ClusterMember? Find(ServerId server)
    {
        var id = Generations.Resolve(server, Members.Select(member => member.Server));
        return Members.FirstOrDefault(member => member.Server == id);
    }
}

/// <summary>One member of a cluster.</summary>
/// <param name="Server">Its id.</param>
/// <param name="Address">Its address, <c>host:port</c>.</param>
/// <param name="Role">Its role in the cluster.</param>
/// <param name="Priority">Leadership goes to the member with the greatest priority.</param>
public sealed record ClusterMember(ServerId Server, string Address, MemberRole Role, int Priority)
{
    /// <summary>
    /// Whether the leader has reported the member's progress. False in the answer to a change, and if the member has never
    /// answered. The properties below then have no meaning.
    /// </summary>
    public bool IsProgressKnown { get; init; }

    /// <summary>The last log index that is on the member's disk, as far as the leader knows.</summary>
    public LogIndex Match { get; init; }

    /// <summary>The number of entries in the leader's log that the member does not have.</summary>
    public long Behind { get; init; }

    /// <summary>The received part of a snapshot, in percent; null if the member receives none.</summary>
    public int? SnapshotPercent { get; init; }

    /// <summary>The time since the leader last heard from the member; zero for the leader.</summary>
    public TimeSpan SilentFor { get; init; }

    /// <summary>A short description.</summary>
    public override string ToString() => $"{Server} ({Address}) {Role}, {Behind} behind";

    internal static ClusterMembers Of(MembersReport report) => new(
        report.Server, report.Index, report.IsCommitted && !report.Members.IsJoint,
        [.. report.Members.Members.Select(member => Of(member, report))])
    {
        Removed = report.Members.Removed,
    };

    internal static ClusterMembers Of(MembersChanged changed) => new(
        changed.Leader, changed.Index, IsSettled: true,
        [.. changed.Members.Members.Select(member => new ClusterMember(member.Id, member.Address, member.Role, member.Priority))])
    {
        Removed = changed.Members.Removed,
    };

    private static ClusterMember Of(Member member, MembersReport report)
    {
        var one = new ClusterMember(member.Id, member.Address, member.Role, member.Priority);
        if (member.Id == report.Server) return one with { IsProgressKnown = true, Match = report.LastIndex };

        foreach (var progress in report.Progress)
        {
            if (progress.Server != member.Id) continue;

            return one with
            {
                IsProgressKnown = progress.Match > LogIndex.Zero || progress.SnapshotPercent is not null,
                Match = progress.Match,
                Behind = report.LastIndex.Value - progress.Match.Value,
                SnapshotPercent = progress.SnapshotPercent,
                SilentFor = TimeSpan.FromMilliseconds(progress.SilentFor),
            };
        }

        return one;
    }
}
