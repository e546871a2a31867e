using System.Collections.Immutable;

namespace RaftAkka.Protocol.Membership;

/// <summary>
/// The members of a cluster and their roles (§6). During a change of voters the configuration is joint: an
/// election or a commit then needs a majority of the old voters and a majority of the new ones. Immutable.
/// </summary>
internal sealed class Configuration
{
    /// <summary>The maximum number of members.</summary>
    public const int MembersMax = 64;

    /// <summary>The maximum number of remembered ids of removed servers.</summary>
    public const int RemovedMax = 10_000;

    private Configuration(
        ImmutableArray<Member> members, ImmutableArray<Member> outgoing, ImmutableArray<ServerId> removed,
        ClusterMarks marks = default)
    {
        (Members, Outgoing, Removed, Marks) = (members, outgoing, removed, marks);
        Incoming = Voters(members);
        OutgoingVoters = Voters(outgoing);
        Servers = [.. members.Concat(outgoing.Where(old => members.All(member => member.Id != old.Id)))
            .OrderBy(member => member.Id)];
    }

    /// <summary>
    /// No members: the configuration of a server that joins a cluster, before it hears from the cluster.
    /// </summary>
    public static Configuration Empty { get; } = new([], [], []);

    /// <summary>The members, sorted by id. In a joint configuration, the new ones.</summary>
    public ImmutableArray<Member> Members { get; }

    /// <summary>The old voters of a joint configuration; otherwise empty.</summary>
    public ImmutableArray<Member> Outgoing { get; }

    /// <summary>The ids of removed servers, sorted. They are never used again.</summary>
    public ImmutableArray<ServerId> Removed { get; }

    /// <summary>All servers that get the log: the members, and the old voters of a joint configuration.</summary>
    public ImmutableArray<Member> Servers { get; }

    /// <summary>Whether a change of voters is in progress.</summary>
    public bool IsJoint => OutgoingVoters is not null;

    /// <summary>Whether there are no voters.</summary>
    public bool IsEmpty => Incoming is null;

    internal ClusterMarks Marks { get; }

    /// <summary>The cluster's founding id, which all later configurations keep.</summary>
    internal FoundingId Founding => Marks.Founding;

    /// <summary>The latest recovery, which later configurations keep until the next one.</summary>
    internal RecoveryMark Recovery => Marks.Recovery;

    /// <summary>The sets of voters that each need a majority: two in a joint configuration.</summary>
    internal IEnumerable<VoterSet> VoterSets => new[] { Incoming, OutgoingVoters }.OfType<VoterSet>();

    private VoterSet? Incoming { get; }

    private VoterSet? OutgoingVoters { get; }

    /// <summary>Creates a configuration that is not joint.</summary>
    /// <param name="members">The members, in any order.</param>
    /// <param name="removed">The ids of removed servers.</param>
    /// <exception cref="ArgumentException">The arguments are inconsistent; the message says how.</exception>
    public static Configuration Of(IEnumerable<Member> members, IEnumerable<ServerId>? removed = null) =>
        Of(members, [], removed ?? []);

    internal static Configuration Of(
        IEnumerable<Member> members, IEnumerable<Member> outgoing, IEnumerable<ServerId> removed)
    {
        var configuration = new Configuration(
            [.. members.OrderBy(member => member.Id)], [.. outgoing.OrderBy(member => member.Id)], [.. removed.Order()]);
        if (configuration.Problem() is { } problem) throw new ArgumentException(problem, nameof(members));
        return configuration;
    }

    /// <summary>Finds a server by its id, including the old voters of a joint configuration.</summary>
    public Member? Find(ServerId id)
    {
        foreach (var server in Servers)
            if (server.Id == id) return server;
        return null;
    }

    /// <summary>Whether a server is an old or a new voter.</summary>
    public bool IsVoter(ServerId id) => Incoming?.Contains(id) == true || OutgoingVoters?.Contains(id) == true;

    /// <summary>Whether a server is a voter after the change in progress.</summary>
    public bool IsIncomingVoter(ServerId id) => Incoming?.Contains(id) == true;

