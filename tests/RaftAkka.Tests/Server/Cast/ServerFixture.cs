using Akka.Actor;
using RaftAkka.Peers;
using RaftAkka.Server.Membership;
using RaftAkka.Server.State;
using RaftAkka.Settings;
using RaftAkka.Telemetry;
using RaftAkka.Testing;

namespace RaftAkka.Tests.Server.Cast;

/// <summary>
/// The parts of a server without its actor, for tests of one part: Sam with the peers Ann and Bea, in term 5. The other
/// actors only record their messages, and the clock stands still until the test sets it.
/// </summary>
internal sealed class ServerFixture : ITimeProvider, IPeers
{
    private readonly List<(ServerId To, IPeerMessage Message)> _post = [];

    /// <param name="log">The terms of the entries in the log.</param>
    /// <param name="commit">How many of them are committed.</param>
    /// <param name="change">Changes the settings.</param>
    /// <param name="changeParts">Changes what the server works with.</param>
    public ServerFixture(
        int[]? log = null, int commit = 0, Func<RaftNodeSettings, RaftNodeSettings>? change = null,
        Func<ServerParts, ServerParts>? changeParts = null)
    {
        var settings = new RaftNodeSettings
        {
            Cluster = ServerStory.Cluster, Group = ServerStory.Group, Server = ServerStory.Sam, DataDirectory = "nowhere",
            Members = [.. new[] { "ann", "bea", "sam" }.Select(name => new MemberAddress(new ServerId(name), $"{name}:4053"))],
        };
        settings = change?.Invoke(settings) ?? settings;
        var parts = new ServerParts(Log, Machine, Snapshots, Streams, Observer, this, new Random(7), ServerRules.Default);
        parts = changeParts?.Invoke(parts) ?? parts;
        var events = new ServerEvents(
            Lines, settings.Server, () => (ServerRole.Follower, Server!.State.Term), () => MonotonicClock);
        Server = new ServerContext(settings, parts, events, new ServerMetrics("story", "raft", settings.Server.Value), Self, this);
        Members = new Members(Server, new TrustedPeers(settings, this));

        var opened = Disk.Opened(5, vote: null, Logs.Entries(1, log ?? []), cached: int.MaxValue);
        Server.State.Recover(opened, Server.Memory.Cache);
        Members.Recover(opened, snapshot: null);
        if (commit > 0) Server.State.Commit(Logs.At(commit));
    }

    public ServerContext Server { get; }
    public Members Members { get; }
    public OperatorLog Lines { get; } = new();
    public RecordingActor Self { get; } = new();
    public RecordingActor Log { get; } = new();
    public RecordingActor Machine { get; } = new();
    public RecordingActor Snapshots { get; } = new();
    public RecordingActor Streams { get; } = new();
    public RecordingActor Observer { get; } = new();

    /// <summary>A client's session.</summary>
    public RecordingActor Cora { get; } = new();

    public static ServerId Ann { get; } = new("ann");
    public static ServerId Bea { get; } = new("bea");

    public TimeSpan MonotonicClock { get; set; } = TimeSpan.FromHours(1);
    public TimeSpan HighResMonotonicClock => MonotonicClock;
    public DateTimeOffset Now => DateTimeOffset.UnixEpoch + MonotonicClock;

    public void Pass(int milliseconds) => MonotonicClock += TimeSpan.FromMilliseconds(milliseconds);

    /// <summary>The messages to another server that the test has not read yet.</summary>
    public IReadOnlyList<IPeerMessage> SentTo(ServerId peer)
    {
        IPeerMessage[] sent = [.. _post.Where(letter => letter.To == peer).Select(letter => letter.Message)];
        _post.RemoveAll(letter => letter.To == peer);
        return sent;
    }

    void IPeers.Tell(ServerId peer, IPeerMessage message, IActorRef sender) => _post.Add((peer, message));

    void IPeers.SetAddress(ServerId peer, string address)
    {
    }

    void IPeers.Forget(ServerId peer)
    {
    }

    bool IPeers.IsAt(string address, IActorRef sender) => true;

    void IPeers.Answer(IActorRef sender, IPeerMessage message, IActorRef self) => sender.Tell(message, self);
}

/// <summary>An actor that only records its messages.</summary>
/// <param name="name">Actors with the same name are equal.</param>
internal sealed class RecordingActor(string name = "noted") : MinimalActorRef
{
    private readonly Queue<object> _messages = new();

    public override ActorPath Path { get; } = new RootActorPath(Address.AllSystems) / name;

    public override IActorRefProvider Provider => throw new NotSupportedException("it is in no actor system");

    /// <summary>The next message, which must be of this kind.</summary>
    public T Hears<T>() => Assert.IsAssignableFrom<T>(_messages.Dequeue());

    public void HearsNothing() => Assert.Empty(_messages);

    /// <summary>All messages that the test has not read yet.</summary>
    public IReadOnlyList<object> HearsAll()
    {
        var messages = _messages.ToArray();
        _messages.Clear();
        return messages;
    }

    protected override void TellInternal(object message, IActorRef sender) => _messages.Enqueue(message);
}
