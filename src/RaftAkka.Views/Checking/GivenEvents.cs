using System.Text;
using RaftAkka.Hosting.Runtime;
using RaftAkka.Persistence.AkkaInternals;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Handling;
using RaftAkka.Persistence.Headers;
using RaftAkka.Views.Following;

namespace RaftAkka.Views.Checking;

/// <summary>A test's events, after the journal's adapters and serializers. No journal stores them.</summary>
internal sealed class GivenEvents : IEventSource
{
    /// <param name="plan">The view that reads them.</param>
    /// <param name="events">The events, which get offsets starting at 1.</param>
    /// <param name="start">The time of the first event. The others follow a millisecond apart.</param>
    public GivenEvents(ViewPlan plan, IEnumerable<GivenEvent> events, DateTimeOffset start)
    {
        var sequenceNrs = new Dictionary<string, long>(StringComparer.Ordinal);
        var selected = new List<PendingEvent>();
        foreach (var (index, given) in events.Index())
        {
            var id = given.PersistenceId;
            sequenceNrs[id] = sequenceNrs.GetValueOrDefault(id) + 1;
            var record = Encode(plan.Types, given, sequenceNrs[id], start.AddMilliseconds(index));
            if (plan.Selection.Reads(record)) selected.Add(new PendingEvent(index + 1, record));
        }

        Selected = [.. selected];
    }

    /// <summary>The events that match the view's prefixes and its tag.</summary>
    public PendingEvent[] Selected { get; }

    public ViewSkips? Skips => null;

    public Task<bool> HasEventAsync(long offset, CancellationToken stop) => Task.FromResult(true);

    public Task<bool> HasErasedAsync(CancellationToken stop) => Task.FromResult(false);

    private static byte[] Encode(
        EventTypeFilter types, GivenEvent given, long sequenceNr, DateTimeOffset time)
    {
        var (id, value, headers) = given;
        var adapter = types.Adapters.Get(value.GetType());
        var stored = PersistentEvents.Create(
            adapter.ToJournal(value), sequenceNr, id, adapter.Manifest(value), writer: "");
        using var record = new Packer();
        record.Bytes(Encoding.UTF8.GetBytes(id));
        new EventEncoder(types.Payloads, () => time)
            .Write(record, [stored], headers is null ? [] : HeaderCodec.Encode(new(headers)));
        return record.ToArray();
    }
}
