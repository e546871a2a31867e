using Akka.Actor;
using Akka.TestKit;
using RaftAkka.Server.Messages;

namespace RaftAkka.Tests.Server.Cast;

/// <summary>
/// An actor of a story that receives the server's messages. All actors of a story run on the test's thread, so the
/// server has sent all of its answers when <c>Tell</c> returns, and no test has to wait.
/// </summary>
internal class Listener(TestProbe probe, Func<IActorRef> server)
{
    public IActorRef Ref => probe.Ref;

    /// <summary>The next message, which must be of this kind.</summary>
    public T Hears<T>()
    {
        var message = probe.ReceiveOne(TimeSpan.Zero);
        Assert.True(message is T, $"expected to hear {typeof(T).Name}, heard {message ?? "nothing"}");
        return (T)message!;
    }

    public void HearsNothing() => Assert.Empty(HearsAll());

    /// <summary>All messages that the test has not read yet.</summary>
    public IReadOnlyList<object> HearsAll()
    {
        var messages = new List<object>();
        while (probe.ReceiveOne(TimeSpan.Zero) is { } message) messages.Add(message);
        return messages;
    }

    public void Says(object message) => server().Tell(message, probe.Ref);

    public void Polls(long batch) => Says(new ValidatedQueries(
        new SendQueries(batch, new byte[3], ReadConsistency.Stale) { IsLongPoll = true }));

    public void Reads(long batch, ReadConsistency consistency = ReadConsistency.Linearizable, int bytes = 3) =>
        Says(new ValidatedQueries(new SendQueries(batch, new byte[bytes], consistency)));

    /// <summary>A linearizable read that is long enough to contain queries.</summary>
    public void Queries(long batch) => Reads(batch, bytes: 50);

    /// <summary>Proposes a number of batches, starting with the first.</summary>
    public void ProposesBatches(int count, string payload = "put")
    {
        for (var batch = 1; batch <= count; batch++) Proposes(batch, payload);
    }

    public void Proposes(long batch, string payload = "put", EntryKind kind = EntryKind.Commands) =>
        Says(new Propose(batch, kind, System.Text.Encoding.ASCII.GetBytes(payload)));
}
