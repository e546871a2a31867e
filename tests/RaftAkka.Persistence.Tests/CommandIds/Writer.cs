using System.Collections.Immutable;
using Akka.Actor;
using Akka.Persistence;
using RaftAkka.Persistence.Calls;

namespace RaftAkka.Persistence.Tests.CommandIds;

/// <summary>One incarnation of a persistent actor, which calls the plugin's objects as Akka does.</summary>
internal sealed class Writer : MinimalActorRef
{
    private static readonly Payloads Payloads = new(TimerlessSystem.Create("serializers"), null);

    private readonly string _guid = $"{Guid.NewGuid()}";
    private readonly string _id;
    private readonly EventWriter _events;
    private long _sequenceNr;

    private Writer(JournalClient journal, string id)
    {
        _id = id;
        _events = new EventWriter(() => journal, new EventEncoder(Payloads, () => DateTimeOffset.UnixEpoch));
    }

    public override ActorPath Path => Nobody.Instance.Path;

    public override IActorRefProvider Provider => throw new NotSupportedException();

    public static async Task<Writer> RecoverAsync(JournalClient journal, string id = "a")
    {
        var writer = new Writer(journal, id);
        var replays = new EventReplays(() => journal, Payloads, writer._events);
        Task<long>? highest = null;
        ActorHistory.Receive(
            new ReplayMessages(1, long.MaxValue, long.MaxValue, id, writer), writer,
            () => (highest = replays.ReadHighestAsync(id, 0, default)) is not null);
        writer._sequenceNr = await highest!;
        return writer;
    }

    /// <returns>The cause of the rejection; null if the events are stored.</returns>
    public async Task<Exception?> RunAsync(string commandId, int events = 1) => (await WriteAsync(
        [[new EventWithCommandId("event", commandId), .. Enumerable.Repeat("more", events - 1)]]))[0];

    /// <inheritdoc cref="RunAsync"/>
    public async Task<Exception?> PersistAsync(object payload) => (await WriteAsync([[payload]]))[0];

    /// <summary>Sends several atomic writes in one call.</summary>
    public async Task<IReadOnlyList<Exception?>> WriteAsync(object[][] writes)
    {
        var atomic = writes.Select(write => new AtomicWrite(write.Select(Next).ToImmutableList()));
        var plain = (WriteMessages)WriteAttachments.Detach(new WriteMessages([.. atomic], this, 1));
        IReadOnlyList<Exception?>? rejections = await _events.WriteAsync(
            [.. plain.Messages.Cast<AtomicWrite>()], ActorHistory.OfActor(this), default);
        return rejections ?? new Exception?[writes.Length];
    }

    public Task DeleteAsync(long to) => _events.DeleteAsync(_id, to, default);

    public Task<Confirmation> ConfirmAsync(params string[] commandIds) =>
        Confirmations.ConfirmAsync(ActorHistory.OfActor(this)!, commandIds, default);

    public async Task<bool> IsCurrentAsync() => (await ConfirmAsync()).IsCurrent;

    private IPersistentRepresentation Next(object payload) =>
        new Persistent(payload, ++_sequenceNr, _id, writerGuid: _guid);
}
