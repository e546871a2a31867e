using Akka.Actor;
using Akka.Configuration;
using Akka.DependencyInjection;
using Akka.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using RaftAkka.Hosting.Runtime;
using RaftAkka.Hosts;
using RaftAkka.KeyValue;
using RaftAkka.KeyValue.Actors;
using RaftAkka.Persistence;
using RaftAkka.Testing.Disks;

namespace RaftAkka.Hosting.Tests;

/// <summary>Groups of an application's actor system that stop, fail, or start while it ends.</summary>
[Needs(Need.RealTime | Need.Sockets)]
public sealed class StopAndStartTests : HostedApplication
{
    [Fact]
    public async Task A_group_in_a_shared_system_stops_and_starts_while_its_client_waits()
    {
        using var host = Host(services => services.AddPatientAkka("app", akka => akka
            .WithRaftInSharedSystem(Server).WithRaftClientInSharedSystem(Client)));
        await host.StartAsync();
        var system = host.Services.GetRequiredService<ActorSystem>();
        var (server, store) = (system.GetRaftServer(), new KeyValueClient(system.GetRaftClient()));
        await store.PutAsync("before", "1", Patience.Limit);

        await server.StopAsync();
        var waiting = store.PutAsync("meanwhile", "2", Patience.Limit);
        await system.ActorSelection("/user/raft").ResolveOne(Patience.Limit);
        Assert.False(waiting.IsCompleted);
        await server.StartAsync();

        Assert.Equal(2, (await waiting).ModRevision);
        await host.StopAsync();
        await system.WhenTerminated;
        await Assert.ThrowsAsync<InvalidOperationException>(() => server.StartAsync());
    }

    // Sharded entities are below /system, so they stop after the journal.
    [Theory, InlineData("user"), InlineData("system")]
    public async Task A_stuck_actor_holds_a_host_with_a_journal_only_for_its_ShutdownTimeout(string guardian)
    {
        using var folder = new TempFolder();
        using var release = new ManualResetEventSlim();
        using var host = Host(services => services
            .Configure<HostOptions>(options => options.ShutdownTimeout = TimeSpan.FromMilliseconds(300))
            .AddPatientAkka("app", akka => akka.WithRaftPersistence(folder.Path).AddHocon(
                "akka.coordinated-shutdown.phases.actor-system-terminate.timeout = 1 ms",
                HoconAddMode.Prepend)));
        await host.StartAsync();
        var system = host.Services.GetRequiredService<ActorSystem>();
        var stuck = guardian is "user"
            ? system.ActorOf(Props.Create<Stuck>())
            : ((ExtendedActorSystem)system).SystemActorOf(Props.Create<Stuck>(), "stuck");
        await stuck.Ask(release);

        // Without that limit, the host would wait for all the time that a journal may take.
        var failure = await Record.ExceptionAsync(
            () => Task.Run(() => host.StopAsync()).WaitAsync(StopSteps.StopJournals.Limit * 0.8));
        release.Set();
        await system.WhenTerminated;

        Assert.Null(failure);
    }

    [Fact]
    public async Task A_journal_that_is_stopping_may_finish_after_the_ShutdownTimeout()
    {
        using var folder = new TempFolder();
        using var host = Host(services => services
            .Configure<HostOptions>(options => options.ShutdownTimeout = TimeSpan.FromMilliseconds(1))
            .AddPatientAkka("app", akka => akka.WithRaftPersistence(folder.Path).AddHocon(
                "akka.coordinated-shutdown.phases.actor-system-terminate.timeout = 1 ms",
                HoconAddMode.Prepend)));
        await host.StartAsync();
        var system = host.Services.GetRequiredService<ActorSystem>();
        var backup = new TaskCompletionSource<Task>();
        NodeRuntime.Of(system).OnStop(StopSteps.StopJournals, () =>
        {
            // This limit must pass, like that of a target which does not answer.
            var upload = new TaskCompletionSource().Task.WaitAsync(TimeSpan.FromSeconds(1));
            backup.SetResult(Task.WhenAny(upload));
            return backup.Task.Unwrap();
        });

        _ = system.Terminate();
        var lastBackup = await backup.Task;
        await host.StopAsync();

        Assert.True(lastBackup.IsCompleted);
    }

