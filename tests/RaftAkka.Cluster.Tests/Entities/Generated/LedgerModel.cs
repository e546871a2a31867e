using Akka.Actor;
using Akka.Persistence.Query;
using RaftAkka.Cluster.Entities;

namespace RaftAkka.Cluster.Tests.Entities.Generated;

/// <summary>A command, and all replies that it has had.</summary>
internal sealed record Exchange(Post Post, Recorder Replies);

/// <summary>Judges ledgers by a plain reading of their journals.</summary>
internal sealed class LedgerModel(Dictionary<string, IReadOnlyList<EventEnvelope>> journals)
{
    public string Fold(string id, int weight)
    {
        var lines = journals[id].Select(one => $"{one.SequenceNr}:{((LedgerEvent)one.Event).Token}");
        return $"{journals[id].Count * weight} {string.Join(' ', lines)}";
    }

    /// <summary>The command has one reply, which tells the truth, and its letter counts once.</summary>
    public void Check(Exchange exchange)
    {
        var post = exchange.Post;
        var reply = Assert.Single(exchange.Replies.Messages);
        var failure = reply is Status.Failure failed ? Assert.IsType<EntityException>(failed.Cause) : null;

        // A command behind a failed write, or one that comes back from PipeTo, may find its entity stopped.
        var hasRun = failure?.Failure != EntityFailure.Unavailable;
        var isStored = hasRun && post.Fault is CommandFault.None or CommandFault.CallbackThrows;
        Assert.True(!hasRun || failure?.Failure == FailureOf(post.Fault), $"{post} got {reply}");
        Assert.Equal(isStored ? post.Events : 0, EventsOf(post.Id).Count(one => one.Token == post.Token));
        if (failure is null)
            Assert.EndsWith($":{post.Token}", Assert.IsAssignableFrom<IBook>(reply).ListLines().Last());

        if (post.Letter is { } letter)
            Assert.Equal(
                isStored ? [typeof(Received)] : [],
                EventsOf(letter.To).Where(one => one.Token == letter.Token).Select(one => one.GetType()));
    }

    /// <summary>Commands are stored in their order, unless the entity has passed them to a task.</summary>
    public void CheckOrder(string id, IEnumerable<Post> posts)
    {
        var sent = posts.Where(post => post.Route != Route.Piped).Select(post => post.Token).ToList();
        var stored = EventsOf(id).Select(one => one.Token).ToList();
        Assert.Equal(sent.Intersect(stored), stored.Intersect(sent));
    }

    /// <summary>Each letter was handled by the behaviour of its time.</summary>
    public void CheckBehaviours(string id)
    {
        var switches = 0;
        foreach (var one in EventsOf(id))
        {
            if (one is Switched) switches++;
            if (one is Received received) Assert.Equal(switches, received.Switches);
        }
    }

    private static EntityFailure? FailureOf(CommandFault fault) => fault switch
    {
        CommandFault.None => null,
        CommandFault.Refused or CommandFault.ApplyThrowsAndIsCaught => EntityFailure.Refused,
        CommandFault.WriteRejected => EntityFailure.Rejected,
        CommandFault.WriteFails => EntityFailure.OutcomeUnknown,
        _ => EntityFailure.Faulted,
    };

    private IEnumerable<LedgerEvent> EventsOf(string id) =>
        journals[id].Select(one => (LedgerEvent)one.Event);
}
