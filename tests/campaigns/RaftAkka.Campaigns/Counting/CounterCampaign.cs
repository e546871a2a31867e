using RaftAkka.Campaigns.Deploys;
using RaftAkka.Testing;
using RaftAkka.Testing.Harness;
using static RaftAkka.Campaigns.Counting.CounterKind;

namespace RaftAkka.Campaigns.Counting;

/// <summary>Takes three copies through faults. Each fault has new counters, and its own history.</summary>
internal sealed class CounterCampaign(
    DeploySetup setup, NodeNetwork network, bool confirms, bool hasAggregates) : IAsyncDisposable
{
    /// <summary>This release writes typed values, as the template does.</summary>
    public const int Release = 3;

    public const string Part = "counters";
    public const string AggregatesPart = "aggregates";
    public const string AwaitingPart = "awaiting";

    private const int BusyCounters = 12;
    private const int QuietCandidates = 24;

    private static readonly TimeSpan RecoveryTimeout = TimeSpan.FromMinutes(3);

    // For late writes to arrive, and for a copy to notice that it was downed.
    private static readonly TimeSpan Aftermath = TimeSpan.FromSeconds(5);

    private readonly ServiceCopies _copies = new(setup);
    private readonly string[] _parts = hasAggregates ? [Part, AggregatesPart, AwaitingPart] : [Part];
    private readonly CounterKind[] _kinds = hasAggregates ? [Actor, Aggregate, Awaiting] : [Actor];

    private readonly ReadinessBalancer _balancer =
        new([.. setup.Hosts.Select(host => host.Http)], setup.PollInterval);

    public Task StartAsync()
    {
        for (var copy = 0; copy < DeploySetup.Servers; copy++) _copies.Start(copy, Release, _parts);
        return AwaitReadyAsync();
    }

    /// <param name="number">Names the counters and the histories.</param>
    /// <param name="fault">The fault.</param>
    /// <param name="random">Chooses the victim and the requests.</param>
    /// <param name="prepare">Gets the victim before the load begins.</param>
    /// <returns>A verdict for each kind of counter.</returns>
    public async Task<CounterVerdict[]> RunAsync(
        int number, CounterFault fault, Random random, Func<int, Task> prepare)
    {
        var busy = NamesOf($"busy-{number}", BusyCounters);
        var (victim, quiet) = await ChooseVictimAsync(NamesOf($"quiet-{number}", QuietCandidates), random);
        await prepare(victim);
        using var actors = new CounterClients(_balancer, Actor);
        using var aggregates = new CounterClients(_balancer, Aggregate);
        using var awaiting = new CounterClients(_balancer, Awaiting);
        CounterClients[] clients = hasAggregates ? [actors, aggregates, awaiting] : [actors];
        var loads = clients.Zip(quiet, (own, ids) => new CounterLoad(own, _balancer, busy, ids, victim))
            .ToList();
        await Task.WhenAll(
            loads.SelectMany(load => load.Counters, (load, id) => load.Clients.AddAsync(id, victim, 1)));

        Say($"fault {number}: {fault}, copy {victim}");
        loads.ForEach(load => load.Start(new Random(random.Next())));
        CopyExit[] exits;
        TimeSpan began, ended;
        string[][] audits;
        try
        {
            await Task.WhenAll(loads.Select(load => load.BeginBurstAsync()));
            began = DeployClock.Now;
            await EndureAsync(fault, victim, loads, random);
            ended = DeployClock.Now;
            foreach (var load in loads) await ReadAllAsync(load, fault);
            audits = [[], .. await Task.WhenAll(clients[1..].Select(AuditAsync))];
        }
        finally
        {
            await Task.WhenAll(loads.Select(load => load.StopAsync()));
            exits = _copies.TakeExits();
            foreach (var exit in exits) Say($"  copy {exit.Copy} had ended with {exit.Status}");
            foreach (var own in clients) own.Save(setup.Folder, number);
        }

        var (runs, missingHomes) = (_copies.TakeRuns(), _copies.TakeMissingHomes());
        int? unhealthy = fault == CounterFault.Deploy ? null : victim;
        return [.. clients.Zip(audits, VerdictOf)];

        static Task<string[]> AuditAsync(CounterClients own) => new AggregateAudit(own).RunAsync();

        CounterVerdict VerdictOf(CounterClients own, string[] audit) => new(
            own.Kind,
            fault,
            [.. own.Requests.Where(request => request.Copy != unhealthy)],
            [.. CounterVerdict.ViolationsIn(own.History), .. audit, .. own == aggregates ? missingHomes : []],
            SurvivorsEnded: fault == CounterFault.Deploy
                ? exits.Length - DeploySetup.Servers
                : exits.Count(exit => exit.Copy != victim))
        {
            Cost = own == actors ? null : FaultCost.Of(
                own.Kind, own.Requests.Where(one => one.Began < ended).Select(one => one.Since(began)),
                own.Answers, runs, unhealthy),
        };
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
    private async Task<(int Victim, string[][] CountersByKind)> ChooseVictimAsync(
        string[] counters, Random random)
    {
        var processes = await Within.Eventually(
            "a copy has counters of each kind", () => LocateAsync(counters),
            located => CandidatesIn(located) is not [], RecoveryTimeout);
        var candidates = CandidatesIn(processes);
        var chosen = candidates[random.Next(candidates.Length)];
        var neighbours = processes.Select(
            ofKind => counters.Where((_, at) => ofKind[at] == chosen).Take(CounterLoad.QuietMax).ToArray());
        return (_copies.Running.Single(process => process.Child.Id == chosen).Copy, [.. neighbours]);

        static int?[] CandidatesIn(List<int?[]> located) =>
            [.. located[0].Where(process => located.All(ofKind => ofKind.Contains(process)))];
    }

    /// <returns>For each kind, the process of each counter.</returns>
    private async Task<List<int?[]>> LocateAsync(string[] counters)
    {
        var processes = new List<int?[]>();
        foreach (var kind in _kinds)
        {
            using var clients = new CounterClients(_balancer, kind);
            processes.Add(await AskAllAsync(counters, clients.LocateAsync));
        }

        return processes;
    }

    private async Task EndureAsync(CounterFault fault, int victim, List<CounterLoad> loads, Random random)
    {
        await (fault switch
        {
            CounterFault.Kill => KillAsync(victim, loads, restartsAtOnce: random.Next(3) == 0),
            CounterFault.Pause => PauseAsync(victim, loads, TimeSpan.FromSeconds(random.Next(2, 21))),
            CounterFault.Deploy => DeployAsync(victim),
            _ => PartitionAsync(victim, loads, rejects: fault == CounterFault.Reject),
        });
        await Task.Delay(Aftermath);

        // The survivors must also serve while a killed copy returns.
        if (fault == CounterFault.Kill) await AwaitReadyAsync();
        var stopping = Task.WhenAll(loads.Select(load => load.StopAsync()));
        await AwaitAsync("all requests end", () => stopping.IsCompleted);
        await AwaitReadyAsync();
    }

    private async Task KillAsync(int victim, List<CounterLoad> loads, bool restartsAtOnce)
    {
        _copies.Kill(victim);
        loads.ForEach(load => load.OnFaultBegun());
        if (!restartsAtOnce) await AwaitTakeoverAsync(loads);
        _copies.Start(victim, Release, _parts);
    }

    private Task PauseAsync(int victim, List<CounterLoad> loads, TimeSpan length) => _copies.PauseAsync(
        victim,
        async () =>
        {
            Say($"  for {length.TotalSeconds} s");
            loads.ForEach(load => load.OnFaultBegun());
            await Task.Delay(length);
            loads.ForEach(load => load.ReadThroughVictim());
        });

    // The network returns at the worst time: the successors have recovered, and the victim may still resend.
    private async Task PartitionAsync(int victim, List<CounterLoad> loads, bool rejects)
    {
        network.CutFromNodes(victim, rejects);
        loads.ForEach(load => load.OnFaultBegun());
        await AwaitTakeoverAsync(loads);
        loads.ForEach(load => load.ReadThroughVictim());
        network.Reconnect(victim);
    }

    private async Task DeployAsync(int first)
    {
        for (var step = 0; step < DeploySetup.Servers; step++)
        {
            var copy = (first + step) % DeploySetup.Servers;
            await _copies.StopAsync(copy);
            _copies.Start(copy, Release, _parts);
            await AwaitReadyAsync();
        }
    }

    private async Task ReadAllAsync(CounterLoad load, CounterFault fault)
    {
        var marks = await AskAllAsync(load.Counters, load.Clients.ReadJournalAsync);
        await AskAllAsync(load.Counters, load.Clients.ReadAsync);
        if (fault is not (CounterFault.Drop or CounterFault.Reject)) return;

        var stored = load.Counters.Zip(marks).ToDictionary();
        var late = load.FirstAnswers.Count(first => first.Value != stored[first.Key]);
        Say($"  {load.Clients.Kind}: {late} of {load.FirstAnswers.Count} quiet counters got a write after "
            + "their takeover");
    }

    private Task<T[]> AskAllAsync<T>(string[] counters, Func<string, int, Task<T>> ask) => Within.Eventually(
        "all counters answer",
        async () =>
        {
            _copies.RestartEnded();
            return await Task.WhenAll(counters.Select((id, at) => ask(id, at % DeploySetup.Servers)));
        },
        answers => answers.All(answer => answer is not null),
        RecoveryTimeout);

    // All shards move when the victim is removed. Waiting for the aggregates' answers, too, could miss the
    // time in which the victim's actors still resend.
    private async Task AwaitTakeoverAsync(List<CounterLoad> loads)
    {
        var load = loads.Single(one => one.Clients.Kind == Actor);
        var began = DeployClock.Now;
        await AwaitAsync("the survivors take the counters over", () => load.IsTakenOver);
        Say($"  taken over after {(DeployClock.Now - began).TotalSeconds:0.0} s");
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
            _copies.RestartEnded();
            return holds();
        },
        RecoveryTimeout);
}
