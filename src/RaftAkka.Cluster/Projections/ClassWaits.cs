using System.Collections.Concurrent;
using System.Runtime.Serialization;
using Akka.Persistence.Journal;
using Akka.Persistence.Query;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Catalog;
using RaftAkka.Persistence.Handling;

namespace RaftAkka.Cluster.Projections;

/// <summary>
/// Keeps the workers of a projection from skipping an event that another release handles, because all
/// releases share one offset. Thread-safe.
/// </summary>
/// <remarks>
/// A release records its classes in the catalog before its first write. So a catalog read after an event
/// includes the class list of the event's writer. Without a catalog, a worker waits at the first event of a
/// new class that its release lacks.
/// </remarks>
internal sealed class ClassWaits(ProjectionPlan plan)
{
    private const int ShownBytesMax = 400;

    private readonly ConcurrentDictionary<StoredType, bool> _listed = new();
    private readonly ConcurrentDictionary<Type, string> _names = new();
    private readonly PassedClasses _passed = new(plan);
    private volatile ReaderLists? _latest;
    private bool _hasWaited;

    private EventTypeFilter Types => plan.Types;

    /// <summary>Whether a worker has waited since the last call.</summary>
    public bool TakeWait() => Interlocked.Exchange(ref _hasWaited, false);

    /// <summary>Sets <see cref="PendingEvent.Lists"/>. Call it after the events were read.</summary>
    public async Task MarkAsync(PendingEvent[] events, CancellationToken stop)
    {
        List<int> doubtful = [.. Enumerable.Range(0, events.Length).Where(at => !IsOwn(events[at]))];
        if (doubtful is []) return;

        var lists = await ReadListsAsync(stop).ConfigureAwait(false);
        if (lists is null)
        {
            var lacked = doubtful.ToLookup(at => Types.ClassOf(events[at].Record.Span));
            doubtful = [];
            foreach (var ofClass in lacked.Where(one => Types.Lacks(one.Key)))
                if (!await _passed.HasAsync(ofClass.Key, stop).ConfigureAwait(false))
                    doubtful.AddRange(ofClass);
        }

        foreach (var at in doubtful) events[at] = events[at] with { IsDoubtful = true, Lists = lists };
    }

    /// <summary>Call it on the handler's thread, because it runs serializers and adapters.</summary>
    /// <returns>
    /// The event's parts. The worker may skip the parts that its handler does not subscribe to.
    /// </returns>
    /// <exception cref="EventWaitsException">
    /// Another release handles the event, or one of its parts.
    /// </exception>
    public IEnumerable<EventEnvelope> Check(PendingEvent pending, IEnumerable<EventEnvelope> unread)
    {
        if (!pending.IsDoubtful) return unread;

        var stored = Types.ClassOf(pending.Record.Span);
        if (pending.Lists is not { } lists)
            return Types.ReadsIdOf(pending.Record.Span) && IsUnknown(pending, stored)
                ? throw Wait(
                    $"this release lacks the class {Shown(stored.Name)}. Below feature level 7, the journal "
                    + "cannot tell whether another release handles it. It continues when a release with that "
                    + $"class runs, or the journal adopts that level. {plan.CureFor(pending)} That ends the "
                    + "wait for the whole class.")
                : unread;

        List<EventEnvelope> parts;
        try
        {
            parts = [.. unread];
        }
        catch (SerializationException) when (IsUnknown(pending, stored))
        {
            // Wait instead of failing, because ProjectionFailure.Skip would skip a failed event.
            WaitIfTaken(pending, stored.Name, onlyLater: false);
            if (lists.DroppedAt(stored.Name) is null) throw;

            return [];
        }

        foreach (var part in parts.Where(part => !Types.Includes(part.Event)))
            WaitIfTaken(pending, _names.GetOrAdd(part.Event.GetType(), NameOf), onlyLater: false);
        if (stored.Name is not "" && !parts.Exists(part => Types.Includes(part.Event))
            && lists.Takes(stored.Name, pending.ReadId(), onlyLater: false))
            WaitIfTaken(pending, stored.Name, onlyLater: Overrules(pending, stored));
        return parts;
    }

    private static string Shown(string stored) => ProjectionText.Line(stored, ShownBytesMax);

    // A failed upcaster is a fault of this release, and no reason to wait.
    private bool IsUnknown(PendingEvent pending, StoredType stored) =>
        Types.Lacks(stored) && FailureOf(pending) is { IsOfMender: false };

    private bool IsOwn(PendingEvent pending)
    {
        var record = pending.Record.Span;
        if (pending.IsNotice) return true;
        if (!Types.ReadsIdOf(record)) return false;

        var stored = Types.ClassOf(record);
        return _listed.TryGetValue(stored, out var isListed)
            ? isListed
            : _listed[stored] = Types.InterestIn(stored) == TypeInterest.Listed;
    }

    private async Task<ReaderLists?> ReadListsAsync(CancellationToken stop)
    {
        var journal = plan.Client.Journal;
        if (await journal.ReadRevisionAsync(stop).ConfigureAwait(false) is not { } revision) return null;
        if (_latest is { } known && known.Revision == revision) return known;
        if (await journal.ReadCatalogAsync(stop).ConfigureAwait(false) is not { } catalog) return null;

        var reader = plan.Options.Declare(plan.Name, handler: null);
        return _latest = new(catalog, reader, new ReaderPart(reader, journal, plan.Payloads).EntryName);
    }

    // Whether this release excludes the event on purpose: it does not read the id, or its own adapter or
    // upcaster has converted the event to no listed type.
    private bool Overrules(PendingEvent pending, StoredType stored) => !Types.ReadsIdOf(pending.Record.Span)
        || (stored.FindClass(plan.Payloads) is { } type
            ? plan.Adapters.Get(type) is not IdentityEventAdapter
            : FailureOf(pending) is null);

    private DecodeFailure? FailureOf(PendingEvent pending) =>
        new EventDecoder(plan.Payloads).Decode(pending.Record.Span).Failure;

    private string NameOf(Type type) =>
        plan.Payloads.TypedValues?.Names.Of(type)?.Name ?? StoredType.InJson(type).Name;

    private void WaitIfTaken(PendingEvent pending, string stored, bool onlyLater)
    {
        if (!pending.Lists!.Takes(stored, pending.ReadId(), onlyLater)) return;

        var shown = Shown(stored);
        throw Wait(
            $"this release does not handle the class {shown} for that id, but the journal lists it for the "
            + "projection. It continues when a release runs that handles the event, or has an upcaster for "
            + "it. To pass over that class instead, run "
            + $"'raftakka-journal projections drop-class {plan.Name} \"{shown}\"'.");
    }

    private EventWaitsException Wait(string reason)
    {
        Volatile.Write(ref _hasWaited, true);
        return new EventWaitsException(reason);
    }
}
