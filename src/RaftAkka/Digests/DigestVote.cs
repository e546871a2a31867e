using RaftAkka.Protocol;
using RaftAkka.Protocol.Membership;
using RaftAkka.Protocol.Messages.Peers;

namespace RaftAkka.Digests;

/// <summary>Judges the digests that the servers have computed at one index.</summary>
internal sealed class DigestVote(Configuration members, IReadOnlyDictionary<ServerId, Digest> digests)
{
    public ComparedReplica Judge(ServerId server)
    {
        var (state, remark) = Judge(digests[server]);
        return new ComparedReplica(server, state, digests[server].Hash, remark);
    }

    /// <summary>
    /// Whether a majority of the voters has this server's state, not counting states copied from a peer's
    /// snapshot, or else every voter has it.
    /// </summary>
    public bool Confirms(ServerId server) =>
        IsProven(digests[server])
        || members.Servers.All(member => !members.IsVoter(member.Id) || Has(member.Id, digests[server]));

    /// <summary>
    /// Like <c>Confirms</c>, but also true if a majority's snapshots contain the same bytes in different
    /// orders.
    /// </summary>
    public bool Supports(ServerId server)
    {
        var own = digests[server];
        return Confirms(server) || (!IsCanonical(own) && members.HasMajority(voter =>
            digests.TryGetValue(voter, out var its) && its.Format == own.Format && !Contradict(own, its)));
    }

    private (ReplicaState State, string Remark) Judge(Digest own)
    {
        if (!own.HasHash) return (ReplicaState.NotCompared, own.Problem);
        if (IsProven(own)) return (ReplicaState.Equal, "");

        var comparable = digests.Where(one => one.Value.HasHash && one.Value.Format == own.Format).ToList();
        var others = comparable.Where(peer => Contradict(own, peer.Value)).ToList();
        if (others.Count > 0)
        {
            var isOutvoted = IsCanonical(own) && others.Any(peer => IsProven(peer.Value));
            return (
                isOutvoted ? ReplicaState.Outvoted : ReplicaState.Differs,
                $"differs from {string.Join(", ", others.Select(peer => peer.Key).Order())}");
        }

        if (comparable.Any(peer => peer.Value.Hash != own.Hash))
            return (ReplicaState.NotCompared, "its snapshot has the others' bytes in another order");
        return comparable.Count > 1 || digests.Count == 1
            ? (ReplicaState.Equal, "")
            : (ReplicaState.NotCompared, "no other server has sent a digest of this program version");
    }

    // A state copied from a peer's snapshot does not count. Otherwise a leader with a wrong state and a
    // follower that installed its snapshot would outvote the correct server.
    private bool IsProven(Digest digest) =>
        members.HasMajority(voter => Has(voter, digest) && !digests[voter].IsCopy);

    private bool Has(ServerId server, Digest digest) =>
        digests.TryGetValue(server, out var its) && its.HasHash
        && (its.Format, its.Hash) == (digest.Format, digest.Hash);

    // Ignore the order of a snapshot's bytes, because equal unsorted dictionaries may be written in different
    // orders.
    private static bool Contradict(Digest one, Digest other) =>
        IsCanonical(one) ? one.Hash != other.Hash : one.UnorderedHash != other.UnorderedHash;

    private static bool IsCanonical(Digest digest) => digest.UnorderedHash.Length == 0;
}