    /// <summary>Whether another configuration has the same voters.</summary>
    public bool HasSameVoters(Configuration other)
    {
        ArgumentNullException.ThrowIfNull(other);
        return VoterSet.AreSame(Incoming, other.Incoming) && VoterSet.AreSame(OutgoingVoters, other.OutgoingVoters);
    }

    /// <summary>
    /// Whether the servers that agree are a majority. In a joint configuration, of both the old and the new
    /// voters.
    /// </summary>
    public bool HasMajority(Func<ServerId, bool> agrees) =>
        Incoming is not null && Incoming.HasMajority(agrees) && OutgoingVoters?.HasMajority(agrees) != false;

    /// <summary>
    /// Whether the servers that agree may bootstrap a cluster, which requires all voters. If the cluster was
    /// already bootstrapped, any server that still has its entries refuses, even if all others have lost
    /// their disks.
    /// </summary>
    public bool HasBootstrapQuorum(Func<ServerId, bool> agrees)
    {
        ArgumentNullException.ThrowIfNull(agrees);
        return Incoming is not null && !IsJoint && Incoming.Voters.All(agrees);
    }

    /// <summary>
    /// The highest index that is durable on a majority. In a joint configuration, of both the old and the new
    /// voters. 0 without voters.
    /// </summary>
    public LogIndex OnMajority(Func<ServerId, LogIndex> durableOn)
    {
        if (Incoming is null) return LogIndex.Zero;

        var incoming = Incoming.OnMajority(durableOn);
        return OutgoingVoters is null ? incoming : LogIndex.Min(incoming, OutgoingVoters.OnMajority(durableOn));
    }

    /// <summary>The configuration that follows a committed joint one, with only the new members.</summary>
    public Configuration LeaveJoint()
    {
        Invariant.Holds(IsJoint, "the configuration must be joint");
        var gone = Outgoing.Select(member => member.Id).Where(id => Members.All(member => member.Id != id));
        return new Configuration(Members, [], [.. Removed.Union(gone).Order()], Marks);
    }

    /// <summary>Returns a copy that fills in the disk ids of members whose disk was unknown.</summary>
    /// <param name="diskOf">Returns a member's disk; <see cref="DiskId.Unknown"/> if it is still unknown.</param>
    public Configuration WithDisks(Func<ServerId, DiskId> diskOf)
    {
        ArgumentNullException.ThrowIfNull(diskOf);
        return new Configuration([.. Members.Select(Named)], [.. Outgoing.Select(Named)], Removed, Marks);

        Member Named(Member member) =>
            member.Disk == DiskId.Unknown ? member with { Disk = diskOf(member.Id) } : member;
    }

    /// <summary>
    /// Whether this configuration can come after another one in a log, at any distance. Servers that
    /// disappear must be among the removed ones, and members keep their disk.
    /// </summary>
    /// <param name="earlier">The earlier configuration.</param>
    public bool CanFollow(Configuration earlier)
    {
        ArgumentNullException.ThrowIfNull(earlier);
        if (earlier.Removed.Length > Removed.Length) return false;
        if (earlier.Founding != FoundingId.None && earlier.Founding != Founding) return false;

        var removed = Removed.ToHashSet();
        return removed.IsSupersetOf(earlier.Removed) && earlier.Servers.All(server => Find(server.Id) is { } member
            ? server.Disk == DiskId.Unknown || server.Disk == member.Disk || member.Disk == DiskId.RolledBack
            : removed.Contains(server.Id));
    }

    /// <summary>Returns a copy with a limited number of removed servers, for display.</summary>
    /// <param name="most">The maximum number of removed servers.</param>
    public Configuration WithRemovedAtMost(int most) =>
        Removed.Length <= most ? this : new Configuration(Members, Outgoing, Removed[^most..], Marks);

    /// <summary>Returns a copy with another disk for one member.</summary>
    /// <param name="server">The member.</param>
    /// <param name="disk">The member's new disk.</param>
    public Configuration WithDisk(ServerId server, DiskId disk)
    {
        return new Configuration([.. Members.Select(Named)], [.. Outgoing.Select(Named)], Removed, Marks);

        Member Named(Member member) => member.Id == server ? member with { Disk = disk } : member;
    }

