using RaftAkka.Campaigns.Deploys;
using RaftAkka.Campaigns.Servers;
using RaftAkka.Persistence.Benchmarks.Serving;
using RaftAkka.Testing.Disks;

namespace RaftAkka.Persistence.Benchmarks;

/// <summary>
/// The speed and the cost of the service in <c>tests/campaigns/wallets</c>, beside stock Akka.
/// </summary>
internal static class ApplicationRun
{
    private const int Callers = 100;
    private const int LightRate = 36;
    private const int Turns = 3;
    private const int TypedRelease = 3;
    private const double WarmCompilerPercent = 20;
    private const string TunedSql = "akka.persistence.journal.sql.batch-size = 1000";

    private static readonly TimeSpan Turn = TimeSpan.FromSeconds(4);
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    /// <summary>
    /// Three copies with RaftAkka, typed values and the template's runtime settings. The others have
    /// Akka's JSON. One system runs at a time.
    /// </summary>
    /// <param name="rounds">In each round, all systems take a turn.</param>
    /// <param name="otherBuilds">A folder like that of <c>WALLETS</c>, for one more system.</param>
    public static async Task RunAsync(int rounds, string? otherBuilds)
    {
        const string Ours = "RaftAkka";
        var defaults = new PairedFigures(Ours, "Akka.Cluster and PostgreSQL");
        var alike = new PairedFigures(Ours, "the same with the template's runtime settings");
        var other = new PairedFigures(Ours, "the other build, with Akka's JSON");
        List<PairedFigures> tables = [defaults, alike];
        List<Func<Task>> systems =
        [
            () => MeasureStockAsync(defaults, hasRuntimeSettings: false),
            () => MeasureStockAsync(alike, hasRuntimeSettings: true),
            () => MeasureAsync(
                postgres: null, setup => new(setup.WithTemplateRuntime(), TypedRelease),
                (row, value) => tables.ForEach(table => table.Add(row, isLeft: true, value))),
        ];
        if (otherBuilds is not null)
        {
            systems.Add(() => MeasureAsync(
                postgres: null, setup => new(setup.WithTemplateRuntime() with { Builds = otherBuilds }),
                (row, value) => other.Add(row, isLeft: false, value)));
            tables.Add(other);
        }

        for (var round = 0; round < rounds; round++)
        {
            foreach (var measure in systems) await measure();
            systems.Reverse();
        }

        Print(tables);
    }

    /// <summary>The start of one copy with an embedded node, and of one without any storage.</summary>
    public static async Task RunStartsAsync(int rounds)
    {
        var table = new PairedFigures("embedded node", "no storage");
        for (var round = 0; round < rounds; round++)
        {
            using var folder = new TempFolder();
            var setup = new DeploySetup(folder.Path, DeploySetup.OnLoopback()[..1]) { IsAlone = true };
            foreach (var start in (string[])["first start", "start after kill -9"])
            {
                foreach (var isRaft in (bool[])[true, false])
                {
                    using var service = new WalletService(setup with { HasData = isRaft });
                    await MeasureStartAsync(
                        service, new(service), (row, value) => table.Add($"{start}: {row}", isRaft, value));
                }
            }
        }

        Print(table);
    }

    private static void Print(params List<PairedFigures> tables)
    {
        Console.WriteLine($"The service is the build in {DeploySetup.FolderOf(release: 1)}.");
        tables.ForEach(table => table.Print());
    }

    private static async Task MeasureStockAsync(PairedFigures table, bool hasRuntimeSettings)
    {
        using var postgres = new Postgres();
        Console.Error.WriteLine(await postgres.StartAsync());
        await MeasureAsync(
            postgres, setup => new(hasRuntimeSettings ? setup.WithTemplateRuntime() : setup),
            (row, value) => table.Add(row, isLeft: false, value));
    }

    private static async Task MeasureAsync(
        Postgres? postgres, Func<DeploySetup, WalletService> start, Action<string, double> add)
    {
        using var folder = new TempFolder();
        var setup = new DeploySetup(folder.Path, DeploySetup.OnLoopback()[..DeploySetup.Servers])
        {
            Postgres = postgres?.ConnectionString,
            Hocon = TunedSql,
        };
        using var service = start(setup);
        var deposits = new MeasuredDeposits(service);
        int[] processes = postgres is null ? service.Processes : [.. service.Processes, postgres.Process];
        await MeasureStartAsync(service, deposits, add);
        await WarmUpAsync(service, deposits);
        for (var turn = 0; turn < Turns; turn++)
        {
            await MeasureLoadAsync("full load", () => deposits.SaturateAsync(Callers, Turn));
            await Task.Delay(Pause);
            await MeasureLoadAsync("light load", () => deposits.PaceAsync(LightRate, Turn));
            await MeasureLoadAsync("idle", IdleAsync);
        }

        await deposits.ReadBackAsync();

        async Task MeasureLoadAsync(string name, Func<Task<double[]>> load)
        {
            var began = DeployClock.Now;
            var cpu = new CpuShare(processes);
            var latencies = await load();
            var (elapsed, all, compiler) = (DeployClock.Now - began, cpu.All, cpu.Compiler);
            add($"{name}: % of a core", all);
            add($"{name}: % of a core without .NET's compiler", all - compiler);
            if (latencies.Length == 0) return;

            add($"{name}: requests a second", latencies.Length / elapsed.TotalSeconds);
            add($"{name}: median ms", PairedFigures.Percentile(latencies, 50));
            add($"{name}: p99 ms", PairedFigures.Percentile(latencies, 99));
        }
    }

    // .NET compiles busy methods twice more, even precompiled ones. Light load leaves the cores to that.
    private static async Task WarmUpAsync(WalletService service, MeasuredDeposits deposits)
    {
        CpuShare cpu;
        do
        {
            cpu = new CpuShare(service.Processes);
            await deposits.SaturateAsync(Callers, Turn / 2);
            await deposits.PaceAsync(LightRate, Turn / 2);
        }
        while (cpu.Compiler > WarmCompilerPercent);

        Console.Error.WriteLine($"The copies are warm after {service.Age.TotalSeconds:F0} s.");
    }

    private static async Task<double[]> IdleAsync()
    {
        await Task.Delay(Turn);
        return [];
    }

    // Akka's readiness check waits neither for the journal nor for shards, so the first deposit counts, too.
    private static async Task MeasureStartAsync(
        WalletService service, MeasuredDeposits deposits, Action<string, double> add)
    {
        await service.WaitUntilReadyAsync();
        add("s until ready", service.Age.TotalSeconds);
        await deposits.SendAsync();
        add("s until the first deposit is stored", service.Age.TotalSeconds);
    }
}
