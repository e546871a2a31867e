using System.Diagnostics;
using RaftAkka.Campaigns.Servers;
using RaftAkka.Client;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Messages.Clients;
using RaftAkka.Testing;

namespace RaftAkka.Campaigns.Healing;

/// <summary>
/// Kills each of three servers in turn, damages its data, and starts it again, while a client writes. It
/// sends no command for the repairs. A run that fails keeps the servers' data and logs.
/// </summary>
internal sealed class HealingCampaign(JournalCluster cluster, CheckedLoad load, int seed)
{
    private const int FillBytes = 20_000;
    private const int WriteBytes = 100;

    private static readonly TimeSpan StepInterval = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan RepairTimeMax = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan GiveUpAfter = TimeSpan.FromMinutes(3);

    private readonly Random _random = new(seed);
    private readonly List<TimeSpan> _repairs = [];
    private TimeSpan _slowestStep;

    public static async Task<int> RunAsync(bool isStore, int rounds, int megabytes, int seed)
    {
        var directory = Directory.CreateTempSubdirectory("raftakka-healing-").FullName;
        Console.WriteLine($"data and logs in {directory}");
        using (var cluster = new JournalCluster(directory) { IsStore = isStore })
        {
            await cluster.StartAsync();
            await using CheckedLoad load =
                isStore ? new StoreLoad(cluster.Seeds) : new JournalLoad(cluster.Seeds);
            if (!await new HealingCampaign(cluster, load, seed).RunAsync(rounds, megabytes)) return 1;
        }

        Directory.Delete(directory, recursive: true);
        return 0;
    }

    private async Task<bool> RunAsync(int rounds, int megabytes)
    {
        await FullStrengthAsync();
        while (load.Acknowledged * FillBytes < megabytes * 1_000_000L) await load.StepAsync(FillBytes);
        Console.WriteLine($"filled with {megabytes} MB");

        using var end = new CancellationTokenSource();
        var writing = WriteAsync(end.Token);
        for (var number = 0; number < 3 * rounds && !writing.IsCompleted; number++)
            await DamageAsync((number % 3) + 1, Damage.All[(number + seed - 1) % Damage.All.Length]);
        await end.CancelAsync();
        await writing;

        await load.ReadBackAsync();
        var states = (await new RaftAdminClient(load.Raft).VerifyAsync()).Servers;
        var agree = states.Count == 3 && states.All(server => server.State == ReplicaState.Equal);
        Console.WriteLine(
            $"{_repairs.Count} repairs, the longest in {_repairs.Max().TotalSeconds:F1} s "
            + $"(limit {RepairTimeMax.TotalSeconds} s); "
            + $"{load.Acknowledged:N0} writes acknowledged and read back, "
            + $"none failed, the slowest in {_slowestStep.TotalSeconds:F1} s; "
            + (agree ? "the states are equal" : $"THE STATES DIFFER: {string.Join("; ", states)}"));
        return agree && _repairs.Max() <= RepairTimeMax;
    }

    private async Task WriteAsync(CancellationToken end)
    {
        using var timer = new PeriodicTimer(StepInterval);
        while (!end.IsCancellationRequested && await timer.WaitForNextTickAsync(CancellationToken.None))
        {
            var clock = Stopwatch.StartNew();
            await load.StepAsync(WriteBytes);
            if (clock.Elapsed > _slowestStep) _slowestStep = clock.Elapsed;
        }
    }

    private async Task DamageAsync(int server, Damage damage)
    {
        var (name, status) = (new ServerId($"n{server}"), await FullStrengthAsync());
        var before = status.Find(name)!.Server;
        cluster.Kill(server);
        damage.Apply(cluster.DataOf(server), _random);

        var clock = Stopwatch.StartNew();
        await cluster.StartAsync(server);
        var after = (await FullStrengthAsync()).Find(name)!.Server;
        _repairs.Add(clock.Elapsed);
        Console.WriteLine(
            $"{before}{(before == status.Leader ? ", the leader" : "")}: {damage.Name}; "
            + $"full strength after {clock.Elapsed.TotalSeconds:F1} s, as {after}");
        if ((after != before) != damage.IsOfLog)
            throw new InvalidOperationException(
                $"{before} should {(damage.IsOfLog ? "not " : "")}have kept its id.");
    }

    // Three voters that have applied all that was committed at a moment when each was sound.
    private async Task<ClusterStatus> FullStrengthAsync()
    {
        var sound = await AwaitAsync(LogIndex.Zero);
        return await AwaitAsync(sound.Servers.Max(server => server.Status!.CommitIndex));

        Task<ClusterStatus> AwaitAsync(LogIndex applied) => Within.Eventually(
            "full strength", () => load.Raft.StatusAsync(),
            status => status is { FailuresTolerated: 1, Servers.Count: 3 } && status.Servers.All(server =>
                server.Status is { Healing: HealingStep.None } own && own.Server == server.Server
                && own.View.Leader == status.Leader && own.AppliedIndex >= applied),
            GiveUpAfter);
    }
}
