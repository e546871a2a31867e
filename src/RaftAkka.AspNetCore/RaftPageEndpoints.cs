using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.OutputCaching;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using RaftAkka.Tool.Live;

namespace RaftAkka.AspNetCore;

/// <summary>Adds the live page to a web application that uses <c>WithRaftCluster</c>.</summary>
public static class RaftPageEndpoints
{
    private static readonly string[] Reading = [HttpMethods.Get, HttpMethods.Head];

    /// <summary>
    /// Serves the live page: the problems of all instances, the Raft servers, and the state, events and
    /// pending messages of each aggregate. The page is read-only, and is idle while nobody uses it. The route
    /// <c>health</c> below its path returns this instance's health checks and their reasons as JSON.
    /// </summary>
    /// <remarks>
    /// The page shows your users' data. To require a login, call <c>RequireAuthorization</c> on the result,
    /// with a policy that only operators meet; the default policy does not count. Without such a policy, the
    /// page serves only requests that arrive on loopback, have no proxy headers, and whose <c>Host</c> is
    /// <c>localhost</c> or a loopback address. Outside the Development environment, it then also needs a
    /// <paramref name="port"/> that is not the web server's only port. Other requests get 403, and so do
    /// requests from another web site, whatever the policy.
    /// </remarks>
    /// <param name="endpoints">The application.</param>
    /// <param name="path">The page's path.</param>
    /// <param name="port">
    /// The only local port that serves the page; other ports respond with 404. Null means all ports. The web
    /// server must listen on this port, and no proxy may forward public traffic to it.
    /// </param>
    /// <returns>The builder of the page's endpoints.</returns>
    /// <exception cref="ArgumentOutOfRangeException">The port is not from 1 to 65535.</exception>
    public static IEndpointConventionBuilder MapRaftPage(
        this IEndpointRouteBuilder endpoints, string path = "/raft", int? port = null)
    {
        ArgumentNullException.ThrowIfNull(endpoints);
        ArgumentNullException.ThrowIfNull(path);
        if (port is < 1 or > IPEndPoint.MaxPort)
            throw new ArgumentOutOfRangeException(nameof(port), port, "Expected a port from 1 to 65535.");

        var services = endpoints.ServiceProvider;
        var access = new PageAccess(port, services.GetRequiredService<IHostEnvironment>().IsDevelopment());
        if (port is { } own) ServerPorts.WarnIfMissing(services, own);

        var page = new ApplicationPage(services);

        // Disable output caching: it ignores Cache-Control, and would serve cached responses to callers that
        // the page refuses.
        var group = endpoints.MapGroup(path).WithMetadata(new OutputCacheAttribute { NoStore = true });
        Map("/", access.RefuseData, SendIndexAsync);
        Map("/page/{file}", access.Refuse,
            context => SendFileAsync(context, $"/page/{context.GetRouteValue("file")}"));
        Map("/events", access.RefuseData, page.SendEventsAsync);
        Map("/overview", access.RefuseData, page.SendOverviewAsync);
        Map("/aggregate/{list}", access.RefuseData, page.SendLookupAsync);
        Map("/health", access.RefuseData, HealthRoute.SendAsync);
        return group;

        void Map(string pattern, Func<HttpContext, Refusal?> refuse, RequestDelegate answer) =>
            group.MapMethods(pattern, Reading, context =>
            {
                // Output cache middleware that runs before routing does not see the attribute, so disable it
                // here too.
                context.Features.Get<IOutputCacheFeature>()?.Context.AllowCacheStorage = false;
                return refuse(context) is { } refusal ? refusal.SendAsync(context) : answer(context);
            });
    }

    // The page's links are relative, so its URL must end with a slash. The redirect is relative too, because
    // a proxy may have rewritten the rest of the path.
    private static Task SendIndexAsync(HttpContext context)
    {
        var address = (context.Request.PathBase + context.Request.Path).ToUriComponent();
        if (address.EndsWith('/')) return SendFileAsync(context, "/");

        var last = address[(address.LastIndexOf('/') + 1)..];
        context.Response.Redirect($"./{last}/{context.Request.QueryString}");
        return Task.CompletedTask;
    }

    private static async Task SendFileAsync(HttpContext context, string path)
    {
        if (!await LivePage.TrySendFileAsync(context, path))
            context.Response.StatusCode = StatusCodes.Status404NotFound;
    }
}
