namespace RaftAkka.Protocol.Membership;

/// <summary>A voter, and the id of the disk that the configuration records for it.</summary>
internal readonly record struct VoterDisk(ServerId Server, DiskId Disk);

/// <summary>
/// The servers that can confirm a read which a leader has answered without a heartbeat round: the leader, its
/// term, and the voters of its configuration at that moment. Immutable.
/// </summary>
internal sealed class ReadQuorum
{
    private readonly VoterDisk[] _all;
    private readonly VoterSet _incoming;
    private readonly VoterSet? _outgoing;

    /// <exception cref="ArgumentException">There are no voters, or a list has one twice.</exception>
    public ReadQuorum(
        ServerId leader, Term term, IReadOnlyList<VoterDisk> voters, IReadOnlyList<VoterDisk> outgoing)
    {
        (Leader, Term, Voters, Outgoing) = (leader, term, voters, outgoing);
        _all = [.. voters, .. outgoing];
        _incoming = new VoterSet(voters.Select(voter => voter.Server));
        _outgoing = outgoing.Count == 0 ? null : new VoterSet(outgoing.Select(voter => voter.Server));
    }

    public ServerId Leader { get; }

    public Term Term { get; }

    /// <summary>The voters. In a joint configuration, the new ones.</summary>
    public IReadOnlyList<VoterDisk> Voters { get; }

    /// <summary>The old voters of a joint configuration; otherwise empty.</summary>
    public IReadOnlyList<VoterDisk> Outgoing { get; }

    public static ReadQuorum Of(ServerId leader, Term term, Configuration members)
    {
        return new ReadQuorum(leader, term, VotersIn(members.Members), VotersIn(members.Outgoing));

        VoterDisk[] VotersIn(IEnumerable<Member> half) =>
        [
            .. half.Where(member => member.IsVoter)
                .Select(member => new VoterDisk(member.Id, members.Find(member.Id)!.Disk)),
        ];
    }

    /// <summary>Whether a server is an old or a new voter, and has this disk.</summary>
    public bool Contains(ServerId server, DiskId disk) => _all.Contains(new VoterDisk(server, disk));

    /// <inheritdoc cref="Configuration.HasMajority"/>
    public bool HasMajority(Func<ServerId, bool> agrees) =>
        _incoming.HasMajority(agrees) && _outgoing?.HasMajority(agrees) != false;
}
