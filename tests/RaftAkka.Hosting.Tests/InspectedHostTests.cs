using System.Text.Json;
using Akka.Actor;
using Akka.Cluster.Hosting;
using Akka.Cluster.Sharding;
using Akka.Hosting;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using RaftAkka.Cluster;
using RaftAkka.Cluster.Projections;
using RaftAkka.Compatibility;
using RaftAkka.Coordination;
using RaftAkka.Etcd;
using RaftAkka.Hosting.Leadership;
using RaftAkka.Hosts;
using RaftAkka.KeyValue;
using RaftAkka.Persistence;
using RaftAkka.Views;

namespace RaftAkka.Hosting.Tests;

/// <summary>
/// A tool that only inspects an application starts its host. The entry assembly is the whole process's, so
/// these tests run alone.
/// </summary>
[CollectionDefinition(nameof(InspectedHostTests), DisableParallelization = true)]
[Collection(nameof(InspectedHostTests))]
public sealed class InspectedHostTests : IDisposable
{
    private const string Address = "127.0.0.1:1";

    private static readonly Dictionary<string, Action<IServiceCollection, string>> Ways = new()
    {
        ["AddRaft"] = (services, data) => services.AddRaft(options => Server(options, data))
            .AddLeaderService<Idle>().AddEtcdEndpoint(etcd => etcd.Listen = Address),
        ["WithRaft"] = (services, data) => services.AddPatientAkka("shop", akka => akka
            .WithRaft(options => Server(options, data)).WithRaftClient().WithRaftLeaderService<Idle>()
            .WithActors((system, _) => system.GetRaftClient())),
        ["WithRaftInSharedSystem"] = (services, data) => services.AddPatientAkka("shop", akka => akka
            .WithRaftInSharedSystem(options => Server(options, data))
            .WithRaftClientInSharedSystem(options =>
            {
                options.Cluster = "shop";
                options.Seeds.Add(Address);
            })
            .WithActors((system, _) => system.GetRaftClient())),
        ["WithRaftLease"] = (services, _) => services.AddPatientAkka("shop", akka => akka
            .AddHocon($"raft {{ cluster-id = shop, client.seeds = [\"{Address}\"] }}", HoconAddMode.Prepend)
            .WithRaftLease(new RaftLeaseOption())),
        ["WithRaftPersistence"] = (services, data) => services
            .AddPatientAkka("shop", akka => akka.WithRaftPersistence(data))
            .AddView<Library.Loans, Library.LoanRows>(Library.ViewName, data),
        ["WithRaftCluster"] = (services, data) => AddCluster(services, data, ("DataDirectory", data)),
        ["WithRaftCluster, without settings"] = (services, data) => AddCluster(services, data),
        ["WithRaftCluster, from HOCON"] = (services, data) => services.AddPatientAkka("shop", akka => akka
            .AddHocon(
                $$"""
                akka.raft-cluster {
                  servers = ["{{Address}}"], address = "{{Address}}", config-file = "/missing/raft.conf"
                  data-directory = {{JsonSerializer.Serialize(data)}}
                }
                """,
                HoconAddMode.Prepend)
            .WithRaftCluster()),
    };

    private readonly EntryAssembly _entry = new();
    private readonly string _folder = Directory.CreateTempSubdirectory("raftakka-").FullName;

    public static TheoryData<string> WaysOfHosting => [.. Ways.Keys];

    public void Dispose()
    {
        _entry.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    [Theory, MemberData(nameof(WaysOfHosting))]
    [Needs(Need.RealTime)]
    public async Task The_generator_of_documents_starts_nothing_but_a_temporary_journal(string way)
    {
        var running = HostShare.All;
        using var host = BuildAs("GetDocument.Insider", way);

        await host.StartAsync().WaitAsync(Patience.Limit);

        var hasJournal = way is "WithRaftPersistence" || way.Contains("Cluster", StringComparison.Ordinal);
        AssertHostsWithoutPort(hasJournal ? 1 : 0, HostShare.All.Except(running));
        await host.StopAsync().WaitAsync(Patience.Limit);
        Assert.Empty(Directory.GetFileSystemEntries(_folder));
    }

    [Fact]
    public async Task The_tool_of_EF_Core_gets_the_model_of_a_view_without_the_real_journal()
    {
        var running = HostShare.All;
        using var host = BuildAs("ef", "WithRaftCluster");

        await using var loans =
            host.Services.GetRequiredService<IDbContextFactory<Library.Loans>>().CreateDbContext();

        Assert.Contains("CREATE TABLE", loans.Database.GenerateCreateScript(), StringComparison.Ordinal);
        AssertHostsWithoutPort(1, HostShare.All.Except(running));
        await host.Services.GetRequiredService<ActorSystem>().Terminate();
        Assert.Empty(Directory.GetFileSystemEntries(_folder));
    }

    private static void AssertHostsWithoutPort(int count, IEnumerable<HostShare> shares) => Assert.Equal(
        Enumerable.Repeat(false, count), shares.DistinctBy(one => one.Host).Select(one => one.Host.IsRemote));

    private static void Server(RaftOptions options, string data)
    {
        (options.Cluster, options.Server, options.DataDirectory) = ("shop", "n1", data);
        options.Members["n1"] = Address;
        options.StateMachine = () => new KeyValueMachine();
    }

    private static void AddCluster(IServiceCollection services, string data, params (string, string)[] values)
    {
        var section = new ConfigurationBuilder().AddInMemoryCollection().Build().GetSection("RaftCluster");
        foreach (var (key, value) in values) section[key] = value;
        var extractor = HashCodeMessageExtractor.Create(10, message => $"{message}");
        services.AddPatientAkka("shop", akka => akka.WithRaftCluster(section).WithRaftDiscovery()
            .WithShardRegion<Account>("accounts", id => Props.Create(() => new Account(id)), extractor, new())
            .WithProjection("sales", (_, _) => Task.CompletedTask));
        services.AddView<Library.Loans, Library.LoanRows>(Library.ViewName, data);
    }

    private IHost BuildAs(string tool, string way)
    {
        EntryAssembly.Become(tool);
        var builder = Host.CreateEmptyApplicationBuilder(settings: null);
        Ways[way](builder.Services, Path.Combine(_folder, "data"));
        return builder.Build();
    }

    private sealed class Idle : ILeaderService
    {
        public Task RunAsync(long fencingToken, CancellationToken stopping) => Task.CompletedTask;
    }
}
