using RaftAkka.Campaigns.Counting;
using RaftAkka.Campaigns.Deploys;
using RaftAkka.Testing;
using RaftAkka.Testing.Harness;

namespace RaftAkka.Campaigns.Links;

/// <summary>Breaks one link at a time under a light load, and restarts each copy that ends.</summary>
internal sealed class LinkCampaign(DeploySetup setup, NodeNetwork network) : IAsyncDisposable
{
    private const int Counters = 12;

    private static readonly TimeSpan RequestInterval = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan ShortLength = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan RecoveryTimeout = TimeSpan.FromMinutes(2);

    // By then, a downed process has ended: it is downed within 25 s, and its web server then waits for the
    // requests of plain actors, which take up to 20 s to fail.
    private static readonly TimeSpan ResolverTime = TimeSpan.FromSeconds(45);

    // By then, a process that has lost the store has ended.
    private static readonly TimeSpan ExpiryTime = TimeSpan.FromSeconds(20);

    private readonly ServiceCopies _copies = new(setup);
    private readonly GroupLeaders _leaders = new(setup, NodeNetwork.OwnHost);
    private readonly List<int> _ended = [];

    private readonly ReadinessBalancer _balancer =
        new([.. setup.Hosts.Select(host => host.Http)], setup.PollInterval);

    /// <returns>A verdict for each kind of counter.</returns>
    /// <exception cref="TimeoutException">The service has not recovered.</exception>
    public async Task<LinkVerdict[]> RunAsync(int number, LinkCut cut, Random random)
    {
        var counters = Enumerable.Range(0, Counters).Select(at => $"link-{number}-{at}").ToArray();
        using var actors = new CounterClients(_balancer, CounterKind.Actor);
        using var aggregates = new CounterClients(_balancer, CounterKind.Aggregate);
        CounterClients[] clients = [actors, aggregates];
        await PrepareAsync(cut);
        await AwaitWritesAsync(clients, counters);
        var watches = new LinkWatches(_balancer, cut);
        await watches.PrepareAsync();

        Say($"link-{number}: {cut}");
        using var stop = new CancellationTokenSource();
        cut.Begin(network);
        var began = DeployClock.Now;
        var load = Task.WhenAll(
            clients.Select(own => SendAsync(own, counters, new Random(random.Next()), stop.Token)));
        TimeSpan length;
        string[] audit, lost;
        try
        {
            await PassAsync(ShortLength / 2);
            await watches.StopActorsAsync();
            await (cut.Fault.Lasts ? EndureAsync(cut, clients, counters) : PassAsync(ShortLength / 2));
            cut.End(network);
            length = DeployClock.Now - began;
            Say($"  the link is back after {length.TotalSeconds:0.0} s");
            if (!cut.Fault.Lasts) await PassAsync(ExpiryTime);
            await AwaitReadyAsync();
            await AwaitWritesAsync(clients, counters);
            lost = await watches.FindLostAsync(
                [.. _copies.Running.Select(process => process.Copy)], _ended);
            await stop.CancelAsync();
            await load;
            audit = await new AggregateAudit(aggregates).RunAsync();
        }
        finally
        {
            await stop.CancelAsync();
            await load;
            foreach (var own in clients)
            {
                await Task.WhenAll(counters.Select(counter => own.ReadJournalAsync(counter, cut.Third)));
                own.Save(setup.Folder, number);
            }
        }

        RestartEnded();
        int[] ended = [.. _ended];
        _ended.Clear();
        return [VerdictOf(actors, lost), VerdictOf(aggregates, audit)];

        LinkVerdict VerdictOf(CounterClients own, string[] audited)
        {
            var requests = own.Requests.Where(request => request.Began >= began)
                .Select(request => request with { Began = request.Began - began });
            string[] violations = [.. CounterVerdict.ViolationsIn(own.History), .. audited];
            return new(own.Kind, cut, length, ended, [.. requests], violations);
        }
    }

    public ValueTask DisposeAsync()
    {
        _copies.Dispose();
        _leaders.Dispose();
        return _balancer.DisposeAsync();
    }

    private static void Say(string text) => Console.WriteLine($"{DeployClock.Show(DeployClock.Now)} {text}");

