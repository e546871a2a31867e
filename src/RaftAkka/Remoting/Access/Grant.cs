using RaftAkka.Protocol;

namespace RaftAkka.Access;

/// <summary>What the other side of one connection may do, according to its certificate.</summary>
/// <param name="certificate">The certificate's first name.</param>
/// <param name="rules">The rules that match the certificate.</param>
/// <param name="policy">Finds the keys and the role that a request needs; null if none is configured.</param>
internal sealed class Grant(string certificate, IReadOnlyList<AccessRule> rules, IKeyPolicy? policy)
{
    private static readonly Roles[] Each = [Roles.Peer, Roles.Admin, Roles.Write, Roles.Read];

    private readonly Roles _roles = rules.Aggregate(Roles.None, (roles, rule) => roles | rule.Roles);
    private readonly Roles _rolesForAllKeys =
        rules.Where(rule => rule.Keys.Count == 0).Aggregate(Roles.None, (roles, rule) => roles | rule.Roles);
    private readonly byte[][] _prefixesToRead = PrefixesFor(Roles.Read, rules);
    private readonly byte[][] _prefixesToWrite = PrefixesFor(Roles.Write, rules);

    /// <summary>The certificate's first name, such as <c>CN=orders</c>.</summary>
    public string Certificate => certificate;

    /// <summary>
    /// Whether the certificate's owner can read and change all data, as a peer or as an unrestricted client.
    /// </summary>
    public bool HasAllData => Has(Roles.Peer) || _rolesForAllKeys.HasFlag(Roles.Read | Roles.Write);

    private IReadOnlyList<AccessRule> Rules => rules;

    private Func<IKeyPolicy?> OfMachine { get; init; } = static () => null;

    /// <summary>
    /// A copy of this grant that also uses the state machine's own key policy, if there is one.
    /// </summary>
    /// <param name="ofMachine">
    /// Returns that policy. It is a function because a connection can be opened before the machine exists.
    /// </param>
    public Grant At(Func<IKeyPolicy?> ofMachine) => new(certificate, rules, policy) { OfMachine = ofMachine };

    /// <summary>Whether this grant has each role of another grant, for at least the same keys.</summary>
    public bool Includes(Grant other) =>
        other.Rules.All(rule => Each.All(role => !rule.Roles.HasFlag(role) || Includes(role, rule.Prefixes)));

    /// <summary>Whether this grant has the required role, at least for some keys.</summary>
    /// <param name="required">
    /// The role. If it has several flags, any one suffices. None always passes.
    /// </param>
    public bool Has(Roles required) => required == Roles.None || (_roles & required) != 0;

    /// <summary>Whether each request of a batch must be checked with <see cref="MissingFor"/>.</summary>
    /// <param name="required">The role that the batch requires.</param>
    public bool DependsOnRequest(Roles required) => required switch
    {
        Roles.Read => !_rolesForAllKeys.HasFlag(Roles.Read),
        Roles.Command => !_rolesForAllKeys.HasFlag(Roles.Write) || (!Has(Roles.Admin) && (policy ?? OfMachine()) is not null),
        _ => false,
    };

    /// <summary>The role that the sender of one command or query lacks; None if the request is permitted.</summary>
    /// <param name="required">The role that its batch requires.</param>
    /// <param name="request">The command or query.</param>
    public Roles MissingFor(Roles required, ReadOnlySpan<byte> request)
    {
        var role = required != Roles.Command ? required : NeedsAdmin(request) ? Roles.Admin : Roles.Write;
        return Has(role) && (role == Roles.Admin || _rolesForAllKeys.HasFlag(role) || IsWithinKeys(role, request))
            ? Roles.None
            : role;
    }

    /// <summary>
    /// The first key prefix to which the read or write role is limited; empty if the role covers all keys, or
    /// is not granted.
    /// </summary>
    public byte[] FirstPrefixOf(Roles role) =>
        _rolesForAllKeys.HasFlag(role) ? [] : (role == Roles.Write ? _prefixesToWrite : _prefixesToRead).FirstOrDefault([]);

    /// <summary>Why a request is not permitted, for its sender and the log.</summary>
    public string Explain(Roles required)
    {
        var missing = required switch
        {
            _ when required.HasFlag(Roles.Client) => "read, write or admin",
            Roles.Admin | Roles.Peer => "admin",   // Never advise a client to become a server.
            Roles.Command => "write",   // Only few commands need the role admin instead.
            _ => Describe(required),
        };
        if (!Has(required))
        {
            var given = _roles == Roles.None ? "no role" : $"the role {Describe(_roles)}";
            return $"the certificate {certificate} has {given}, and this needs the role {missing} (raft.tls.access)";
        }

        var prefixes = rules.Where(rule => rule.Roles.HasFlag(required)).SelectMany(rule => rule.Keys).Distinct();
        return $"the certificate {certificate} has the role {missing} only for keys that start with "
            + $"{string.Join(" or ", prefixes.Select(prefix => $"'{prefix}'"))} (raft.tls.access)";
    }

    private bool Includes(Roles role, IReadOnlyList<byte[]> prefixes) => role is Roles.Peer or Roles.Admin
        ? Has(role)
        : _rolesForAllKeys.HasFlag(role)
            || (prefixes.Count > 0 && prefixes.All(prefix => PrefixesFor(role, rules).Any(own => prefix.StartsWith(own))));

    // Deny on an exception: the policy may be application code, runs on the connection's thread, and must not
    // close the connection.
    private bool NeedsAdmin(ReadOnlySpan<byte> command)
    {
        try
        {
            return OfMachine()?.NeedsAdmin(command) is true || policy?.NeedsAdmin(command) is true;
        }
        catch (Exception)
        {
            return true;
        }
    }

    private bool IsWithinKeys(Roles role, ReadOnlySpan<byte> request)
    {
        try
        {
            return (policy ?? OfMachine())?.IsWithinAny(request, role == Roles.Write ? _prefixesToWrite : _prefixesToRead) is true;
        }
        catch (Exception)
        {
            return false;
        }
    }

    private static byte[][] PrefixesFor(Roles role, IReadOnlyList<AccessRule> rules) =>
        [.. rules.Where(rule => rule.Roles.HasFlag(role)).SelectMany(rule => rule.Prefixes)];

    private static string Describe(Roles roles) => string.Join(
        ", ", Each.Where(role => roles.HasFlag(role)).Select(role => role.ToString().ToLowerInvariant()));
}
