using System.Text;
using Akka.Actor;
using Akka.Configuration;
using RaftAkka.Client;
using RaftAkka.Dispatch;
using RaftAkka.Hosts;
using RaftAkka.Settings;
using RaftAkka.Testing.Disks;
using RaftAkka.Tests.Support;
using RaftAkka.Tool.Up;

namespace RaftAkka.Tests.Tcp;

/// <summary>A thread of the pool would spin after each heartbeat. These tests need an idle pool.</summary>
[Collection(Alone.Name)]
[Needs(Need.RealTime | Need.Sockets)]
public sealed class ServerThreadsTests()
    : PatientTestKit("akka { loglevel = OFF, stdout-loglevel = OFF }")
{
    private readonly TempFolder _files = new();
    private readonly int _port = FreePorts.Find(1)[0];
    private HostShare? _server;

    private string Address => $"127.0.0.1:{_port}";

    [Fact]
    public async Task A_server_in_an_application_handles_a_packet_on_a_standby_thread()
    {
        if (OperatingSystem.IsWindows()) return;

        StartServer();
        using var client = RaftClient.StartBeside(
            Sys, $$"""raft { cluster-id = demo, client.seeds = ["{{Address}}"], {{Patience.Calls}} }""");

        await Testing.Within.Eventually(
            "a query runs on a standby thread",
            async () => Encoding.UTF8.GetString((await client.QueryAsync(new byte[1])).Span),
            IsStandby);
    }

    [Fact]
    public async Task An_actor_of_a_server_handles_a_timer_on_a_standby_thread()
    {
        StartServer();
        var system = _server!.Host.System;
        var actor = system.ActorOf(
            Props.Create(() => new ThreadReporter(TestActor)).WithDispatcher(CallerRunsDispatcher.Name));

        await Testing.Within.Eventually("a tick runs on a standby thread", TickAsync, IsStandby);

        async Task<string> TickAsync()
        {
            system.Scheduler.TellAfter(TimeSpan.Zero, actor, "tick");
            return await ExpectMsgAsync<string>(Patience.Limit);
        }
    }

    protected override void AfterAll()
    {
        _server?.LeaveAsync().Wait(Patience.Limit);
        _files.Dispose();
        base.AfterAll();
    }

    private static bool IsStandby(string thread) => thread == StandbyThreads.Shared.Name;

    private void StartServer()
    {
        var config = ConfigurationFactory.ParseString($$"""
            akka { loglevel = OFF, stdout-loglevel = OFF }
            akka.remote.dot-netty.tcp { hostname = "127.0.0.1", port = {{_port}} }
            raft.machine-dispatcher.type = "RaftAkka.Dispatch.CallerRunsDispatcherConfigurator, RaftAkka"
            """);
        var settings = new RaftNodeSettings
        {
            Cluster = new("demo"),
            Server = new("n1"),
            Members = [new MemberAddress(new("n1"), Address)],
            DataDirectory = _files["data"],
        };

        // Clients use a socket unless the share names the server.
        _server = HostShare.StartHost(
            "raftakka", config.WithFallback(PatientRemoting.Limits).WithFallback(ReferenceConfig.Node),
            HostOwner.Of(Sys), server: null);
        _server.Host.System.ActorOf(RaftNode.Props(settings, () => new ThreadNames()), "raft");
    }

    private sealed class ThreadReporter(IActorRef test) : UntypedActor
    {
        protected override void OnReceive(object message) => test.Tell(Thread.CurrentThread.Name ?? "");
    }

    private sealed class ThreadNames : IStateMachine
    {
        public ReadOnlyMemory<byte> Apply(in CommittedCommand command) => default;

        public ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query) =>
            Encoding.UTF8.GetBytes(Thread.CurrentThread.Name ?? "");

        public ISnapshotSource CaptureSnapshot() => throw new NotSupportedException();

        public void Restore(Stream snapshot) => throw new NotSupportedException();
    }
}
