using System.Collections.Immutable;
using Akka.Actor;
using Akka.Persistence;

namespace RaftAkka.Persistence.Tests.Contract;

/// <summary>Sends the messages of Akka's protocol to a journal and a snapshot store, as one writer.</summary>
internal sealed class PluginCalls(ActorSystem system)
{
    private readonly PersistenceExtension _persistence = Akka.Persistence.Persistence.Instance.Apply(system);

    public string Writer { get; } = Guid.NewGuid().ToString();

    private IActorRef Journal => _persistence.JournalFor(null);

    /// <summary>A name that no other test uses.</summary>
    public static string NewName() => Guid.NewGuid().ToString("N");

    /// <summary>Events with consecutive numbers, which are stored together or not at all.</summary>
    public AtomicWrite Atomic(string id, long first, params object[] payloads) => new(payloads
        .Select(IPersistentRepresentation (payload, at) => new Persistent(
            payload, first + at, id, writerGuid: Writer))
        .ToImmutableList());

    /// <summary>The journal's answer for each event.</summary>
    public async Task<List<object>> TryWriteAsync(params AtomicWrite[] writes)
    {
        var probe = new Probe(system);
        Journal.Tell(new WriteMessages(writes, probe.Ref, actorInstanceId: 1));
        Assert.True(await probe.NextAsync() is WriteMessagesSuccessful or WriteMessagesFailed);
        List<object> answers = [];
        while (answers.Count < writes.Sum(write => write.Size)) answers.Add(await probe.NextAsync());
        return answers;
    }

    public async Task WriteAsync(string id, long first, params object[] payloads) => Assert.All(
        await TryWriteAsync(Atomic(id, first, payloads)),
        answer => Assert.True(answer is WriteMessageSuccess, $"{answer}"));

    public async Task<Replay> ReplayAsync(
        string id, long from = 0, long to = long.MaxValue, long max = long.MaxValue)
    {
        var probe = new Probe(system);
        Journal.Tell(new ReplayMessages(from, to, max, id, probe.Ref));
        List<IPersistentRepresentation> events = [];
        object message;
        while ((message = await probe.NextAsync()) is ReplayedMessage replayed)
            events.Add(replayed.Persistent);
        Assert.True(message is RecoverySuccess, $"{message}");
        return new Replay(events, ((RecoverySuccess)message).HighestSequenceNr);
    }

    public async Task DeleteAsync(string id, long to)
    {
        var probe = new Probe(system);
        Journal.Tell(new DeleteMessagesTo(id, to, probe.Ref));
        Assert.Equal(to, (await probe.ExpectAsync<DeleteMessagesSuccess>()).ToSequenceNr);
    }

    public async Task<T> AskStoreAsync<T>(object request)
    {
        var answer = await _persistence.SnapshotStoreFor(null).Ask(request, Patience.Limit);
        Assert.True(answer is T, $"expected {typeof(T).Name}, but got {answer}");
        return (T)answer;
    }

    public async Task<SnapshotMetadata> SaveAsync(
        string id, long number, object snapshot, DateTime? time = null)
    {
        var save = new SaveSnapshot(new SnapshotMetadata(id, number, time ?? DateTime.UtcNow), snapshot);
        return (await AskStoreAsync<SaveSnapshotSuccess>(save)).Metadata;
    }

    public async Task<SelectedSnapshot?> LoadAsync(
        string id, SnapshotSelectionCriteria criteria, long to = long.MaxValue)
    {
        var result = await AskStoreAsync<LoadSnapshotResult>(new LoadSnapshot(id, criteria, to));
        Assert.Equal(to, result.ToSequenceNr);
        return result.Snapshot;
    }

    public sealed record Replay(List<IPersistentRepresentation> Events, long Highest)
    {
        /// <summary>Such as <c>1:a 2:b of 5</c>.</summary>
        public override string ToString() =>
            string.Concat(Events.Select(stored => $"{stored.SequenceNr}:{stored.Payload} "))
            + $"of {Highest}";
    }
}
