using Akka.Actor;
using Akka.Configuration;
using Akka.Hosting;
using RaftAkka.Cluster.Tests.Guarantees;
using RaftAkka.Coordination;
using RaftAkka.Hosting;
using RaftAkka.KeyValue;
using RaftAkka.Persistence;
using RaftAkka.Settings;
using RaftAkka.Testing.Disks;
using RaftAkka.Tool.Up;

namespace RaftAkka.Cluster.Tests.Plans;

/// <summary>
/// Akka's parser makes a cycle of <c>${?NAME}</c>. Without the refusal, the stack overflows, and that ends
/// the process of the tests.
/// </summary>
[Needs(Need.RealTime | Need.Sockets)]
public sealed class HoconCycleTests : IDisposable
{
    private static readonly Dictionary<string, Action<AkkaConfigurationBuilder, string>> Calls = new()
    {
        ["WithRaftCluster"] = (akka, data) => akka.WithRaftCluster(data),
        ["WithRaftPersistence"] = (akka, data) => akka.WithRaftPersistence(data),
        ["WithRaft"] = (akka, data) => akka.WithRaft(options => Server(options, data)),
        ["WithRaftClient"] = (akka, _) => akka.WithRaftClient(Client),
        ["WithRaftLease"] = (akka, _) => akka.WithRaftLease(new RaftLeaseOption()),
        ["shared server"] = (akka, data) => akka.WithRaftInSharedSystem(options => Server(options, data)),
        ["shared client"] = (akka, _) => akka.WithRaftClientInSharedSystem(Client),
    };

    private readonly TempFolder _folder = new();

    public static IEnumerable<object[]> Cases =>
        from call in Calls.Keys
        from key in (string[])["my.password", "raft.tls.password", "akka.raft-cluster.secret"]
        from isBefore in (bool[])[true, false]
        select new object[] { call, key, isBefore };

    public void Dispose() => _folder.Dispose();

    [Theory, MemberData(nameof(Cases))]
    public async Task Each_call_of_Akka_Hosting_refuses_it_by_name(string call, string key, bool isBefore)
    {
        var refusal = await Assert.ThrowsAnyAsync<Exception>(() => HostedNode.StartAsync(akka =>
        {
            if (isBefore) akka.AddHocon(Cycle(key), HoconAddMode.Prepend);
            Calls[call](akka, _folder["data"]);
            if (!isBefore) akka.AddHocon(Cycle(key), HoconAddMode.Prepend);
        }));

        AssertNames(key, refusal);
    }

    [Theory, InlineData("cluster"), InlineData("journal"), InlineData("lease"), InlineData("server")]
    public async Task An_actor_system_with_plain_HOCON_is_refused_by_name(string part)
    {
        var config = Cycle("my.password").WithFallback("akka { loglevel = OFF, stdout-loglevel = OFF }");
        var system = ActorSystem.Create("shop", config);

        var refusal = Assert.ThrowsAny<Exception>(() => part switch
        {
            "cluster" => RaftCluster.Get(system),
            "journal" => RaftPersistence.Get(system),
            "lease" => RaftLeases.Get(system),
            _ => (object)RaftConfiguration.NodeSettings(system.Settings.Config, "shop"),
        });

        AssertNames("my.password", refusal);
        await system.Terminate();
    }

    private static Config Cycle(string key) => $"{key} = ${{?MY_PASSWORD}}";

    private static void AssertNames(string key, Exception refusal)
    {
        while (refusal.InnerException is { } cause) refusal = cause;
        var message = Assert.IsType<RaftConfigurationException>(refusal).Message;
        Assert.Contains($"{key} refers to itself", message, StringComparison.Ordinal);
        Assert.Contains("RaftConfigFile.Load", message, StringComparison.Ordinal);
    }

    private static void Client(RaftClientOptions options)
    {
        options.Cluster = "shop";
        options.Seeds.Add($"127.0.0.1:{FreePorts.Find(1)[0]}");
    }

    private static void Server(RaftOptions options, string data)
    {
        (options.Cluster, options.Server, options.DataDirectory) = ("shop", "n1", data);
        options.Members["n1"] = $"127.0.0.1:{FreePorts.Find(1)[0]}";
        options.StateMachine = () => new KeyValueMachine();
    }
}
