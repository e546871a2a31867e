using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Http;
using RaftAkka.Tool.Live;

namespace RaftAkka.AspNetCore;

/// <summary>Decides who may read the page.</summary>
/// <param name="port">The page's own port; null if it has none.</param>
/// <param name="isDevelopment">Whether the environment is Development.</param>
internal sealed class PageAccess(int? port, bool isDevelopment)
{
    private const string Otherwise =
        "Or name a policy that only operators meet, as in MapRaftPage().RequireAuthorization(\"operators\").";

    private static readonly Refusal OtherPort = new(StatusCodes.Status404NotFound, "");

    private static readonly Refusal NeedsPort = new(
        StatusCodes.Status403Forbidden,
        "The live page has no authorization policy and no port of its own. Outside Development it needs one "
        + "of them, because a local proxy makes the public arrive on loopback. Listen on a second port, and "
        + $"name that in MapRaftPage(port: …). {Otherwise}");

    private static readonly Refusal NotOnLoopback = new(
        StatusCodes.Status403Forbidden,
        "The live page has no authorization policy, so it serves only connections that arrive on loopback. "
        + $"Reach it through 'ssh -L' or 'kubectl port-forward'. {Otherwise}");

    private static readonly Refusal ForeignHost = new(
        StatusCodes.Status403Forbidden,
        "The live page has no authorization policy, so its address must name localhost or a loopback "
        + $"address. Change the host in the address. {Otherwise}");

    private static readonly Refusal ThroughProxy = new(
        StatusCodes.Status403Forbidden,
        "The live page has no authorization policy, and the headers of this request say that it has come "
        + $"through a proxy. Reach the page through 'ssh -L' or 'kubectl port-forward'. {Otherwise}");

    private static readonly Refusal ForeignOrigin = new(
        StatusCodes.Status403Forbidden,
        "The header Origin says that another web site has sent this request, and the live page gives those "
        + "no data, whatever the application's CORS policy says. Open the page itself.");

    // ASP.NET Core's middleware replaces each X-Forwarded- header that it applies with an X-Original- one.
    private static readonly string[] ProxyHeaders =
        ["Forwarded", "Via", "X-Real-IP", "X-Forwarded-", "X-Original-"];

    /// <summary>Returns why the request is refused, or null if the page may serve it.</summary>
    public Refusal? Refuse(HttpContext context)
    {
        var connection = context.Connection;
        if (port is not null && connection.LocalPort != port) return OtherPort;
        if (HasPolicy(context.GetEndpoint())) return null;
        if (!isDevelopment && !HasOwnPort(context)) return NeedsPort;
        if (!LoopbackHost.Has(connection.LocalIpAddress) || !LoopbackHost.Has(connection.RemoteIpAddress))
            return NotOnLoopback;
        if (context.Request.Headers.Keys.Any(IsOfProxy)) return ThroughProxy;

        return LoopbackHost.IsNamedBy(context.Request.Host.Host) ? null : ForeignHost;
    }

    /// <summary>
    /// Like <c>Refuse</c>, but also refuses cross-origin requests. Otherwise the application's CORS policy
    /// could let another web site read the data in an operator's browser. The page's own data requests have
    /// no <c>Origin</c>, unlike its script requests, so they pass even if a proxy changes <c>Host</c>.
    /// </summary>
    public Refusal? RefuseData(HttpContext context) =>
        Refuse(context) ?? (HasForeignOrigin(context.Request) ? ForeignOrigin : null);

    private static bool HasForeignOrigin(HttpRequest request) => request.Headers.Origin.Any(
        origin => !$"{request.Scheme}://{request.Host}".Equals(origin, StringComparison.OrdinalIgnoreCase));

    // ASP.NET Core runs an endpoint with IAuthorizeData only after the authorization middleware has accepted
    // the request. The default policy does not count, because it admits any signed-in customer.
    private static bool HasPolicy(Endpoint? endpoint) =>
        endpoint is { Metadata: var metadata } && metadata.GetMetadata<IAllowAnonymous>() is null
        && metadata.GetMetadata<IAuthorizeData>() is not null
        && metadata.Any(one => one is AuthorizationPolicy or IAuthorizationRequirementData
            or IAuthorizeData { Policy.Length: > 0 } or IAuthorizeData { Roles.Length: > 0 });

    private static bool IsOfProxy(string header) =>
        ProxyHeaders.Any(start => header.StartsWith(start, StringComparison.OrdinalIgnoreCase));

    private bool HasOwnPort(HttpContext context) =>
        port is not null && ServerPorts.Of(context.RequestServices).Any(other => other != port);
}
