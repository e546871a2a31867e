using System.Net;
using Akka.Actor;
using Akka.Hosting;
using Microsoft.Extensions.DependencyInjection;
using RaftAkka.KeyValue;
using RaftAkka.Settings;
using RaftAkka.Testing;
using RaftAkka.Tool.Up;

namespace RaftAkka.Hosting.Tests;

/// <summary>Raft beside the application's actor system, by <c>WithRaft</c> and <c>WithRaftClient</c>.</summary>
[Needs(Need.RealTime | Need.Sockets)]
public sealed class WithRaftTests : HostedApplication
{
    [Fact]
    public Task The_applications_actor_system_gets_neither_remoting_nor_a_serializer() => RunAsync(
        akka => akka.WithRaft(Server).WithRaftClient(),
        async system =>
        {
            var store = new KeyValueClient(system.GetRaftClient());
            await store.PutAsync("greeting", "hello");

            Assert.Equal("hello", Text(await store.GetAsync("greeting")));
            Assert.IsType<LocalActorRefProvider>(((ExtendedActorSystem)system).Provider);
            Assert.DoesNotContain("RaftAkka", system.Settings.Config.ToString(includeFallback: true), StringComparison.Ordinal);
        });

    [Fact]
    public Task A_client_alone_takes_its_settings_from_the_applications_HOCON() => RunAsync(
        akka => akka.WithRaft(Server),
        _ => RunAsync(
            akka => akka.WithRaftClient().AddHocon($"raft {{ cluster-id = hosted, client.seeds = [\"{Address}\"] }}", HoconAddMode.Append),
            async system => Assert.Null(await new KeyValueClient(system.GetRaftClient()).GetAsync("greeting"))));

    [Fact]
    public Task The_applications_event_stream_gets_the_events_of_the_server()
    {
        var elected = new TaskCompletionSource<string>(TaskCreationOptions.RunContinuationsAsynchronously);
        return RunAsync(
            akka => akka.WithActors((system, _) => NodeEvents.Subscribe(system, message =>
            {
                if (message is RaftLeaderChanged { Leader: { } leader }) elected.TrySetResult(leader.Value);
            })).WithRaft(Server),
            async _ => Assert.Equal("n1", await elected.Task.WaitAsync(Patience.Limit)));
    }

    [Fact]
    public Task The_applications_event_stream_gets_the_failure_of_the_server()
    {
        File.WriteAllText(PathOf("file"), "in the way");
        var failure = new TaskCompletionSource<string>(TaskCreationOptions.RunContinuationsAsynchronously);
        return RunAsync(
            akka => akka.WithActors((system, _) => NodeEvents.Subscribe(system, message =>
            {
                if (message is RaftNodeFailed failed) failure.TrySetResult(failed.Cause.Message);
            })).WithRaft(options =>
            {
                Server(options);
                options.DataDirectory = PathOf(Path.Combine("file", "n1"));
            }),
            async _ => Assert.Contains(PathOf("file"), await failure.Task.WaitAsync(Patience.Limit), StringComparison.Ordinal));
    }

    [Fact]
    public async Task The_client_works_until_the_application_has_left_its_Akka_cluster()
    {
        var hasWritten = false;

        await RunAsync(akka => akka.WithRaft(Server).WithRaftClient(), async system =>
        {
            var store = new KeyValueClient(system.GetRaftClient());
            await store.PutAsync("state", "up");
            CoordinatedShutdown.Get(system).AddTask(CoordinatedShutdown.PhaseClusterShutdown, "last-write", async () =>
            {
                await store.PutAsync("state", "left");
                hasWritten = true;
                return Akka.Done.Instance;
            });
        });

        Assert.True(hasWritten);
    }

    [Theory]
    [InlineData("on")]
    [InlineData("off")]
    public Task The_server_ends_with_the_applications_actor_system(string coordinated) => RunAsync(
        akka => akka.AddHocon($"akka.coordinated-shutdown.run-by-actor-system-terminate = {coordinated}", HoconAddMode.Prepend)
            .WithRaft(Server),
        async system =>
        {
            await system.Terminate();

            Assert.True(FreePorts.IsFree(IPEndPoint.Parse(Address).Port));
        });

    [Fact]
    public async Task Mistakes_in_options_and_HOCON_stop_the_start()
    {
        var refused = await Assert.ThrowsAsync<RaftConfigurationException>(() => RunAsync(
            akka => akka.WithRaft(options =>
            {
                Server(options);
                options.ConfigureRemoting = false;
            }).AddHocon("raft.heartbeat-intervall = 20 ms", HoconAddMode.Append),
            _ => Task.CompletedTask));

        Assert.Contains("ConfigureRemoting", refused.Message, StringComparison.Ordinal);
        Assert.Contains("Did you mean raft.heartbeat-interval?", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public Task A_longer_default_timeout_of_the_shutdown_phases_is_kept() => RunAsync(
        akka => akka.AddHocon("akka.coordinated-shutdown.default-phase-timeout = 60 s", HoconAddMode.Prepend)
            .WithRaft(Server).WithRaftClient(),
        system =>
        {
            Assert.Equal(
                TimeSpan.FromSeconds(60),
                CoordinatedShutdown.Get(system).Timeout(CoordinatedShutdown.PhaseBeforeActorSystemTerminate));
            return Task.CompletedTask;
        });

    [Fact]
    public Task A_client_finds_the_server_of_the_group_in_its_file()
    {
        File.WriteAllText(PathOf("client.conf"), "raft.group = orders");
        return RunAsync(
            akka => akka.WithRaft(options =>
            {
                Server(options);
                options.Group = "orders";
            }).WithRaftClient(options => options.ConfigFile = PathOf("client.conf")),
            async system => Assert.Null(await new KeyValueClient(system.GetRaftClient("orders")).GetAsync("greeting")));
    }

    [Fact]
    public async Task A_second_server_of_a_group_is_refused()
    {
        var refused = await Assert.ThrowsAsync<InvalidOperationException>(
            () => RunAsync(akka => akka.WithRaft(Server).WithRaft(Server), _ => Task.CompletedTask));

        Assert.Contains("two servers of the Raft group \"raft\"", refused.Message, StringComparison.Ordinal);
    }

    private static async Task RunAsync(Action<AkkaConfigurationBuilder> configure, Func<ActorSystem, Task> use)
    {
        using var host = Host(services => services.AddPatientAkka("app", configure));
        var system = host.Services.GetRequiredService<ActorSystem>();
        try
        {
            await host.StartAsync();
            await use(system);
        }
        finally
        {
            await system.Terminate();
        }
    }
}
