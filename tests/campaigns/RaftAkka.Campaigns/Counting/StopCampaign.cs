using RaftAkka.Campaigns.Deploys;
using RaftAkka.Testing;

namespace RaftAkka.Campaigns.Counting;

/// <summary>
/// Stops one of three copies in good order and starts it again, while handlers send commands to another
/// class. Each stop has new counters. Nothing retries a request.
/// </summary>
internal sealed class StopCampaign(DeploySetup setup, bool hasHeaders) : IAsyncDisposable
{
    // The additions take these in turn, so that none waits for an earlier one of its id.
    private const int Counters = 60;

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(40);
    private static readonly TimeSpan StartTimeout = TimeSpan.FromMinutes(3);
    private static readonly string[] Parts = [CounterCampaign.AggregatesPart, CounterCampaign.AwaitingPart];

    private readonly ServiceCopies _copies = new(setup);

    private readonly ReadinessBalancer _balancer =
        new([.. setup.Hosts.Select(host => host.Http)], setup.PollInterval);

    /// <summary>Also places shards and compiles code, which no stop should take the blame for.</summary>
    public async Task StartAsync(int release)
    {
        for (var copy = 0; copy < DeploySetup.Servers; copy++) _copies.Start(copy, release, Parts);
        await AwaitReadyAsync();
        using var clients = new CounterClients(_balancer, CounterKind.Awaiting);
        await LoadAsync(clients, "first", until: Task.Delay(Counters * Interval));
        clients.Save(setup.Folder, number: 0);
        _copies.TakeRuns();
    }

    /// <param name="number">Names the counters and the history.</param>
    /// <param name="copy">The copy to stop.</param>
    /// <param name="release">The release with which it returns.</param>
    public async Task<CounterVerdict> RunAsync(int number, int copy, int release)
    {
        using var clients = new CounterClients(_balancer, CounterKind.Awaiting);
        var began = DeployClock.Now;
        var restart = RestartAsync(copy, release);
        await LoadAsync(clients, $"stop-{number}", until: restart);
        var (stopped, ready) = await restart;
        var requests = clients.Requests;
        var audit = await new AggregateAudit(clients, hasHeaders).RunAsync();
        clients.Save(setup.Folder, number);

        var runs = _copies.TakeRuns();
        Console.WriteLine(
            $"{DeployClock.Show(began)} stop {number}: copy {copy} began "
            + $"{runs.Count(run => run.Copy == copy && run.Time < stopped)} more handlers, and ended after "
            + $"{(stopped - began).TotalSeconds:0.0} s; release {release} was ready "
            + $"{(ready - stopped).TotalSeconds:0.0} s later");
        var exits = _copies.TakeExits();
        string[] violations =
        [
            .. CounterVerdict.ViolationsIn(clients.History), .. audit, .. _copies.TakeMissingHomes(),
            .. exits.Where(exit => exit.Status != 0).Select(exit => $"{exit} is no orderly stop"),
        ];
        return new(clients.Kind, CounterFault.Deploy, requests, violations, SurvivorsEnded: exits.Length - 1)
        {
            Cost = FaultCost.Of(clients.Kind, requests, clients.Answers, runs, victim: null),
        };
    }

    public ValueTask DisposeAsync()
    {
        _copies.Dispose();
        return _balancer.DisposeAsync();
    }

    private async Task<(TimeSpan Stopped, TimeSpan Ready)> RestartAsync(int copy, int release)
    {
        await _copies.StopAsync(copy);
        var stopped = DeployClock.Now;
        _copies.Start(copy, release, Parts);
        await AwaitReadyAsync();
        return (stopped, DeployClock.Now);
    }

    // Every fourth request is a query.
    private async Task LoadAsync(CounterClients clients, string prefix, Task until)
    {
        var sent = new List<Task>();
        using var timer = new PeriodicTimer(Interval);
        for (var tick = 0; await timer.WaitForNextTickAsync() && !until.IsCompleted; tick++)
        {
            var (counter, copy) = ($"{prefix}-{tick % Counters}", _balancer.Choose() ?? 0);
            sent.Add(clients.AddAsync(counter, copy, attempts: 1));
            if (tick % 3 == 0) sent.Add(clients.ReadAsync(counter, _balancer.Choose() ?? copy));
        }

        await Task.WhenAll(sent);
    }

    private Task AwaitReadyAsync()
    {
        var since = DeployClock.Now;
        return Within.Eventually(
            "all copies are ready",
            () =>
            {
                _copies.RestartEnded();
                return _balancer.AreReady(_copies.Running, since);
            },
            StartTimeout);
    }
}
