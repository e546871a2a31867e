using System.Text;
using Akka.Actor;
using Akka.Persistence;
using Akka.Persistence.Query;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Wire;

namespace RaftAkka.Cluster.Projections;

/// <summary>Runs a handler, and collects what a worker stores with its next offset.</summary>
internal sealed class ProjectionBatch(ProjectionPlan plan, IProjectionHandler handler) : IDisposable
{
    // With the effects of one more event, a batch stays within the limits of a command.
    private const int FullBytes = 256 * 1024;
    private const int EventEffectsMax = 10_000;
    private const int ErrorLengthMax = JournalLimits.FailureBytesMax / 4;

    private readonly string _writer = Encoding.UTF8.GetString(ProjectionRecord.WriterOf(plan.Key));
    private readonly EventDecoder _decoder = new(plan.Payloads);
    private readonly EventEncoder _encoder = new(plan.Payloads, plan.Clock.GetUtcNow);
    private readonly Packer _effects = new(), _value = new();

    // The handler's additions to one total are summed here, so the servers apply one for each batch.
    private readonly Dictionary<string, decimal> _totals = new(StringComparer.Ordinal);
    private int _totalsBytes;

    public bool IsFull => _effects.Length + _totalsBytes >= FullBytes;

    /// <summary>Handles an event. After an exception, the batch has nothing of that event.</summary>
    public async Task HandleAsync(long offset, ReadOnlyMemory<byte> record, CancellationToken stop)
    {
        var (stored, tags) = (_decoder.Read(record.Span), EventDecoder.TagsOf(record.Span));
        var (context, start) = (new ProjectionContext(stop), _effects.Length);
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

            context.IsClosed = true;
            Collect(context, start);
        }
        catch
        {
            (context.IsClosed, _effects.Length) = (true, start);
            throw;
        }
    }

    public void Skip(long offset, ReadOnlySpan<byte> record, Exception error)
    {
        var number = EventFields.OfRecord(record, out var id).SequenceNr;
        _value.Clear().Number(offset).Number(plan.Clock.GetUtcNow().UtcTicks).Bytes(TextOf("", error));
        new ProjectionEffect(EffectType.Skip, id, _value.Written, number).WriteTo(_effects);
    }

    public void Fail(string @event, Exception error) =>
        new ProjectionEffect(EffectType.Fail, [], TextOf($"{@event}: ", error)).WriteTo(_effects);

    /// <summary>The data of the command. The batch is empty afterwards.</summary>
    public byte[] Take()
    {
        foreach (var (key, amount) in _totals)
            new ProjectionEffect(EffectType.Add, KeyOf(key), ProjectionEffect.WriteAmount(_value, amount))
                .WriteTo(_effects);
        var data = _effects.ToArray();
        (_effects.Length, _totalsBytes) = (0, 0);
        _totals.Clear();
        return data;
    }

    public void Dispose()
    {
        _effects.Dispose();
        _value.Dispose();
    }

    private static byte[] KeyOf(string key) => Packer.Name(key, "key of a total", JournalLimits.IdBytesMax);

    private static byte[] TextOf(string start, Exception error) =>
        Encoding.UTF8.GetBytes([.. $"{start}{error.GetType().Name}: {error.Message}".Take(ErrorLengthMax)]);

    private void Collect(ProjectionContext context, int start)
    {
        foreach (var (id, emitted) in context.Emitted)
        {
            var name = Packer.Name(id, "persistence id", JournalLimits.IdBytesMax);
            var adapter = plan.Adapters.Get(emitted.GetType());

            // The servers give the event its number.
            _encoder.Write(_value.Clear(), [new Persistent(
                adapter.ToJournal(emitted), 1, id, adapter.Manifest(emitted), false, ActorRefs.NoSender,
                _writer)]);
            new ProjectionEffect(EffectType.Emit, name, _value.Written).WriteTo(_effects);
        }

        var (bytes, count) = (
            context.Added.Sum(added => SizeOf(added.Key)) + _effects.Length - start,
            context.Added.Count + context.Emitted.Count);
        if (bytes > JournalLimits.WriteBytesMax || count > EventEffectsMax)
            throw new ArgumentException(
                $"For one event, the handler emits or adds {count} times, with {bytes} bytes. The limits are "
                + $"{EventEffectsMax} and {JournalLimits.WriteBytesMax}. Nothing of it was stored.");

        foreach (var (key, amount) in context.Added)
        {
            if (!_totals.TryGetValue(key, out var sum)) _totalsBytes += (int)SizeOf(key);
            _totals[key] = sum + amount;
        }

        static long SizeOf(string key) => KeyOf(key).Length + 24;
    }
}
