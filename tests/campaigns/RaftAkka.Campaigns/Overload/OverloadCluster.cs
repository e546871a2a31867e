using System.Net;
using RaftAkka.Campaigns.Counting;
using RaftAkka.Campaigns.Deploys;
using RaftAkka.Campaigns.Links;
using RaftAkka.Testing;

namespace RaftAkka.Campaigns.Overload;

/// <summary>Three copies with heaps of 256 MiB and the template's settings. None is restarted.</summary>
internal sealed class OverloadCluster : IDisposable
{
    private static readonly TimeSpan StartTimeout = TimeSpan.FromMinutes(3);

    // Linux divides the cores among sessions as among containers. With only an equal share, the generator
    // falls behind when refusals are quick, and its late callers arrive after the overload's end.
    private static readonly string[] InNicerSession =
        ["setsid", "sh", "-c", "echo 5 >/proc/self/autogroup; exec \"$@\"", "sh"];

    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false });
    private readonly DeploySetup _setup;
    private readonly ServiceCopies _copies;

    public OverloadCluster(string folder)
    {
        var hosts = DeploySetup.OnLoopback().Take(DeploySetup.Servers)
            .Select(host => host with { Prefix = InNicerSession });
        _setup = new DeploySetup(folder, [.. hosts]).AsTemplate()
            .WithVariables("DOTNET_GCHeapHardLimit=0x10000000", "Jobs=false");
        _copies = new(_setup);
    }

    public IPEndPoint[] Servers => [.. _setup.Hosts.Select(host => IPEndPoint.Parse(host.Http))];

    /// <param name="awaits">Whether the handler of the tickets awaits.</param>
    /// <param name="adds">The further parts of the service.</param>
    public async Task<ClusterShape> StartAsync(bool awaits, params string[] adds)
    {
        var part = awaits ? "awaiting-tickets" : CounterCampaign.AggregatesPart;
        for (var copy = 0; copy < DeploySetup.Servers; copy++)
            _copies.Start(copy, CounterCampaign.Release, [part, .. adds]);
        await using var balancer =
            new ReadinessBalancer([.. _setup.Hosts.Select(host => host.Http)], _setup.PollInterval);
        await Within.Eventually(
            "all copies are ready", () => balancer.AreReady(_copies.Running, TimeSpan.Zero), StartTimeout);
        await Within.Eventually(
            "all members are up", ReadMembersAsync, members => members.Length == DeploySetup.Servers);
        return await ReadShapeAsync();
    }

    /// <returns>The copies that have ended, or else the lost members and leaders.</returns>
    public async Task<string[]> LossesSinceAsync(ClusterShape before)
    {
        string[] ended =
        [
            .. _copies.Running.Where(process => process.Child.ExitCode is not null)
                .Select(process => $"copy {process.Copy} has ended with {process.Child.ExitCode}"),
        ];
        return ended is [] ? [.. (await ReadShapeAsync()).LossesSince(before)] : ended;
    }

    public string CountRuns()
    {
        var runs = _copies.TakeRuns();
        var repeats = HandlerRun.RepeatsIn(runs);
        var commands = runs.Length - repeats.Sum(same => same.Length - 1);
        return $"the awaiting handler ran {runs.Length} times for {commands} commands; "
            + $"{repeats.Length} of them had several runs";
    }

    public void Dispose()
    {
        _copies.Dispose();
        _http.Dispose();
    }

    // Terms only grow, and a member never returns, so nothing needs to poll during the load.
    private async Task<ClusterShape> ReadShapeAsync()
    {
        using var leaders = new GroupLeaders(_setup, $"{IPAddress.Loopback}");
        return new(
            await ReadMembersAsync(), await leaders.TermOfAsync(GroupLeaders.Store),
            await leaders.TermOfAsync(GroupLeaders.Journal));
    }

    private async Task<string[]> ReadMembersAsync()
    {
        var views = await Task.WhenAll(Servers.Select(async server =>
            await _http.GetFromJsonAsync<string[]>(new Uri($"http://{server}/members")) ?? []));
        return views.Aggregate((common, view) => [.. common.Intersect(view)]);
    }
}
