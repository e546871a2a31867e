using RaftAkka.Protocol;
using RaftAkka.Protocol.Membership;
using RaftAkka.Protocol.Rules;

namespace RaftAkka.Server.Roles;

/// <summary>The votes or pre-votes of one election.</summary>
/// <param name="members">The configuration with the voters.</param>
/// <param name="isBootstrap">
/// Whether this elects the first leader of a new cluster, which needs the votes of all servers.
/// </param>
internal sealed class Ballot(Configuration members, bool isBootstrap)
{
    private readonly Dictionary<ServerId, (DiskId Disk, bool IsSure)> _granted = [];

    /// <summary>Whether the candidate has everything that a voter with a doubt may have lost.</summary>
    public Func<Term, bool> Covers { get; init; } = doubt => doubt == Term.Zero;

    /// <summary>
    /// The candidate's members now. A first leader writes them to the log, so they must still be the list
    /// that its voters have agreed to. Another <c>init</c> may have replaced that.
    /// </summary>
    public Func<Configuration> PresentMembers { get; init; } = () => members;

    public bool IsBootstrap => isBootstrap;

    /// <summary>When the requests for votes left; null while the own vote is being written.</summary>
    public TimeSpan? AskedAt { get; set; }

    /// <summary>Whether the votes are sufficient: see <see cref="DoubtRule"/>. A new cluster needs all.</summary>
    public bool HasQuorum => isBootstrap
        ? members.HasBootstrapQuorum(_granted.ContainsKey) && PresentMembers().IsSameAs(members)
        : DoubtRule.Elects(members, _granted.ContainsKey, voter => _granted.GetValueOrDefault(voter).IsSure);

    /// <summary>Whether a voter has refused. It runs, and may have a better log.</summary>
    public bool WasRefused { get; set; }

    /// <summary>Whether only doubts and silent voters keep a majority from being sufficient.</summary>
    public bool WaitsForDoubt => !isBootstrap && !WasRefused && members.HasMajority(_granted.ContainsKey) && !HasQuorum;

    /// <summary>The voters whose doubt the candidate does not cover.</summary>
    public IEnumerable<ServerId> Doubtful => _granted.Keys.Where(voter => !_granted[voter].IsSure).Order();

    /// <summary>The voters that have not granted their vote.</summary>
    public IEnumerable<ServerId> Missing =>
        members.Servers.Where(server => server.IsVoter && !_granted.ContainsKey(server.Id)).Select(server => server.Id);

    /// <summary>Adds a vote. A duplicate has no effect.</summary>
    /// <param name="voter">The voter.</param>
    /// <param name="disk">The disk on which its vote is stored.</param>
    /// <param name="doubt">The voter's doubt; 0 if it has none.</param>
    public void Grant(ServerId voter, DiskId disk, Term doubt = default) => _granted[voter] = (disk, Covers(doubt));

    public DiskId DiskOf(ServerId voter) => _granted.GetValueOrDefault(voter).Disk;
}
