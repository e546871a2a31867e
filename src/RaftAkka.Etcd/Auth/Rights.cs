using Grpc.Core;
using RaftAkka.Access;
using RaftAkka.Etcd.Proto;
using RaftAkka.KeyValue.Data;

namespace RaftAkka.Etcd.Auth;

/// <summary>What a caller may do. Users and certificates both get a <see cref="Access.Grant"/>.</summary>
/// <param name="Grant">Checks each request; null if everything is permitted.</param>
/// <param name="Outdated">Canceled when the accounts have changed.</param>
internal sealed record Rights(Grant? Grant, CancellationToken Outdated)
{
    /// <summary>The name of the role that permits everything, and of the user who must have it.</summary>
    public const string Root = "root";

    /// <summary>The user; null for a guest, and while authentication is off.</summary>
    public string? User { get; init; }

    /// <summary>The error for a guest, who has to log in first; null for others.</summary>
    public Status? Refusal { get; init; }

    /// <summary>The caller may only use leases whose keys are all in these ranges; null for any.</summary>
    public IReadOnlyList<KeyRange>? LeaseKeys { get; init; }

    /// <summary>Whether the caller has shown neither a user nor a certificate with a role.</summary>
    public bool IsGuest => Refusal is not null || !Has(Roles.Client);

    public byte[]? LeasePrefix => Grant?.FirstPrefixOf(Grant.Has(Roles.Write) ? Roles.Write : Roles.Read);

    public RpcException Denial =>
        Refusal is { } error ? new(error) : AuthErrors.Of(StatusCode.PermissionDenied, "permission denied");

    public bool Has(Roles role) => Grant?.Has(role) is not false;

    public bool Permit(Roles role, ReadOnlySpan<byte> request) =>
        Grant?.DependsOnRequest(role) is not true || Grant.MissingFor(role, request) == Roles.None;

    /// <summary>A guest may only log in.</summary>
    public static Rights OfGuest(RpcException refusal) =>
        new(new Grant("", [], policy: null), default) { Refusal = refusal.Status };

    /// <summary>As in etcd, a certificate that names no user may also ask for the status.</summary>
    public static Rights OfCertificate(RpcException refusal) =>
        OfGuest(refusal) with { Grant = new Grant("", [Limited(Roles.Read)], new UserPolicy([])) };

    public static Rights OfUser(string name, Accounts accounts, CancellationToken outdated)
    {
        var roles = accounts.Users[name].Roles;
        if (roles.Contains(Root)) return new Rights(null, outdated) { User = name };

        var policy = new UserPolicy([.. roles.SelectMany(role => accounts.Roles[role].Permissions)]);
        List<AccessRule> rules = [Limited(Roles.Read | Roles.Write)];
        if (policy.MayRead(KeyRange.All)) rules.Add(new AccessRule([], Roles.Read, []));
        return new(new Grant(name, rules, policy), outdated) { User = name, LeaseKeys = policy.Writable };
    }

    // A rule with keys makes the grant ask its policy, and the empty prefix does not limit leases.
    private static AccessRule Limited(Roles roles) => new([], roles, [""]);
}
