using System.Threading.Channels;
using Akka.Actor;

namespace RaftAkka.Persistence.Tests.Contract;

/// <summary>An actor whose messages a test reads.</summary>
internal sealed class Probe
{
    private readonly Channel<object> _messages = Channel.CreateUnbounded<object>();

    public Probe(ActorSystem system) => Ref = system.ActorOf(Props.Create(() => new Inbox(_messages.Writer)));

    public IActorRef Ref { get; }

    public Task<object> NextAsync() => _messages.Reader.ReadAsync().AsTask().WaitAsync(Patience.Limit);

    public async Task<T> ExpectAsync<T>()
    {
        var message = await NextAsync();
        Assert.True(message is T, $"expected {typeof(T).Name}, but got {message}");
        return (T)message;
    }

    private sealed class Inbox(ChannelWriter<object> messages) : UntypedActor
    {
        protected override void OnReceive(object message) => messages.TryWrite(message);
    }
}
