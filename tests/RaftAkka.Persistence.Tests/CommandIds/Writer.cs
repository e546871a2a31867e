using System.Collections.Immutable;
using Akka.Actor;
using Akka.Persistence;
using Akka.Persistence.Journal;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Formats;

namespace RaftAkka.Persistence.Tests.CommandIds;

/// <summary>One incarnation of a persistent actor, which calls the plugin's objects as Akka does.</summary>
internal sealed class Writer : MinimalActorRef
{
    private static readonly Payloads Payloads = new(TimerlessSystem.Create("serializers"), null);

    private readonly string _guid = $"{Guid.NewGuid()}";
    private readonly string _id;
    private readonly EventWriter _events;
    private readonly SnapshotCalls _snapshots;
    private long _sequenceNr;

    private Writer(JournalClient journal, string id, EventWriter? events = null)
    {
        _id = id;
        _snapshots = new SnapshotCalls(() => journal, Payloads);
        _events = events
            ?? new EventWriter(() => journal, new EventEncoder(Payloads, () => DateTimeOffset.UnixEpoch));
    }

    public override ActorPath Path => Nobody.Instance.Path;

    public override IActorRefProvider Provider => throw new NotSupportedException();

    public static async Task<Writer> RecoverAsync(JournalClient journal, string id = "a")
    {
        var writer = new Writer(journal, id);
        await writer.ReplayAsync(journal, after: 0);
        return writer;
    }

    /// <param name="journal">The journal.</param>
    /// <param name="afterLoad">Runs between the load and the replay.</param>
    /// <param name="predecessor">An earlier incarnation in the same process.</param>
    public static async Task<Writer> RecoverFromSnapshotAsync(
        JournalClient journal, Func<Task> afterLoad, Writer? predecessor = null)
    {
        var writer = new Writer(journal, "a", predecessor?._events);
        var load = new LoadSnapshot("a", SnapshotSelectionCriteria.Latest, long.MaxValue);
        var loaded = await writer.Call(load, () => writer._snapshots.LoadAsync("a", load.Criteria, default));
        await afterLoad();
        await writer.ReplayAsync(journal, loaded!.Metadata.SequenceNr);
        return writer;
    }

    public Task SaveSnapshotAsync() => SaveSnapshotAsync("state");

    public Task SaveSnapshotAsync(object state)
    {
        var save = new SaveSnapshot(new SnapshotMetadata(_id, _sequenceNr, DateTime.UnixEpoch), state);
        return Call(save, () => _snapshots.SaveAsync(save.Metadata, save.Snapshot, default));
    }

    /// <returns>The cause of the rejection; null if the events are stored.</returns>
    public async Task<Exception?> PersistAsync(params object[] events)
    {
        var write = new AtomicWrite(events.Select(Next).ToImmutableList());
        return (await _events.WriteAsync([write], ActorHistory.OfActor(this), default))?[0];
    }

    /// <summary>Uses up a number with an event whose tag is too long.</summary>
    public async Task WasteNumberAsync() => Assert.IsType<ArgumentException>(
        await PersistAsync(new Tagged("event", [new string('x', JournalLimits.TagBytesMax + 1)])));

    public Task DeleteAsync(long to) => _events.DeleteAsync(_id, to, default);

    private async Task ReplayAsync(JournalClient journal, long after)
    {
        var replays = new EventReplays(() => journal, Payloads, _events);
        var replay = new ReplayMessages(after + 1, long.MaxValue, long.MaxValue, _id, this);
        var highest = await Call(replay, () => replays.ReadHighestAsync(_id, after, default));
        _sequenceNr = Math.Max(after, highest);
    }

    private TTask Call<TTask>(object message, Func<TTask> call)
        where TTask : Task
    {
        TTask? begun = null;
        ActorHistory.Receive(message, this, () => (begun = call()) is not null);
        return begun!;
    }

    private IPersistentRepresentation Next(object payload) =>
        new Persistent(payload, ++_sequenceNr, _id, writerGuid: _guid);
}
