using System.Threading.Channels;
using Microsoft.Extensions.DependencyInjection;
using RaftAkka.Backups;
using RaftAkka.Hosting.Leadership;
using RaftAkka.KeyValue;
using RaftAkka.Operations;
using RaftAkka.Targets;

namespace RaftAkka.Hosting.Tests.Restoring;

/// <summary>A cluster that comes back without its newest writes, beside backups that have them.</summary>
[Needs(Need.RealTime | Need.Sockets)]
public sealed class LostWritesTests
{
    private readonly Channel<long> _tokens = Channel.CreateUnbounded<long>();

    [Fact]
    public async Task Old_volumes_are_backed_up_only_after_a_recovery_and_a_restore_then_has_their_state()
    {
        await using var cluster = new BackedUpCluster(1, listsMembers: true);
        await cluster.FoundAsync();
        await cluster.Store().PutAsync("early", "1");
        await cluster.StopAllAsync();
        Copy(cluster.DirectoryOf(0), $"{cluster.Target}-volume");
        await cluster.StartAllAsync();
        await cluster.Store().PutAsync("lost", "2");
        await cluster.BackedUpAsync();

        await cluster.LoseAsync(0);
        Copy($"{cluster.Target}-volume", cluster.DirectoryOf(0));
        await cluster.StartAllAsync();
        await cluster.LogsAsync(0, "may run on old volumes");
        Assert.Single(cluster.Backups.Histories);

        await RecoverAsync(cluster);
        await cluster.StartAllAsync();
        await cluster.Store().PutAsync("late", "3");
        await cluster.BackedUpAsync();

        await cluster.LoseAsync(0);
        cluster.Restore = "latest";
        await cluster.StartAllAsync();
        Assert.NotNull(await cluster.Store().GetAsync("early"));
        Assert.Null(await cluster.Store().GetAsync("lost"));
        Assert.NotNull(await cluster.Store().GetAsync("late"));
    }

    [Fact]
    [Needs(Need.LongRun)]
    public async Task The_tokens_of_leader_services_grow_through_restores_and_recoveries()
    {
        await using var cluster = new BackedUpCluster(1, listsMembers: true);
        await cluster.FoundAsync();
        var moment = await cluster.BackedUpAsync();
        await cluster.StopAllAsync();
        Copy(cluster.DirectoryOf(0), $"{cluster.Target}-volume");
        await cluster.StartAllAsync();
        for (var i = 0; i < 20; i++) await cluster.Store().PutAsync("lost", "1");
        await cluster.StopAllAsync();
        var first = await NextTokenAsync(cluster);

        await cluster.LoseAsync(0);
        new DirectoryRestore(new FolderTarget(cluster.Target)) { Goal = new RestoreGoal.Time(moment) }
            .Run(cluster.DirectoryOf(0), new("n0"), default);
        var (restored, restarted) = (await NextTokenAsync(cluster), await NextTokenAsync(cluster));

        await cluster.LoseAsync(0);
        Copy($"{cluster.Target}-volume", cluster.DirectoryOf(0));
        await RecoverAsync(cluster);
        long[] tokens = [first, restored, restarted, await NextTokenAsync(cluster)];

        Assert.Equal(tokens.Order().Distinct(), tokens);
    }

    private static async Task RecoverAsync(BackedUpCluster cluster)
    {
        await cluster.StopAllAsync();
        LostQuorum.Run(cluster.DirectoryOf(0), LostQuorum.Plan(cluster.DirectoryOf(0), address: null));
    }

    private static void Copy(string from, string to)
    {
        foreach (var file in Directory.GetFiles(from, "*", SearchOption.AllDirectories))
        {
            var copy = Path.Combine(to, Path.GetRelativePath(from, file));
            Directory.CreateDirectory(Path.GetDirectoryName(copy)!);
            File.Copy(file, copy);
        }
    }

    private async Task<long> NextTokenAsync(BackedUpCluster cluster)
    {
        cluster.More = raft => raft.AddLeaderService<Reporter>(stopTimeout: TimeSpan.Zero)
            .Services.AddSingleton(_tokens);
        await cluster.StartAllAsync();
        var token = await _tokens.Reader.ReadAsync().AsTask().WaitAsync(Patience.Limit);
        await cluster.StopAllAsync();
        return token;
    }

    private sealed class Reporter(Channel<long> tokens) : ILeaderService
    {
        public async Task RunAsync(long fencingToken, CancellationToken stoppingToken) =>
            await tokens.Writer.WriteAsync(fencingToken, CancellationToken.None);
    }
}