    /// <summary>
    /// Returns a copy with other members, which is joint if the voters change. Missing members are removed.
    /// </summary>
    internal Configuration With(IEnumerable<Member> members)
    {
        Invariant.Holds(!IsJoint, "there is only one change at a time");
        var next = Of(members, [], Removed);
        var keepsVoters = HasSameVoters(next);
        var voters = Members.Where(member => member.IsVoter);
        var gone = Members.Select(member => member.Id).Where(id => next.Find(id) is null).ToArray();

        // Removed voters keep voting until the end of the joint configuration. Removed non-voters leave at once.
        next = keepsVoters
            ? Of(next.Members, [], Removed.Union(gone))
            : Of(next.Members, voters, Removed.Union(gone.Where(id => !IsVoter(id))));
        return next.WithMarks(Marks);
    }

    /// <summary>Returns a copy in which the servers have other addresses.</summary>
    internal Configuration WithAddresses(Func<Member, string> addressOf)
    {
        return new Configuration([.. Members.Select(Moved)], [.. Outgoing.Select(Moved)], Removed, Marks);

        Member Moved(Member member) => member with { Address = addressOf(member) };
    }

    internal Configuration WithFounding(FoundingId founding) => WithMarks(Marks with { Founding = founding });

    internal Configuration WithRecovery(RecoveryMark recovery) => WithMarks(Marks with { Recovery = recovery });

    /// <summary>Returns a copy for a log that has lost all entries after <c>last</c>.</summary>
    internal Configuration AfterLoss(LogIndex last, DateTimeOffset now) =>
        WithMarks(Marks with { Tokens = Marks.Tokens.AfterLoss(last, now) });

    internal Configuration WithMarks(ClusterMarks marks) => new(Members, Outgoing, Removed, marks);

    /// <summary>Whether another configuration is equal.</summary>
    public bool IsSameAs(Configuration other)
    {
        ArgumentNullException.ThrowIfNull(other);
        return Members.SequenceEqual(other.Members) && Outgoing.SequenceEqual(other.Outgoing)
            && Removed.SequenceEqual(other.Removed) && Marks == other.Marks;
    }

    /// <summary>
    /// The member ids, for display. Learners are marked with <c>+</c>, and replicas with <c>~</c>.
    /// </summary>
    public override string ToString()
    {
        var members = string.Join(' ', Members.Select(Named));
        return IsJoint ? $"({members}) from ({string.Join(' ', Outgoing.Select(Named))})" : $"({members})";

        static string Named(Member member) => member.Role switch
        {
            MemberRole.Learner => $"{member.Id}+",
            MemberRole.Replica => $"{member.Id}~",
            _ => member.Id.Value,
        };
    }

    private static VoterSet? Voters(ImmutableArray<Member> members)
    {
        var voters = members.Where(member => member.IsVoter).Select(member => member.Id).ToArray();
        return voters.Length == 0 ? null : new VoterSet(voters);
    }

    private string? Problem()
    {
        if (Members.Length > MembersMax) return $"there are {Members.Length} members; the maximum is {MembersMax}";
        if (Removed.Length > RemovedMax) return $"{Removed.Length} servers were removed; the maximum is {RemovedMax}";
        if (Outgoing.Any(member => !member.IsVoter)) return "the outgoing half contains a server without a vote";
        if (Twice(Members.Select(member => member.Id.Value)) is { } id) return $"'{id}' is a member twice";
        if (Twice(Outgoing.Select(member => member.Id.Value)) is { } old) return $"'{old}' is in the outgoing half twice";
        if (Twice(Removed.Select(server => server.Value)) is { } removed) return $"'{removed}' was removed twice";
        if (Twice(Members.Select(member => member.Address.ToUpperInvariant())) is { } address)
            return $"two members have the address {address.ToLowerInvariant()}";
        if (Members.FirstOrDefault(member => !Addresses.IsAddress(member.Address)) is { } lost)
            return $"invalid server address '{lost.Address}': expected host:port";
        return Servers.FirstOrDefault(server => Removed.Contains(server.Id)) is { } again
            ? $"'{again.Id}' was removed, and its id cannot be used again"
            : null;
    }

    private static string? Twice(IEnumerable<string> values) =>
        values.GroupBy(value => value, StringComparer.Ordinal).FirstOrDefault(group => group.Count() > 1)?.Key;
}
