using RaftAkka.Protocol;
using RaftAkka.Protocol.Messages.Peers;
using RaftAkka.Server.Leadership;
using RaftAkka.Server.State;

namespace RaftAkka.Server.Healing;

/// <summary>Collects the digests of one comparison: for each server a hash, or why there is none.</summary>
internal sealed class DigestRound(
    ServerContext server, Followers followers, AskDigest ask, IReadOnlyList<ServerId> servers)
{
    // A server that hangs or lags must not delay the verdict on the others for long.
    private const int SlowestFactor = 10;
    private static readonly TimeSpan WaitMin = TimeSpan.FromSeconds(5);

    private readonly SortedDictionary<ServerId, Digest> _digests = [];
    private readonly TimeSpan _since = server.Now;
    private TimeSpan? _deadline;
    private TimeSpan? _lastAsked;

    public AskDigest Ask => ask;

    public IReadOnlyDictionary<ServerId, Digest> Digests => _digests;

    public bool HasEnded => _digests.Count == servers.Count;

    /// <summary>Whether a follower answers, and is not catching up.</summary>
    public static bool CanAsk(PeerProgress follower, ServerContext server) =>
        follower.HasReported && IsHeard(follower, server);

    public void Add(ServerId from, Digest digest)
    {
        if (servers.Contains(from) && _digests.TryAdd(from, digest) && digest.HasHash)
            _deadline ??= server.Now + WaitMin + (SlowestFactor * (server.Now - _since));
    }

    /// <summary>Asks the servers that have not answered, and gives up on those that will not.</summary>
    public void Pursue()
    {
        var asks = _lastAsked is not { } last || server.Now - last >= server.Settings.ElectionTimeoutMax;
        foreach (var missing in servers.Where(id => !_digests.ContainsKey(id)))
        {
            if (Obstacle(missing) is { } none) Add(missing, none);
            else if (asks && missing != server.Id) server.Tell(missing, ask);
        }

        if (asks) _lastAsked = server.Now;
    }

    private static bool IsHeard(PeerProgress follower, ServerContext server) =>
        server.Now - follower.LastHeard < server.Settings.ElectionTimeoutMax;

    private Digest? Obstacle(ServerId id)
    {
        if (server.Now >= _deadline) return Digest.NotNow("it lags, or its digest took too long");
        if (id == server.Id) return null;
        if (!followers.TryFind(id, out var follower) || !IsHeard(follower, server))
            return Digest.None("it does not answer the leader") with { IsTemporary = _lastAsked is not null };

        return follower.HasReported ? null : Digest.NotNow("it is catching up");
    }
}
