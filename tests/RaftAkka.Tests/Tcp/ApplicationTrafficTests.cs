using Akka.Actor;
using Akka.Configuration;
using Akka.Remote;
using Akka.TestKit;
using RaftAkka.Tool.Up;

namespace RaftAkka.Tests.Tcp;

/// <summary>An application's own messages fare the same with this transport and with Akka's.</summary>
[Needs(Need.RealTime | Need.Sockets)]
public sealed class ApplicationTrafficTests() : PatientTestKit(
    "akka { loglevel = OFF, stdout-loglevel = OFF }")
{
    private const string Ours = "RaftAkka.Tcp.TcpTransport, RaftAkka";
    private const string Akkas = "Akka.Remote.Transport.DotNetty.TcpTransport, Akka.Remote";

    private readonly List<ActorSystem> _systems = [];
    private readonly Relay _relay = new();
    private ActorSystem _there = null!;
    private TestProbe _watcher = null!;

    public static TheoryData<string> Transports => [Ours, Akkas];

    // 80 MB are more than unsent-bytes-max and unsent-bytes-total-max.
    [Theory, MemberData(nameof(Transports))]
    public async Task A_burst_to_a_slow_receiver_arrives_whole_and_in_order(string transport)
    {
        var here = Start(transport);
        var (echo, watched) = (await EchoAsync(here), await WatchedAsync(here));

        // Akka serializes a message when it has given all earlier ones to the transport.
        var last = new Marker();
        _relay.Pause(until: last.Serialized);
        for (var n = 0; n < 800; n++) echo.Tell(new byte[100_000 + n], _watcher);
        echo.Tell(last, _watcher);

        for (var n = 0; n < 800; n++) _watcher.ExpectMsg(100_000 + n);
        _watcher.ExpectMsg<Marker>();
        ExpectEndOf(watched);
    }

    [Theory, MemberData(nameof(Transports))]
    public async Task A_message_of_the_maximum_frame_size_arrives(string transport)
    {
        var here = Start(transport, "maximum-frame-size = 40000000b");

        (await EchoAsync(here)).Tell(new byte[39_000_000], _watcher);

        _watcher.ExpectMsg(39_000_000);
    }

    [Theory, MemberData(nameof(Transports))]
    public Task DeathWatch_survives_a_closed_connection(string transport) =>
        LoseConnectionAsync(transport, () => _relay.Close(withReset: false));

    [Theory, MemberData(nameof(Transports))]
    public Task DeathWatch_survives_an_invalid_frame(string transport) =>
        LoseConnectionAsync(transport, () => _relay.Inject([0xff, 0xff, 0xff, 0x7f]));

    // Akka's transport reports a shutdown to the side that gets a reset, so only ours promises this.
    [Fact]
    public Task DeathWatch_survives_a_reset() =>
        LoseConnectionAsync(Ours, () => _relay.Close(withReset: true));

    protected override void AfterAll()
    {
        foreach (var system in _systems) Shutdown(system, Patience.Limit);
        _relay.Dispose();
        base.AfterAll();
    }

    private async Task LoseConnectionAsync(string transport, Action lose)
    {
        var here = Start(transport);
        var (echo, before) = (await EchoAsync(here), await WatchedAsync(here));
        await WatchedAsync(here);
        var events = CreateTestProbe(here);
        here.EventStream.Subscribe(events, typeof(DisassociatedEvent));

        lose();
        events.ExpectMsg<DisassociatedEvent>();

        // Akka drops messages until it has a new connection.
        var answers = CreateTestProbe(here);
        await Testing.Within.Eventually("an answer arrives", () =>
        {
            echo.Tell("again", answers);
            return answers.HasMessages;
        });
        ExpectEndOf(await WatchedAsync(here));
        ExpectEndOf(before);
    }

    private void ExpectEndOf(IActorRef watched)
    {
        watched.Tell(PoisonPill.Instance);
        Assert.False(_watcher.ExpectTerminated(watched).AddressTerminated);
    }

    private Task<IActorRef> EchoAsync(ActorSystem here)
    {
        var echo = _there.ActorOf(Props.Create(() => new LengthEcho()));
        var address = ((ExtendedActorSystem)_there).Provider.DefaultAddress;
        return here.ActorSelection(echo.Path.ToStringWithAddress(address)).ResolveOne(Patience.Limit);
    }

    private async Task<IActorRef> WatchedAsync(ActorSystem here)
    {
        var watched = await _watcher.WatchAsync(await EchoAsync(here));
        await watched.Ask<string>("after the watch", Patience.Limit);
        return watched;
    }

    // The sender reaches the receiver through the relay.
    private ActorSystem Start(string transport, string settings = "")
    {
        var port = FreePorts.Find(1)[0];
        _there = Create($"port = {port}, public-port = {_relay.Start(port)}");
        var here = Create("port = 0");
        _watcher = CreateTestProbe(here);
        return here;

        ActorSystem Create(string ports)
        {
            _systems.Add(ActorSystem.Create("shop", ConfigurationFactory.ParseString(
                $$"""
                akka { actor.provider = remote, loglevel = OFF, stdout-loglevel = OFF }
                akka.remote { retry-gate-closed-for = 50 ms, resend-interval = 100 ms }
                akka.remote.watch-failure-detector.acceptable-heartbeat-pause = 5 minutes
                akka.remote.dot-netty.tcp {
                  hostname = "127.0.0.1", {{ports}}
                  transport-class = "{{transport}}"
                  {{settings}}
                }
                """).WithFallback(Patience.Akka)));
            return _systems[^1];
        }
    }

    private sealed class Marker
    {
        private readonly TaskCompletionSource _serialized =
            new(TaskCreationOptions.RunContinuationsAsynchronously);

        public bool IsFirstRead => _serialized.TrySetResult();

        internal Task Serialized => _serialized.Task;
    }

    private sealed class LengthEcho : UntypedActor
    {
        protected override void OnReceive(object message) =>
            Sender.Tell(message is byte[] bytes ? bytes.Length : message);
    }
}