    [Theory]
    [InlineData(false), InlineData(true)]
    public async Task A_host_waits_for_a_journal_whose_stop_outlasts_the_last_phase_of_Akka(bool isInHocon)
    {
        using var folder = new TempFolder();
        var hocon = $"""
            akka.coordinated-shutdown.phases.actor-system-terminate.timeout = 1 ms
            akka.persistence.journal.raft.data-directory = "{folder.Path}"
            """;
        using var host = Host(services => services.AddPatientAkka("app", akka =>
        {
            akka.AddHocon(hocon, HoconAddMode.Prepend);
            if (isInHocon) akka.AddHocon(RaftPersistence.DefaultConfiguration(), HoconAddMode.Append);
            else akka.WithRaftPersistence();
        }));
        await host.StartAsync();
        var system = host.Services.GetRequiredService<ActorSystem>();
        RaftPersistence.Get(system).GetClient();

        // This limit must pass, like that of a leader whose successor has stopped, too.
        var successor = new TaskCompletionSource();
        NodeRuntime.Of(system).OnStop(
            StopSteps.StopJournals, () => Task.WhenAny(successor.Task.WaitAsync(TimeSpan.FromSeconds(1))));
        await host.StopAsync();

        Assert.True(system.WhenTerminated.IsCompleted);
    }

    [Fact]
    public async Task A_journal_starts_although_the_container_of_the_application_throws()
    {
        using var folder = new TempFolder();
        var services = new ServiceCollection().BuildServiceProvider();
        await services.DisposeAsync();
        Config hocon = $"akka.persistence.journal.raft.data-directory = \"{folder.Path}\"";
        var setup = BootstrapSetup.Create()
            .WithConfig(hocon.WithFallback(RaftPersistence.DefaultConfiguration()))
            .And(DependencyResolverSetup.Create(services));
        var system = ActorSystem.Create("app", setup);

        var failure = Record.Exception(() => RaftPersistence.Get(system).GetClient());
        await system.Terminate();

        Assert.Null(failure);
    }

    [Fact]
    public async Task A_store_whose_machine_throws_names_the_cause_and_the_journal_on_its_port_serves()
    {
        var starts = 0;
        using var host = Host(services => services.AddPatientAkka("app", akka => akka
            .WithRaft(store =>
            {
                Server(store);
                store.StateMachine =
                    () => ++starts == 1 ? new KeyValueMachine() : throw new IOException("no licence file");
            })
            .WithRaftPersistence(Journal)));
        await host.StartAsync();
        var system = host.Services.GetRequiredService<ActorSystem>();
        var server = (HostedServer)system.GetRaftServer();
        await server.Group!.Ready;

        await server.Group.StopAsync();
        _ = server.Group.StartAsync();
        await server.Group.Failed.WaitAsync(Patience.Limit);

        var refused = await Assert.ThrowsAsync<InvalidOperationException>(() => server.Group.StartAsync());
        Assert.EndsWith("IOException: no licence file", refused.Message, StringComparison.Ordinal);
        Assert.False(await RaftPersistence.Get(system).EraseAsync("nobody"));
        await host.StopAsync();
    }

    // Akka begins its shutdown at a signal, also while Akka.Hosting still starts actors.
    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public async Task A_shutdown_during_the_start_is_no_error_and_leaves_nothing_running(int before)
    {
        Action<AkkaConfigurationBuilder>[] steps =
        [
            akka => akka.WithRaft(Server),
            akka => akka.WithRaftClient(),
            akka => akka.WithRaftPersistence(Journal),
            akka => akka.WithRaftClientActor<KeyValueMachine>(KeyValueClientActor.Props),
        ];
        using var host = Host(services => services.AddPatientAkka("app", akka =>
        {
            foreach (var (at, step) in steps.Index())
            {
                if (at == before) akka.WithActors((system, _) => system.Terminate());
                step(akka);
            }
        }));

        await host.StartAsync();
        await host.StopAsync();

        var system = host.Services.GetRequiredService<ActorSystem>();
        Assert.DoesNotContain(HostShare.All, share => share.Owner.Application == system);
    }

    private void Client(RaftClientOptions options)
    {
        options.Cluster = "hosted";
        options.Seeds.Add(Address);
    }

    private void Journal(RaftPersistenceOptions journal)
    {
        (journal.Group, journal.Server, journal.Members["n1"]) = ("journal", "n1", Address);
        journal.DataDirectory = PathOf("journal");
    }

    private sealed class Stuck : ReceiveActor
    {
        public Stuck() => Receive<ManualResetEventSlim>(release =>
        {
            Sender.Tell("stuck");
            release.Wait();
        });
    }
}
