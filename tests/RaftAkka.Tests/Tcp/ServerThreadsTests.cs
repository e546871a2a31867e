using System.Text;
using Akka.Actor;
using Akka.Configuration;
using RaftAkka.Client;
using RaftAkka.Dispatch;
using RaftAkka.Hosts;
using RaftAkka.Settings;
using RaftAkka.Testing;
using RaftAkka.Tests.Support;
using RaftAkka.Tests.Tls;
using RaftAkka.Tool.Up;

namespace RaftAkka.Tests.Tcp;

/// <summary>A thread of the pool would spin after each heartbeat. These tests need an idle pool.</summary>
[Collection(Alone.Name)]
[Needs(Need.RealTime | Need.Sockets)]
public sealed class ServerThreadsTests()
    : PatientTestKit("akka { loglevel = OFF, stdout-loglevel = OFF }")
{
    private readonly CertificateFolder _files = new();
    private readonly int _port = FreePorts.Find(1)[0];
    private HostShare? _server;

    private string Address => $"127.0.0.1:{_port}";

    [TheoryOn(Systems.Linux)]
    [InlineData(false), InlineData(true)]
    public async Task A_packet_is_handled_on_the_thread_that_has_waited_for_it(bool isEncrypted)
    {
        _files.Issue("n1", ["127.0.0.1"]);
        _files.Issue("app", []);
        StartServer(isEncrypted ? _files.Settings("n1") : "");
        using var client = RaftClient.StartBeside(Sys, $$"""
            {{(isEncrypted ? _files.Settings("app") : "")}}
            raft { cluster-id = demo, client.seeds = ["{{Address}}"], {{Patience.Calls}} }
            """);

        await Testing.Within.Eventually(
            "a query and its caller's continuation run on threads of the sockets", AskAsync,
            threads => threads == (SocketThreads.Name, SocketThreads.Name));

        async Task<(string OfServer, string? OfCaller)> AskAsync()
        {
            var answer = await client.QueryAsync(new byte[1]).ConfigureAwait(false);
            return (Encoding.UTF8.GetString(answer.Span), Thread.CurrentThread.Name);
        }
    }

    // A timer's action may wait for an actor, so it must not run that actor.
    [Theory, InlineData("message", "raft-timers"), InlineData("action", "raft-standby")]
    public async Task An_actor_of_a_server_handles_a_timer_without_the_pool(string timer, string thread)
    {
        StartServer();
        var system = _server!.Host.System;
        var actor = system.ActorOf(
            Props.Create(() => new ThreadReporter(TestActor)).WithDispatcher(CallerRunsDispatcher.Name));

        await Testing.Within.Eventually($"a tick runs on {thread}", TickAsync, seen => seen == thread);

        async Task<string> TickAsync()
        {
            if (timer == "message") system.Scheduler.TellAfter(TimeSpan.Zero, actor, "tick");
            else system.Scheduler.RunAfter(TimeSpan.Zero, () => actor.Tell("tick"));
            return await ExpectMsgAsync<string>(Patience.Limit);
        }
    }

    protected override void AfterAll()
    {
        _server?.LeaveAsync().Wait(Patience.Limit);
        _files.Dispose();
        base.AfterAll();
    }

    private void StartServer(string tls = "")
    {
        var config = ConfigurationFactory.ParseString($$"""
            raft.tls.enabled = off
            {{tls}}
            raft.tls.access = [{ names = ["CN=app"], roles = [read, write] }]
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
