using Akka.Actor;
using RaftAkka.Peers;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Membership;
using RaftAkka.Protocol.Messages.Peers;
using RaftAkka.Settings;

namespace RaftAkka.Server.Membership;

/// <summary>
/// The servers whose messages are accepted, each with its possible addresses: the members of the current and
/// the previous configuration, the servers in the settings, and the servers that one of these has reported. A
/// message from any other sender has no effect, not even on the addresses to which messages are sent.
/// </summary>
/// <remarks>
/// A server that was down during membership changes does not know the new members. It asks the servers that
/// it knows for their configuration (<see cref="AskConfiguration"/>). The answer only determines whose
/// messages this server accepts and where it sends its own; votes and majorities depend only on its own log.
/// A later generation of a known server is accepted at that server's address, as all may have been repaired.
/// That does not hold for a removed server, whose successor may lead the old majority after a recovery.
/// </remarks>
internal sealed class TrustedPeers(RaftNodeSettings settings, IPeers peers)
{
    private const int FormerMax = Configuration.MembersMax;
    private const int AnswersMax = Configuration.MembersMax;

    // Usually the log has these members by then. If not, this server asks again.
    private static readonly TimeSpan AnswersLifetime = TimeSpan.FromMinutes(1);

    // By the server that answered, so that no server can replace another one's answer.
    private readonly Dictionary<ServerId, ConfigurationReply> _vouched = [];
    private readonly Dictionary<ServerId, IActorRef> _heard = [];
    private readonly Dictionary<ServerId, string[]> _former = [];
    private readonly Dictionary<string, ServerId> _successors = [];   // By address, which limits their number.
    private Dictionary<ServerId, string[]> _addresses = [];
    private IReadOnlyList<Configuration> _configurations = [];

    /// <summary>When to call <see cref="ForgetAnswers"/>; null if there are no answers.</summary>
    public TimeSpan? AnswersExpireAt { get; private set; }

    /// <summary>All trusted servers, sorted by id.</summary>
    public IEnumerable<ServerId> All => _addresses.Keys.Order();

    /// <summary>Call when the configurations in the log have changed.</summary>
    /// <param name="members">The configurations in the log.</param>
    public void Follow(ConfigurationHistory members)
    {
        _configurations = [.. members.LatestFirst];
        foreach (var (server, reply) in _vouched)
            if (reply.Index <= members.LatestIndex && !members.Latest.IsEmpty) _vouched.Remove(server);
        Rebuild();
    }

    /// <summary>Adds the servers of a later configuration that a trusted server has sent.</summary>
    /// <param name="reply">The server's answer.</param>
    /// <param name="now">The current time.</param>
    /// <returns>Whether it contains an unknown server or address.</returns>
    public bool Vouch(ConfigurationReply reply, TimeSpan now)
    {
        // Servers that were named can name others, so a faulty member could otherwise name any number of them.
        if (_vouched.Count >= AnswersMax && !_vouched.ContainsKey(reply.Header.Sender)) return false;

        AnswersExpireAt ??= now + AnswersLifetime;
        var before = _addresses;
        _vouched[reply.Header.Sender] = reply;
        Rebuild();
        return _addresses.Any(now => !before.TryGetValue(now.Key, out var known) || now.Value.Except(known).Any());
    }

    /// <summary>Forgets the servers that only other servers' answers contain.</summary>
    public void ForgetAnswers()
    {
        AnswersExpireAt = null;
        _vouched.Clear();
        Rebuild();
    }

    /// <summary>
    /// Whether a message from a server comes from one of its addresses. If so, later messages to the server go there.
    /// </summary>
    public bool Knows(ServerId server, IActorRef sender)
    {
        // Akka.Remote makes a new reference for each message.
        if (_heard.TryGetValue(server, out var heard) && heard.Equals(sender)) return true;
        if (!_addresses.TryGetValue(server, out var addresses)) return TryAddSuccessor(server, sender);

        foreach (var address in addresses)
        {
            if (!peers.IsAt(address, sender)) continue;

            _heard[server] = sender;
            peers.SetAddress(server, address);
            return true;
        }

        return false;
    }

    /// <summary>Whether a server's latest message came from an address.</summary>
    public bool HeardAt(ServerId server, string address) =>
        _heard.TryGetValue(server, out var sender) && peers.IsAt(address, sender);

    /// <summary>Whether a message from a formerly trusted server comes from one of its addresses.</summary>
    public bool Knew(ServerId server, IActorRef sender) =>
        _former.TryGetValue(server, out var addresses) && addresses.Any(address => peers.IsAt(address, sender));

    private bool TryAddSuccessor(ServerId server, IActorRef sender)
    {
        var address = _addresses.Where(known => Generations.IsLater(server, known.Key) && !IsRemoved(known.Key))
            .SelectMany(known => known.Value).FirstOrDefault(known => peers.IsAt(known, sender));
        if (address is null || server == settings.Server) return false;

        _successors[address] = server;
        Rebuild();
        return true;
    }

    private bool IsRemoved(ServerId server) =>
        _configurations is [var latest, ..] && latest.Removed.Contains(server);

    private void Rebuild()
    {
        var next = Collect();
        foreach (var (server, addresses) in _addresses)
        {
            if (next.ContainsKey(server)) continue;
            if (_former.Count >= FormerMax) ForgetFormer();
            _former[server] = addresses;
            _heard.Remove(server);
        }

        foreach (var (server, addresses) in next)
        {
            _former.Remove(server);
            if (_addresses.TryGetValue(server, out var known) && known.SequenceEqual(addresses)) continue;

            _heard.Remove(server);
            peers.SetAddress(server, addresses[0]);
        }

        _addresses = next;
    }

    private void ForgetFormer()
    {
        foreach (var server in _former.Keys) peers.Forget(server);
        _former.Clear();
    }

    // The first address is the first to be tried: from the settings if they take precedence, otherwise from
    // the latest configuration.
    private Dictionary<ServerId, string[]> Collect()
    {
        var known = _vouched.Values.OrderByDescending(reply => reply.Index).Select(reply => reply.Members)
            .Concat(_configurations)
            .SelectMany(members => members.Servers)
            .Select(member => (Server: member.Id, member.Address));
        var named = settings.Members.SelectMany(member => known.Select(place => place.Server)
            .Where(id => Generations.IsLater(id, member.Server)).Append(member.Server)
            .Select(id => (Server: id, member.Address)));
        var all = settings.PrefersMembersAddresses ? named.Concat(known) : known.Concat(named);
        return all.Concat(_successors.Select(successor => (Server: successor.Value, Address: successor.Key)))
            .Where(place => !Generations.AreOfOneServer(place.Server, settings.Server))
            .GroupBy(place => place.Server, place => place.Address)
            .ToDictionary(group => group.Key, group => group.Distinct(StringComparer.OrdinalIgnoreCase).ToArray());
    }
}
