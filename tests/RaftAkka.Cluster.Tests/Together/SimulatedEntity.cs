using System.Collections.Immutable;
using System.Text;
using Akka.Actor;
using Akka.Persistence;
using Akka.Persistence.Journal;
using RaftAkka.JournalTesting;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Events;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Reminders;
using RaftAkka.TestKit;

namespace RaftAkka.Cluster.Tests.Together;

/// <summary>
/// One incarnation of a persistent actor on a node of its own. It calls the plugin's real objects as
/// Akka does, on the simulator's thread.
/// </summary>
internal sealed class SimulatedEntity : MinimalActorRef
{
    private readonly SimulatedUser _user;
    private readonly string _id;
    private readonly string _writerGuid;
    private readonly Payloads _payloads;
    private readonly EventWriter _writer;
    private readonly EventReplays _replays;
    private readonly SnapshotCalls _snapshots;
    private long _sequenceNr;

    public SimulatedEntity(SimulatedUser user, string id, Payloads payloads)
    {
        var journal = new JournalClient(user.Client);
        _user = user;
        _id = id;
        _payloads = payloads;
        _writerGuid = $"{user.Random.Next():x}";
        _writer = new EventWriter(() => journal, new EventEncoder(payloads, user.Clock.GetUtcNow));
        _replays = new EventReplays(() => journal, payloads, _writer);
        _snapshots = new SnapshotCalls(() => journal, payloads);
    }

    public override ActorPath Path => Nobody.Instance.Path;

    public override IActorRefProvider Provider => throw new NotSupportedException();

    /// <summary>The actor's state.</summary>
    public List<string> Words { get; } = [];

    /// <param name="afterSnapshot">Stands for the time that a large snapshot takes.</param>
    public async Task RecoverAsync(Func<Task> afterSnapshot)
    {
        var latest = SnapshotSelectionCriteria.Latest;
        var snapshot = await Call(
            new LoadSnapshot(_id, latest, long.MaxValue), () => _snapshots.LoadAsync(_id, latest, default));
        if (snapshot is not null) Words.AddRange(JournalUsers.WordsIn((byte[])snapshot.Snapshot));
        await afterSnapshot();

        var after = snapshot?.Metadata.SequenceNr ?? 0;
        await Call(new ReplayMessages(after + 1, long.MaxValue, long.MaxValue, _id, this), async () =>
        {
            var highest = await _replays.ReadHighestAsync(_id, after, default);
            _sequenceNr = Math.Max(after, highest);
            if (highest <= after) return;

            await _replays.ReplayAsync(
                _id, after + 1, highest, long.MaxValue,
                stored => Words.Add(Encoding.UTF8.GetString((byte[])stored.Payload)));
        });
    }

    /// <summary>A rejected event uses up its number, and leaves the state alone.</summary>
    /// <returns>Whether the event is stored.</returns>
    public async Task<bool> PersistAsync(string word, string tag, byte[]? edits)
    {
        object payload = new Tagged(Encoding.UTF8.GetBytes(word), [tag]);
        if (edits is not null)
            payload = new EventWithReminders(payload, () => edits, refusal => new IOException($"{refusal}"));
        var write = new AtomicWrite(new Persistent(payload, ++_sequenceNr, _id, writerGuid: _writerGuid));
        var message = (WriteMessages)WriteAttachments.Detach(new WriteMessages([write], this, 1));

        var rejections =
            await Call(message, () => _writer.WriteAsync(message.Messages.Cast<AtomicWrite>(), default));
        if (rejections is IImmutableList<Exception?> and [not null]) return false;

        Words.Add(word);
        return true;
    }

    /// <summary>Writes with a command id, as an entity of 0.8.0 does.</summary>
    /// <returns>Whether the event is stored.</returns>
    public async Task<bool> PersistOnceAsync(string word, byte[]? edits, string commandId)
    {
        var history = ActorHistory.OfActor(this)!;
        var known = Math.Min(_sequenceNr, history.Known!.Value);
        var plain = EntityWrites.Of(_payloads, _id, _sequenceNr++, commandId, Encoding.UTF8.GetBytes(word));
        var write = edits is null ? plain : new WriteWithReminders(plain.Id, known, plain.Events, edits);
        write = write with { Known = known, CommandId = plain.CommandId };

        var reply =
            await (history.LoneSnapshot?.WriteAsync(write, default) ?? history.ExecuteAsync(write, default));
        if (reply is WriterConflict conflict) throw new WriterConflictException(_id, known, conflict.Highest);
        if (reply is JournalRefusal) return false;

        Words.Add(word);
        return true;
    }

    public Task SaveSnapshotAsync()
    {
        var metadata = new SnapshotMetadata(_id, _sequenceNr, _user.Clock.GetUtcNow().UtcDateTime);
        var state = Encoding.UTF8.GetBytes(string.Join(' ', Words));
        return Call(new SaveSnapshot(metadata, state), () => _snapshots.SaveAsync(metadata, state, default));
    }

    /// <summary>Deletes what the snapshot that it has just saved makes needless.</summary>
    public async Task DeleteHistoryAsync()
    {
        var older = new SnapshotSelectionCriteria(_sequenceNr - 1);
        await Call(
            new DeleteMessagesTo(_id, _sequenceNr, this),
            () => _writer.DeleteAsync(_id, _sequenceNr, default));
        await Call(new DeleteSnapshots(_id, older), () => _snapshots.DeleteAsync(_id, older, default));
    }

    private TTask Call<TTask>(object message, Func<TTask> call)
        where TTask : Task
    {
        TTask? begun = null;
        ActorHistory.Receive(message, this, () => (begun = call()) is not null);
        return begun!;
    }
}
