using Akka.Actor;
using Akka.Configuration;
using Microsoft.Extensions.DependencyInjection;
using RaftAkka.Backups;
using RaftAkka.Client;
using RaftAkka.Hosting.Systems;
using RaftAkka.KeyValue;
using RaftAkka.Settings;
using RaftAkka.Targets;
using RaftAkka.Testing;

namespace RaftAkka.Hosting.Tests;

/// <summary>However a server is hosted, its backups and files are complete when it has stopped.</summary>
[Needs(Need.RealTime | Need.Sockets)]
public sealed class OrderlyStopTests : HostedApplication
{
    // No regular piece comes during a test.
    private static readonly TimeSpan LossMax = TimeSpan.FromMinutes(10);

    private BackupCatalogue Backups =>
        BackupCatalogue.Read(new FolderTarget(PathOf("backups")), new("raft"), default);

    private string[] Snapshots => Directory.GetFiles(PathOf(""), "*.raft", SearchOption.AllDirectories);

    [Theory, InlineData("AddRaft"), InlineData("WithRaft"), InlineData("WithRaftInSharedSystem")]
    public async Task A_host_stores_the_log_before_it_stops(string hosting)
    {
        using var host = Host(services => Add(services, hosting, BackedUp));
        await host.StartAsync();
        var client = ClientOf(host.Services);
        await FirstBackupAsync();
        await new KeyValueClient(client).PutAsync("last", "write");
        var written = (await client.StatusAsync(timeout: Patience.Limit)).Servers[0].Status!.CommitIndex;

        await host.StopAsync();

        Assert.True(Backups.PlansForLatest()[0].Pieces[^1].Last.Index >= written);
    }

    [Theory, InlineData("AddRaft"), InlineData("WithRaft"), InlineData("WithRaftInSharedSystem")]
    [Needs(Need.LongRun)]
    public async Task A_host_writes_a_deleted_snapshot_again_before_it_stops(string hosting)
    {
        using var host = Host(services => Add(services, hosting, Server));
        await host.StartAsync();
        var client = ClientOf(host.Services);
        await new KeyValueClient(client).PutAsync("last", "write");
        await client.TakeSnapshotAsync(Address, Patience.Limit);
        File.Delete(Assert.Single(Snapshots));

        await host.StopAsync();

        Assert.Single(Snapshots);
    }

    [Fact]
    public async Task A_node_without_a_host_stores_the_log_before_its_actor_system_stops()
    {
        var settings = new RaftNodeSettings
        {
            Cluster = new("hosted"),
            Server = new("n1"),
            Members = [new(new("n1"), Address)],
            DataDirectory = PathOf("n1"),
            BackupTarget = PathOf("backups"),
            BackupLossMax = LossMax,
        };
        Config own = $"akka.loglevel = OFF, akka.remote.dot-netty.tcp.port = {Address.Split(':')[1]}, "
            + "akka.remote.dot-netty.tcp.hostname = 127.0.0.1";
        var system = ActorSystem.Create(
            "raftakka", own.WithFallback(Patience.Akka).WithFallback(ReferenceConfig.Node));
        system.ActorOf(RaftNode.Props(settings, () => new KeyValueMachine()), "raft");
        await FirstBackupAsync();
        var server = new LocalServer(system.ActorSelection("/user/raft/server"));
        var written = await server.ClaimAsync(Patience.Limit, default);

        await CoordinatedShutdown.Get(system).Run(CoordinatedShutdown.ClrExitReason.Instance);
        await system.Terminate();

        Assert.True(Backups.PlansForLatest()[0].Pieces[^1].Last.Index.Value >= written);
    }

    private static RaftClient ClientOf(IServiceProvider services) =>
        services.GetService<ActorSystem>()?.GetRaftClient() ?? services.GetRequiredService<RaftClient>();

    private Task FirstBackupAsync() => Within.Eventually(
        "the first full backup is stored", () => Directory.Exists(PathOf("backups")) && Backups.Ranges.Any());

    private void Add(IServiceCollection services, string hosting, Action<RaftOptions> server)
    {
        if (hosting == "AddRaft")
            services.AddRaft(server);
        else if (hosting == "WithRaft")
            services.AddPatientAkka("app", akka => akka.WithRaft(server).WithRaftClient());
        else
            services.AddPatientAkka("raftakka", akka => akka.WithRaftInSharedSystem(server)
                .WithRaftClientInSharedSystem(options =>
                {
                    (options.Cluster, options.Tune) = ("hosted", Patience.ForClient);
                    options.Seeds.Add(Address);
                }));
    }

    private void BackedUp(RaftOptions options)
    {
        Server(options);
        options.BackupTarget = PathOf("backups");
        options.Tune = settings => settings with { BackupLossMax = LossMax };
    }
}
