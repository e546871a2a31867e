using System.Collections.Immutable;
using Akka.Actor;
using Akka.Configuration;
using Akka.Persistence;
using Akka.Persistence.Journal;
using RaftAkka.Persistence.Calls;

namespace RaftAkka.Persistence.Tests.Writes;

/// <summary>
/// The writing half of <see cref="RaftJournal"/>, on the client that it gets as a message. Its section's
/// <c>direct</c> decides whether Akka or <see cref="DirectWrites"/> handles the writes.
/// </summary>
internal sealed class ScriptedJournal : AsyncWriteJournal
{
    private readonly EventWriter _writer;
    private readonly DirectWrites? _direct;
    private JournalClient? _client;

    public ScriptedJournal(Config config)
    {
        var payloads = new Payloads((ExtendedActorSystem)Context.System, null);
        _writer = new EventWriter(() => _client!, new EventEncoder(payloads, () => DateTimeOffset.UnixEpoch));
        if (config.GetBoolean("direct"))
            _direct = DirectWrites.TryCreate(config, _writer, AdaptToJournal)
                ?? throw new ConfigurationException("The breaker can open.");
    }

    public override Task ReplayMessagesAsync(
        IActorContext context, string persistenceId, long fromSequenceNr, long toSequenceNr, long max,
        Action<IPersistentRepresentation> recoveryCallback) => throw new NotSupportedException();

    public override Task<long> ReadHighestSequenceNrAsync(
        string persistenceId, long fromSequenceNr, CancellationToken cancellationToken) =>
        throw new NotSupportedException();

    protected override bool AroundReceive(Receive receive, object message)
    {
        if (message is JournalClient client) _client = client;
        else if (message is WriteMessages writes && _direct is not null) _direct.Receive(writes, Self);
        else return base.AroundReceive(receive, message);
        return true;
    }

    protected override Task<IImmutableList<Exception?>?> WriteMessagesAsync(
        IEnumerable<AtomicWrite> messages, CancellationToken cancellationToken) =>
        _writer.WriteAsync(messages, cancellationToken);

    protected override Task DeleteMessagesToAsync(
        string persistenceId, long toSequenceNr, CancellationToken cancellationToken) =>
        throw new NotSupportedException();
}
