using RaftAkka.Campaigns.Deploys;
using RaftAkka.Campaigns.Shopping;
using RaftAkka.Testing;

namespace RaftAkka.Campaigns.Counting;

/// <summary>Takes three copies through faults. Each fault has new counters, and its own history.</summary>
internal sealed class CounterCampaign(DeploySetup setup, CampaignNetwork network, bool confirms)
    : IAsyncDisposable
{
    /// <summary>This release writes typed values, as the template does.</summary>
    public const int Release = 3;

    public const string Part = "counters";

    private const int BusyCounters = 12;
    private const int QuietCandidates = 24;

    private static readonly TimeSpan RecoveryTimeout = TimeSpan.FromMinutes(3);

    // For late writes to arrive, and for a copy to notice that it was downed.
    private static readonly TimeSpan Aftermath = TimeSpan.FromSeconds(5);

    private readonly ServiceCopies _copies = new(setup);

    private readonly ReadinessBalancer _balancer =
        new([.. setup.Hosts.Select(host => host.Http)], setup.PollInterval);

    public Task StartAsync()
    {
        for (var copy = 0; copy < DeploySetup.Servers; copy++) _copies.Start(copy, Release, Part);
        return AwaitReadyAsync();
    }

    public async Task<CounterVerdict> RunAsync(int number, CounterFault fault, Random random)
    {
        var busy = NamesOf($"busy-{number}", BusyCounters);
        var (victim, quiet) = await ChooseVictimAsync(NamesOf($"quiet-{number}", QuietCandidates), random);
        using var clients = new CounterClients(_balancer, readsHaveIds: confirms);
        await Task.WhenAll(busy.Concat(quiet).Select(counter => clients.AddAsync(counter, victim, 1)));

        Say($"fault {number}: {fault}, copy {victim}");
        var load = new CounterLoad(clients, _balancer, busy, quiet, victim);
        load.Start(new Random(random.Next()));
        CopyExit[] exits;
        try
        {
            await load.BeginBurstAsync();
            await (fault switch
            {
                CounterFault.Kill => KillAsync(victim, load, restartsAtOnce: random.Next(3) == 0),
                CounterFault.Pause => PauseAsync(victim, load, TimeSpan.FromSeconds(random.Next(2, 21))),
                CounterFault.Deploy => DeployAsync(victim),
                _ => PartitionAsync(victim, load, rejects: fault == CounterFault.Reject),
            });
            await Task.Delay(Aftermath);

            // The survivors must also serve while a killed copy returns.
            if (fault == CounterFault.Kill) await AwaitReadyAsync();
            var stopping = load.StopAsync();
            await AwaitAsync("all requests end", () => stopping.IsCompleted);
            await AwaitReadyAsync();

            var stored = await ReadAllAsync(clients, [.. busy, .. quiet]);
            var late = load.FirstAnswers.Count(first => first.Value != stored[first.Key]);
            if (fault is CounterFault.Drop or CounterFault.Reject)
                Say($"  {late} of {quiet.Length} quiet counters got a write after their takeover");
        }
        finally
        {
            await load.StopAsync();
            exits = _copies.TakeExits();
            foreach (var exit in exits) Say($"  copy {exit.Copy} had ended with {exit.Status}");
            clients.Save(setup.Folder, number);
        }

        return new CounterVerdict(
            fault,
            [.. clients.Requests.Where(request => fault == CounterFault.Deploy || request.Copy != victim)],
            CounterVerdict.ViolationsIn(clients.History),
            SurvivorsEnded: fault == CounterFault.Deploy
                ? exits.Length - DeploySetup.Servers
                : exits.Count(exit => exit.Copy != victim));
    }

    public ValueTask DisposeAsync()
    {
        _copies.Dispose();
        return _balancer.DisposeAsync();
    }

    private static void Say(string text) => Console.WriteLine($"{DeployClock.Show(DeployClock.Now)} {text}");

    private string[] NamesOf(string prefix, int count) =>
        [.. Enumerable.Range(0, count).Select(at => $"{prefix}-{at}{(confirms ? "" : "-unconfirmed")}")];

    // A copy that has just returned may have no shards, so the seed chooses a counter, and not a copy.
    private async Task<(int Victim, string[] Counters)> ChooseVictimAsync(string[] counters, Random random)
    {
        using var clients = new CounterClients(_balancer, readsHaveIds: true);
        var chosen = random.Next(counters.Length);
        var processes = await AskAllAsync(counters, clients.LocateAsync);
        var neighbours = counters.Where((_, at) => processes[at] == processes[chosen]);
        var victim = _copies.Running.Single(process => process.Child.Id == processes[chosen]);
        return (victim.Copy, [.. neighbours.Take(CounterLoad.QuietMax)]);
    }

    private async Task KillAsync(int victim, CounterLoad load, bool restartsAtOnce)
    {
        await _copies.KillAsync(victim);
        load.OnFaultBegun();
        if (!restartsAtOnce) await AwaitTakeoverAsync(load);
        _copies.Start(victim, Release, Part);
    }

    private Task PauseAsync(int victim, CounterLoad load, TimeSpan length) => _copies.PauseAsync(
        victim,
        async () =>
        {
            Say($"  for {length.TotalSeconds} s");
            load.OnFaultBegun();
            await Task.Delay(length);
            load.ReadThroughVictim();
        });

    // The network returns at the worst time: the successors have recovered, and the victim may still resend.
    private async Task PartitionAsync(int victim, CounterLoad load, bool rejects)
    {
        network.CutFromNodes(victim, rejects);
        load.OnFaultBegun();
        await AwaitTakeoverAsync(load);
        load.ReadThroughVictim();
        network.Reconnect(victim);
    }

    private async Task DeployAsync(int first)
    {
        for (var step = 0; step < DeploySetup.Servers; step++)
        {
            var copy = (first + step) % DeploySetup.Servers;
            await _copies.StopAsync(copy);
            _copies.Start(copy, Release, Part);
            await AwaitReadyAsync();
        }
    }

    /// <returns>The marks of each counter in the journal.</returns>
    private async Task<Dictionary<string, string?>> ReadAllAsync(CounterClients clients, string[] counters)
    {
        var stored = await AskAllAsync(counters, clients.ReadJournalAsync);
        await AskAllAsync(counters, clients.ReadAsync);
        return counters.Zip(stored).ToDictionary();
    }

    private Task<T[]> AskAllAsync<T>(string[] counters, Func<string, int, Task<T>> ask) => Within.Eventually(
        "all counters answer",
        async () =>
        {
            await _copies.RestartEndedAsync();
            return await Task.WhenAll(counters.Select((id, at) => ask(id, at % DeploySetup.Servers)));
        },
        answers => answers.All(answer => answer is not null),
        RecoveryTimeout);

    private async Task AwaitTakeoverAsync(CounterLoad load)
    {
        var began = DeployClock.Now;
        await AwaitAsync("the survivors take the counters over", () => load.IsTakenOver);
        Say($"  taken over after {(DeployClock.Now - began).TotalSeconds:0.0} s");
    }

    private Task AwaitReadyAsync()
    {
        var since = DeployClock.Now;
        return AwaitAsync("all copies are ready", () => _balancer.AreReady(_copies.Running, since));
    }

    private async Task AwaitAsync(string what, Func<bool> holds) => await Within.Eventually(
        what,
        async () =>
        {
            await _copies.RestartEndedAsync();
            return holds();
        },
        seen => seen,
        RecoveryTimeout);
}
