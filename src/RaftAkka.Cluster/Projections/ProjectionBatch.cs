using System.Text;
using Akka.Actor;
using Akka.Persistence;
using Akka.Persistence.Query;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Projections;

namespace RaftAkka.Cluster.Projections;

/// <summary>Runs a handler, and collects what a worker stores with its next offset.</summary>
internal sealed class ProjectionBatch(ProjectionPlan plan, IProjectionHandler handler) : IDisposable
{
    // With the effects of one more event, a batch stays within the limits of a command.
    private const int FullBytes = 256 * 1024;
    private const int EventEffectsMax = 10_000;
    private const int EffectOverheadBytes = 24;
    private const int ErrorLengthMax = JournalLimits.FailureBytesMax / 4;

    private readonly string _writer = Encoding.UTF8.GetString(ProjectionRecord.WriterOf(plan.Key));
    private readonly EventDecoder _decoder = new(plan.Payloads);
    private readonly EventEncoder _encoder = new(plan.Payloads, plan.Clock.GetUtcNow);
    private readonly Packer _value = new();
    private readonly List<ProjectionEffect> _effects = [];

    // The handler's additions to one total are summed here, so the servers apply one for each batch.
    private readonly Dictionary<string, decimal> _totals = new(StringComparer.Ordinal);
    private int _bytes;

    public bool IsFull => _bytes >= FullBytes;

    /// <summary>Handles an event. After an exception, the batch has nothing of that event.</summary>
    public async Task HandleAsync(long offset, ReadOnlyMemory<byte> record, CancellationToken stop)
    {
        var (stored, tags) = (_decoder.Read(record.Span), EventDecoder.TagsOf(record.Span));
        var context = new ProjectionContext(stop);
        try
        {
            var adapter = plan.Adapters.Get(stored.Payload.GetType());
            foreach (var payload in adapter.FromJournal(stored.Payload, stored.Manifest).Events)
            {
                var envelope = new EventEnvelope(
                    new Sequence(offset), stored.PersistenceId, stored.SequenceNr, payload, stored.Timestamp,
                    tags);
                await handler.HandleAsync(envelope, context).ConfigureAwait(false);
            }
        }
        finally
        {
            context.IsClosed = true;
        }

        Collect(context);
    }

    public void Skip(long offset, ReadOnlySpan<byte> record, Exception error)
    {
        var number = EventFields.OfRecord(record, out var id).SequenceNr;
        var details = new SkipDetails(offset, plan.Clock.GetUtcNow().UtcTicks, TextOf("", error)).Encode();
        _effects.Add(new RecordSkip(id.ToArray(), number, details));
        _bytes += id.Length + details.Length + EffectOverheadBytes;
    }

    public void Fail(string @event, Exception error) =>
        _effects.Add(new RecordFailure(Encoding.UTF8.GetBytes(TextOf($"{@event}: ", error))));

    /// <summary>The effects for the command. The batch is empty afterwards.</summary>
    public List<ProjectionEffect> Take()
    {
        List<ProjectionEffect> all =
            [.. _effects, .. _totals.Select(total => new AddToTotal(KeyOf(total.Key), total.Value))];
        _effects.Clear();
        _totals.Clear();
        _bytes = 0;
        return all;
    }

    public void Dispose() => _value.Dispose();

    private static byte[] KeyOf(string key) => Packer.Name(key, "key of a total", JournalLimits.IdBytesMax);

    private static int SizeOf(string key) => KeyOf(key).Length + EffectOverheadBytes;

    private static string TextOf(string start, Exception error) =>
        new([.. $"{start}{error.GetType().Name}: {error.Message}".Take(ErrorLengthMax)]);

    private void Collect(ProjectionContext context)
    {
        var emits = context.Emitted.Select(emitted => Encode(emitted.PersistenceId, emitted.Event)).ToList();
        var emittedBytes = emits.Sum(emit => (long)emit.Id.Length + emit.Event.Length + 8);
        var bytes = emittedBytes + context.Added.Sum(added => (long)SizeOf(added.Key));
        var count = context.Added.Count + emits.Count;
        if (bytes > JournalLimits.WriteBytesMax || count > EventEffectsMax)
            throw new ArgumentException(
                $"For one event, the handler emits or adds {count} times, with {bytes} bytes. The limits are "
                + $"{EventEffectsMax} and {JournalLimits.WriteBytesMax}. Nothing of it was stored.");

        _effects.AddRange(emits);
        _bytes += (int)emittedBytes;
        foreach (var (key, amount) in context.Added)
        {
            if (!_totals.TryGetValue(key, out var sum)) _bytes += SizeOf(key);
            _totals[key] = sum + amount;
        }
    }

    private EmitEvent Encode(string id, object emitted)
    {
        var name = Packer.Name(id, "persistence id", JournalLimits.IdBytesMax);
        var adapter = plan.Adapters.Get(emitted.GetType());

        // The servers give the event its number.
        _encoder.Write(_value.Clear(), [new Persistent(
            adapter.ToJournal(emitted), 1, id, adapter.Manifest(emitted), false, ActorRefs.NoSender,
            _writer)]);
        return new EmitEvent(name, _value.ToArray());
    }
}
