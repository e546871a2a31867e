using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using RaftAkka.Client;
using RaftAkka.Client.Connections;
using RaftAkka.Settings;
using RaftAkka.Tests.Server.Cast;
using RaftAkka.Tests.Support;
using RaftAkka.Wire;

namespace RaftAkka.Tests.Client;

/// <summary>
/// The parts of a client without its actor, for tests of one part. The servers n1 to n3 only record their messages, and
/// time stands still until the test advances it.
/// </summary>
internal sealed class ClientFixture : IServers, IClientFrame
{
    private readonly ManualScheduler _scheduler = new(Config.Empty, NoLogger.Instance);
    private readonly List<string> _asked = [];

    public ClientFixture(Func<RaftClientSettings, RaftClientSettings>? change = null)
    {
        var settings = new RaftClientSettings { Cluster = new ClusterId("orders"), Seeds = ["n1:1", "n2:1", "n3:1"] };
        settings = change?.Invoke(settings) ?? settings;
        Context = new ClientContext(
            settings, "ann", this, new ClientEvents(NoLogger.Instance, "ann"), Self, _scheduler)
        {
            Aliases = new AddressAliases(_ => { }, () => TimeSpan.Zero),
        };
        Parts = new ClientParts(Context, this, new Random(7), Tokens.InOrder());
    }

    public static ServerId N1 { get; } = new("n1");

    public static ServerId N2 { get; } = new("n2");

    public static ServerId N3 { get; } = new("n3");

    public ClientContext Context { get; }

    public ClientParts Parts { get; }

    /// <summary>The client's actor.</summary>
    public RecordingActor Self { get; } = new();

    /// <summary>The client's actor on the server that <see cref="Accept"/> connects.</summary>
    public RecordingActor Session { get; } = new();

    IActorRef IClientFrame.Sender => Session;

    public void Pass(int milliseconds) => _scheduler.Advance(TimeSpan.FromMilliseconds(milliseconds));

    /// <summary>The addresses that were asked to accept the client, since the last call.</summary>
    public string[] Asked()
    {
        string[] asked = [.. _asked];
        _asked.Clear();
        return asked;
    }

    /// <summary>A server accepts the client.</summary>
    public Connection Accept(ServerId server, int batchBytesMax = 100_000, RecordingActor? session = null) =>
        new(Context, session ?? Session, new ClientConnected(server, ClusterView.Empty, batchBytesMax, BatchesInFlightMax: 64));

    /// <summary>A server names the leader, and the three members.</summary>
    public void Learn(int term, ServerId? leader) => Context.Map.Learn(
        new ClusterView(
            new Term(term), leader, [.. new[] { N1, N2, N3 }.Select(server => new MemberAddress(server, $"{server}:1"))]),
        from: null);

    /// <summary>A call that the client has accepted.</summary>
    public ClientCall Call(int bytes = 1, ClientCallKind kind = ClientCallKind.Command)
    {
        var call = new ClientCall(kind, new byte[bytes], TimeSpan.FromSeconds(10));
        Parts.Calls.TryAdd(call, Context.Now);
        return call;
    }

    ICanTell IServers.At(string address)
    {
        _asked.Add(address);
        return ActorRefs.Nobody;
    }

    void IClientFrame.Watch(IActorRef actor) => throw new NotSupportedException();

    void IClientFrame.Enter(ClientState state) => throw new NotSupportedException();

    void IClientFrame.ReceiveInEveryState(object message) => throw new NotSupportedException();
}