    private async Task PrepareAsync(LinkCut cut)
    {
        var needed = Enumerable.Range(0, DeploySetup.Servers).Append(cut.Sender);
        foreach (var copy in needed.Except(_copies.Running.Select(process => process.Copy)))
            _copies.Start(
                copy, CounterCampaign.Release, CounterCampaign.Part, CounterCampaign.AggregatesPart);
        await AwaitReadyAsync();
        await _leaders.MoveAsync(GroupLeaders.Store, cut.CopyAt(cut.Fault.StoreLeader));
        await _leaders.MoveAsync(GroupLeaders.Journal, cut.CopyAt(cut.Fault.JournalLeader));
    }

    private async Task EndureAsync(LinkCut cut, CounterClients[] clients, string[] counters)
    {
        await PassAsync(ResolverTime);
        if (cut.Fault.Election != StoreElection.None && _ended.Count != 1)
            throw new TimeoutException($"{_ended.Count} processes have ended before the election, not one.");

        if (_ended is [var restarted])
        {
            await AwaitStayingOutAsync(cut, restarted);
            if (cut.Fault.Election != StoreElection.None)
            {
                var winner =
                    cut.Fault.Election == StoreElection.SparedWins ? cut.PeerOf(restarted) : restarted;
                await _leaders.MoveAsync(GroupLeaders.Store, winner);
                Say($"  copy {winner} leads the store");
                await PassAsync(ResolverTime);
            }
        }

        if (_ended.Count <= cut.Fault.ExitsMax) await AwaitWritesAsync(clients, counters);
    }

    // A copy that does not reach the store's leader cannot learn of its peer.
    private async Task AwaitStayingOutAsync(LinkCut cut, int copy)
    {
        var readsStore = cut.Fault.SparesRaft || cut.Fault.StoreLeader == LinkEnd.Third;
        var words = readsStore
            ? $"no answer from akka.tcp://wallets@{NodeNetwork.HostOf(cut.PeerOf(copy))}:"
            : "has not joined";
        var health = await Within.Eventually(
            $"copy {copy} says \"{words}\"", () => HealthOfAsync(copy),
            text => text.Contains(words, StringComparison.Ordinal), RecoveryTimeout);
        Say($"  copy {copy} is {health}");
    }

    private async Task<string> HealthOfAsync(int copy)
    {
        try
        {
            using var response = await _balancer.Http.GetAsync(_balancer.UrlOf(copy, "/health"));
            return await response.Content.ReadAsStringAsync();
        }
        catch (Exception e) when (e is HttpRequestException or OperationCanceledException)
        {
            return e.Message;
        }
    }

    private async Task SendAsync(
        CounterClients clients, string[] counters, Random random, CancellationToken stop)
    {
        var sent = new List<Task>();
        using var timer = new PeriodicTimer(RequestInterval);
        while (await timer.WaitForNextTickAsync(CancellationToken.None) && !stop.IsCancellationRequested)
        {
            var counter = counters[random.Next(counters.Length)];
            var copy = _balancer.Choose() ?? 0;
            var adds = random.Next(4) == 0;
            sent.Add(adds ? clients.AddAsync(counter, copy, attempts: 1) : clients.ReadAsync(counter, copy));
        }

        await Task.WhenAll(sent);
    }

    private Task<bool> AwaitWritesAsync(CounterClients[] clients, string[] counters) => Within.Eventually(
        "all copies but a restarted one are ready, and each counter takes a write through each of those",
        async () =>
        {
            RestartEnded();
            var ready = _copies.Running.Where(one => _balancer.IsReady(one.Copy, one.Began)).ToList();
            if (ready.Count < _copies.Running.Length - Math.Min(_ended.Count, 1)) return false;

            var additions = clients.SelectMany(
                own => ready.SelectMany(_ => counters, (one, id) => own.AddAsync(id, one.Copy, 1)));
            return (await Task.WhenAll(additions)).All(isAnswered => isAnswered);
        },
        seen => seen,
        RecoveryTimeout);

    private Task PassAsync(TimeSpan time)
    {
        var end = DeployClock.Now + time;
        return AwaitAsync("the time passes", () => DeployClock.Now >= end);
    }

    private Task AwaitReadyAsync()
    {
        var since = DeployClock.Now;
        return AwaitAsync("all copies are ready", () => _balancer.AreReady(_copies.Running, since));
    }

    private Task AwaitAsync(string what, Func<bool> holds) => Within.Eventually(
        what,
        () =>
        {
            RestartEnded();
            return holds();
        },
        RecoveryTimeout);

    private void RestartEnded()
    {
        _copies.RestartEnded();
        foreach (var exit in _copies.TakeExits())
        {
            Say($"  copy {exit.Copy} has ended with {exit.Status}");
            _ended.Add(exit.Copy);
        }
    }
}
