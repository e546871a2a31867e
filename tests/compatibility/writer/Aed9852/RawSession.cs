using System.Threading.Channels;
using Akka.Actor;
using RaftAkka.Protocol;

namespace RaftAkka.Compatibility;

/// <summary>A client that acknowledges results only when it is told to.</summary>
internal sealed class RawSession
{
    private readonly Channel<(object Message, IActorRef From)> _replies =
        Channel.CreateUnbounded<(object, IActorRef)>();

    private readonly IActorRef _self;
    private IActorRef _server = ActorRefs.Nobody;
    private SessionId _id;
    private long _batch;
    private long _sent;
    private long _acknowledged;

    private RawSession(ActorSystem system) =>
        _self = system.ActorOf(Props.Create(() => new Listener(_replies)));

    public static async Task<RawSession> OpenAsync(ActorSystem server, string name)
    {
        var session = new RawSession(server);
        server.ActorSelection("/user/raft/sessions")
            .Tell(new ConnectClient(new ClusterId("released"), new GroupName("raft"), name), session._self);
        session._server = (await session._replies.Reader.ReadAsync()).From;
        var registered = await session.AskAsync<SessionRegistered>(new RegisterSession(++session._batch));
        session._id = registered.Session;
        return session;
    }

    public void AcknowledgeAll() => _acknowledged = _sent;

    public async Task SendAsync(byte[][] bodies)
    {
        Command[] commands = [.. bodies.Select(body => new Command(new SequenceNumber(++_sent), body))];
        var payload = CommandBatch.Encode(_id, new SequenceNumber(_acknowledged), commands);
        var reply = await AskAsync<BatchResults>(new SendCommands(++_batch, payload));
        if (reply.Results.Count(result => result.Status == CommandStatus.Done) != bodies.Length)
            throw new InvalidOperationException($"Not all commands up to number {_sent} were applied.");
    }

    private async Task<T> AskAsync<T>(IClientRequest request)
    {
        _server.Tell(request, _self);
        return (T)(await _replies.Reader.ReadAsync()).Message;
    }

    private sealed class Listener(Channel<(object, IActorRef)> replies) : UntypedActor
    {
        protected override void OnReceive(object message) => replies.Writer.TryWrite((message, Sender));
    }
}
