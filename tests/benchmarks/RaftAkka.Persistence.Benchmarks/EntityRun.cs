using RaftAkka.Campaigns.Counting;
using RaftAkka.Campaigns.Deploys;
using RaftAkka.Persistence.Benchmarks.Serving;
using RaftAkka.Testing.Disks;

namespace RaftAkka.Persistence.Benchmarks;

/// <summary>The CPU time of three copies for one HTTP request to a <c>PersistentEntity</c>.</summary>
internal static class EntityRun
{
    private const int Callers = 100;
    private const int Counters = 1000;
    private const double WarmCompilerPercent = 20;

    private static readonly TimeSpan Turn = TimeSpan.FromSeconds(2);

    /// <param name="rounds">In each round, all loads take a turn.</param>
    /// <param name="otherBuilds">A folder like that of <c>WALLETS</c>. Its requests have no ids.</param>
    public static async Task RunAsync(int rounds, string? otherBuilds)
    {
        using var folder = new TempFolder();
        using var otherFolder = new TempFolder();
        using var service = Start(folder, builds: null);
        await service.WaitUntilReadyAsync();
        using var other = otherBuilds is null ? null : Start(otherFolder, otherBuilds);

        var command = new Requests("command without an id", service, HttpMethod.Post);
        var withId = command with { Name = "command with an id", HasId = true };
        var read = new Requests("confirmed read", service, HttpMethod.Get);
        var unconfirmed = read with { Name = "unconfirmed read", Suffix = "-unconfirmed" };
        List<(Requests Left, Requests Right)> pairs = [(withId, command), (read, unconfirmed)];
        if (other is not null)
        {
            await other.WaitUntilReadyAsync();
            var otherCommand = new Requests("command of the other build", other, HttpMethod.Post);
            pairs.InsertRange(1, [(command, otherCommand), (withId, otherCommand)]);
            pairs.Add((read, new("read of the other build", other, HttpMethod.Get)));
        }

        var loads = pairs.SelectMany(pair => new[] { pair.Right, pair.Left }).Distinct().ToList();
        foreach (var load in loads) await WarmUpAsync(load);

        var tables = pairs.ConvertAll(pair => new PairedFigures(pair.Left.Name, pair.Right.Name));
        for (var round = 0; round < rounds; round++)
        {
            var costs = new Dictionary<Requests, Cost>();
            foreach (var load in loads) costs[load] = await MeasureAsync(load);
            foreach (var (pair, table) in pairs.Zip(tables))
            {
                costs[pair.Left].AddTo(table, isLeft: true);
                costs[pair.Right].AddTo(table, isLeft: false);
            }

            loads.Reverse();
        }

        tables.ForEach(table => table.Print());
    }

    private static WalletService Start(TempFolder folder, string? builds)
    {
        var hosts = DeploySetup.OnLoopback()[..DeploySetup.Servers];
        var setup = new DeploySetup(folder.Path, hosts) { Builds = builds };
        return new WalletService(setup.WithTemplateRuntime(), CounterCampaign.Release, CounterCampaign.Part);
    }

    // The pauses leave the cores to .NET's background compiler.
    private static async Task WarmUpAsync(Requests load)
    {
        CpuShare cpu;
        do
        {
            cpu = new CpuShare(load.Service.Processes);
            await MeasureAsync(load);
            await Task.Delay(Turn);
        }
        while (cpu.Compiler > WarmCompilerPercent);

        Console.Error.WriteLine($"The {load.Name} is warm after {load.Service.Age.TotalSeconds:F0} s.");
    }

    private static async Task<Cost> MeasureAsync(Requests load)
    {
        var began = DeployClock.Now;
        var cpu = new CpuShare(load.Service.Processes);
        var sent = 0;
        await Task.WhenAll(Enumerable.Range(0, Callers).Select(async _ =>
        {
            while (DeployClock.Now - began < Turn)
            {
                var request = Interlocked.Increment(ref sent);
                var path = $"/counters/c{request % Counters}{load.Suffix}";
                var key = load.HasId ? $"{Guid.NewGuid():N}" : null;
                await load.Service.SendAsync(request, load.Method, path, key);
            }
        }));
        return new Cost(sent / (DeployClock.Now - began).TotalSeconds, (cpu.All - cpu.Compiler) / 100);
    }

    private sealed record Requests(
        string Name, WalletService Service, HttpMethod Method, bool HasId = false, string Suffix = "");

    private sealed record Cost(double RequestsPerSecond, double Cores)
    {
        public void AddTo(PairedFigures table, bool isLeft)
        {
            table.Add("µs of CPU time without .NET's compiler", isLeft, 1e6 * Cores / RequestsPerSecond);
            table.Add("requests a second", isLeft, RequestsPerSecond);
        }
    }
}
