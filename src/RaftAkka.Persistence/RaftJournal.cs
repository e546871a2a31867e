using System.Collections.Immutable;
using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using Akka.Persistence;
using Akka.Persistence.Journal;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Connections;
using RaftAkka.Persistence.Entities;

namespace RaftAkka.Persistence;

/// <summary>The journal plugin <c>akka.persistence.journal.raft</c>. Akka creates it.</summary>
public sealed class RaftJournal : AsyncWriteJournal
{
    private readonly JournalConnection _connection;
    private readonly EventWriter _writer;
    private readonly EventReplays _replays;
    private readonly DirectWrites? _directWrites;
    private readonly DroppedWrites _droppedWrites = new(Context.Self, Context.GetLogger());

    /// <summary>Starts the journal's client and server, unless they run already.</summary>
    /// <param name="config">The plugin's section.</param>
    public RaftJournal(Config config)
    {
        ArgumentNullException.ThrowIfNull(config);
        var system = (ExtendedActorSystem)Context.System;

        // Akka names the actor after its section.
        _connection = JournalConnection.Of(system, Self.Path.Name).StartOrLog();
        var payloads = _connection.NewPayloads(config);
        var encoder = new EventEncoder(payloads, new EventClock(system).GetUtcNow);
        _writer = new EventWriter(() => _connection.Client, encoder);
        _replays = new EventReplays(() => _connection.Client, payloads, _writer, _connection.Skipped)
        {
            // Read the timeout anew for each replay, because it is longer while recoveries are held.
            OpenWindow = () =>
                ReplayWindow.Of(ActorHistory.Current, config.GetTimeSpan("recovery-event-timeout")),
        };
        _directWrites = DirectWrites.TryCreate(config, _writer, AdaptToJournal);
    }

    /// <inheritdoc/>
    public override Task ReplayMessagesAsync(
        IActorContext context, string persistenceId, long fromSequenceNr, long toSequenceNr, long max,
        Action<IPersistentRepresentation> recoveryCallback)
    {
        var deliver = RememberedShards.Adapt(ActorHistory.Current?.Actor, recoveryCallback);
        var replay = _replays.ReplayAsync(persistenceId, fromSequenceNr, toSequenceNr, max, deliver);
        if (replay.IsCompleted || ActorHistory.Current is not { } recovery) return replay;

        // Akka sends the replay's last message synchronously when `reported` completes, so recovery.Replay
        // completes only after that message is in the mailbox.
        var reported = new TaskCompletionSource();
        recovery.Replay = replay.ContinueWith(reported.SetFromTask, TaskScheduler.Default);
        return reported.Task;
    }

    /// <inheritdoc/>
    public override async Task<long> ReadHighestSequenceNrAsync(
        string persistenceId, long fromSequenceNr, CancellationToken cancellationToken)
    {
        var highest = await _replays.ReadHighestAsync(persistenceId, fromSequenceNr, cancellationToken)
            .ConfigureAwait(false);
        await _connection.Erases.AddAsync(persistenceId, ActorHistory.Current, _droppedWrites)
            .ConfigureAwait(false);
        return highest;
    }

    /// <inheritdoc/>
    public override Task<PersistenceHealthCheckResult> CheckHealthAsync(
        CancellationToken cancellationToken = default) => _connection.CheckHealthAsync(cancellationToken);

    /// <inheritdoc/>
    protected override bool AroundReceive(Receive receive, object message)
    {
        if (message is ReplayMessages && _connection.HeldRecoveries?.TryHold(Self, message, Sender) == true)
            return true;

        var plain = WriteAttachments.Detach(message);
        if (plain is WriteMessages write && _droppedWrites.TryDrop(write)) return true;
        if (_directWrites is null || plain is not WriteMessages writes) return PassToAkka(receive, plain);

        _directWrites.Receive(writes, Self);
        return true;
    }

    /// <inheritdoc/>
    protected override Task<IImmutableList<Exception?>?> WriteMessagesAsync(
        IEnumerable<AtomicWrite> messages, CancellationToken cancellationToken) =>
        _writer.WriteAsync(messages, cancellationToken);

    /// <inheritdoc/>
    protected override Task DeleteMessagesToAsync(
        string persistenceId, long toSequenceNr, CancellationToken cancellationToken) =>
        _writer.DeleteAsync(persistenceId, toSequenceNr, cancellationToken);

    private bool PassToAkka(Receive receive, object message) =>
        ActorHistory.Receive(message, Sender, () => base.AroundReceive(receive, message));
}
