using RaftAkka.Protocol;
using RaftAkka.Protocol.Membership;
using RaftAkka.Protocol.Messages.Clients;
using RaftAkka.Server.Membership;
using RaftAkka.Server.StateMachine;
using System.Diagnostics.CodeAnalysis;

namespace RaftAkka.Server.Leadership;

/// <summary>The servers to which a leader replicates its log.</summary>
internal sealed class Followers
{
    private readonly TimeSpan _electionTimeout;

    // Sorted by id. With so few servers a linear search is faster than a dictionary, and needs no JIT
    // compilation during an election.
    private PeerProgress[] _all = [];
    private ServerId[]? _members;

    /// <param name="members">The members.</param>
    /// <param name="last">The leader's last entry.</param>
    /// <param name="now">The current time.</param>
    /// <param name="electionTimeout">The time in which a learner must catch up.</param>
    public Followers(Members members, LogIndex last, TimeSpan now, TimeSpan electionTimeout)
    {
        _electionTimeout = electionTimeout;
        Update(members, last, now);
    }

    /// <summary>All followers, sorted by id.</summary>
    public ReadOnlySpan<PeerProgress> All => _all;

    /// <summary>The snapshots that are being sent to followers.</summary>
    public IReadOnlyCollection<EntryId> SnapshotsInUse =>
        [.. _all.Select(follower => follower.Install?.Snapshot.Last).OfType<EntryId>()];

    /// <summary>The entries after which followers need the log.</summary>
    public IEnumerable<LogIndex> LogNeededAfter(TimeSpan now, TimeSpan timeout) =>
        _all.Select(follower => follower.NeedsLogAfter(now, timeout)).OfType<LogIndex>();

    public CheckpointNeeds CheckpointNeedsAt(TimeSpan now, TimeSpan timeout) => new(
        [.. _all.Where(follower => follower.Install is null).Select(follower => follower.Match)],
        Array.Exists(_all, follower => follower.Install is { Snapshot.IsCheckpoint: true } install && !install.IsStuck(now, timeout)));

    /// <summary>The progress of each follower, for the operator.</summary>
    public IReadOnlyList<MemberProgress> ProgressAt(TimeSpan now) => [.. _all.Select(follower => new MemberProgress(
        follower.Peer, follower.Match, follower.Install?.Percent, (long)(now - follower.LastHeard).TotalMilliseconds))];

    public bool TryFind(ServerId server, [NotNullWhen(true)] out PeerProgress? progress)
    {
        progress = null;
        foreach (var follower in _all)
            if (follower.Peer == server) progress = follower;
        return progress is not null;
    }

    public LogIndex MatchOf(ServerId server) => TryFind(server, out var follower)
        ? follower.Match
        : throw new InvariantBrokenException($"{server} is a voter, so the leader must track its progress");

    /// <summary>
    /// Updates the followers after a change of members. A removed member remains a follower, so that it
    /// receives the entry with its removal.
    /// </summary>
    /// <param name="members">The members.</param>
    /// <param name="last">The leader's last entry.</param>
    /// <param name="now">The current time.</param>
    public void Update(Members members, LogIndex last, TimeSpan now)
    {
        if (ReferenceEquals(members.Others, _members)) return;

        _members = members.Others;
        var added = _members.Where(server => !TryFind(server, out _)).Select(server => new PeerProgress(server, last, now));
        _all = [.. _all.Concat(added).OrderBy(follower => follower.Peer)];
        foreach (var follower in _all)
        {
            follower.IsBeingRemoved = !_members.Contains(follower.Peer);
            follower.CatchUp = members.Current.Find(follower.Peer)?.Role == MemberRole.Learner
                ? follower.CatchUp ?? new CatchUp(last, now, _electionTimeout)
                : null;
        }
    }

    /// <summary>Stops replicating to a server.</summary>
    public void Drop(PeerProgress follower) => _all = [.. _all.Where(known => known != follower)];
}
