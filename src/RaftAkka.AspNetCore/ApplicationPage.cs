using System.Text.Json;
using Akka.Actor;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using RaftAkka.Cluster;
using RaftAkka.Cluster.Reporting;
using RaftAkka.Persistence.Connections;
using RaftAkka.Tool.Live;

namespace RaftAkka.AspNetCore;

/// <summary>
/// Serves the live page's data requests. It does not access the application until the first request.
/// </summary>
internal sealed class ApplicationPage
{
    private static readonly Refusal NoCluster = new(
        StatusCodes.Status503ServiceUnavailable,
        "The live page has found no running cluster. It needs AddAkka with WithRaftCluster.");

    private readonly IServiceProvider _services;
    private readonly ViewedFeeds _feeds;
    private readonly SharedAnswer _overview;
    private readonly LookupRoute _lookup = new();
    private ApplicationSurvey? _survey;

    public ApplicationPage(IServiceProvider services)
    {
        (_services, _feeds) = (services, new ViewedFeeds(NewFeeds, TimeProvider.System));
        Stopping.Register(_feeds.Stop);
        _overview = new SharedAnswer(ReadOverviewAsync, TimeProvider.System);
    }

    private ActorSystem System => _services.GetRequiredService<ActorSystem>();

    private CancellationToken Stopping =>
        _services.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping;

    private bool HasCluster => _services.GetService<ActorSystem>()?.HasExtension<RaftCluster>() == true;

    public async Task SendEventsAsync(HttpContext context)
    {
        if (!await RequireClusterAsync(context)) return;

        // Abort the endless event stream on shutdown, or the web server would wait for it to end.
        await using var abort = Stopping.Register(context.Abort);
        await _feeds.ViewAsync(feeds => LivePage.SendEventsAsync(context, feeds));
    }

    public async Task SendOverviewAsync(HttpContext context)
    {
        if (await RequireClusterAsync(context))
            await LivePage.SendJsonAsync(context, await _overview.GetAsync());
    }

    public async Task SendLookupAsync(HttpContext context)
    {
        if (await RequireClusterAsync(context)) await _lookup.SendAsync(context, System);
    }

    private async Task<bool> RequireClusterAsync(HttpContext context)
    {
        if (HasCluster) return true;

        await NoCluster.SendAsync(context);
        return false;
    }

    private List<LiveFeed> NewFeeds()
    {
        var cluster = RaftCluster.Get(System);
        return LiveFeed.Of(
            [Observed("journal", cluster.JournalGroup), Observed("leases", cluster.LeaseGroup)],
            JournalAdvice.In);

        static ObservedGroup Observed(string title, GroupNode group) => new(
            title, group.ClientSettings.Cluster, group.ClientSettings.Group.Value, group.Client.AskAsync);
    }

    // Needs no lock, because SharedAnswer makes one call at a time.
    private async Task<byte[]> ReadOverviewAsync()
    {
        _survey ??= new ApplicationSurvey(System, RaftCluster.Get(System).JournalGroup.Client);
        return JsonSerializer.SerializeToUtf8Bytes(await _survey.ReadAsync(), JsonSerializerOptions.Web);
    }
}
