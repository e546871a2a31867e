using Akka.Persistence.Journal;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Catalog;
using RaftAkka.Persistence.Connections;

namespace RaftAkka.Persistence.Handling;

/// <summary>
/// Finds the unlisted classes that this release's upcaster or adapters turn into a reader's event types. It
/// tries the first stored event of each class. An unreadable class does not count, because it may belong to a
/// later release.
/// </summary>
internal sealed class UpcastSearch(DeclaredReader reader, JournalClient journal, Payloads payloads)
{
    // Limits the search, because it delays each start, and all events of a class may have been erased.
    private const int EventsMax = 10_000;

    private readonly Dictionary<StoredType, bool> _verdicts = [];

    private EventAdapters Adapters =>
        field ??= Akka.Persistence.Persistence.Instance.Apply(payloads.System).AdaptersFor(reader.Journal);

    /// <returns>Null if there are none.</returns>
    public async Task<string[]?> FindAsync(CatalogContent catalog, CancellationToken token)
    {
        if (reader.EventTypes is []
            || (payloads.Mender is null && !UnusedAdapters.HasBound(payloads.System, reader.Journal)))
            return null;

        foreach (var stored in catalog.StoredClasses().Where(one => !_verdicts.ContainsKey(one)))
            if (MayBeConverted(stored) && catalog.FindEvents(stored) is { After: { } after })
                _verdicts[stored] = await journal.ReadEventValuesAsync(after, catalog.LastOffset, token)
                    .Take(EventsMax).Where(one => one.Type == stored).Take(1).AnyAsync(BecomesListed, token)
                    .ConfigureAwait(false);

        string[] names = [.. _verdicts.Where(one => one.Value).Select(one => one.Key.Name)];
        return names is [] ? null : names;
    }

    private bool IsListed(Type type) => reader.EventTypes.Any(type.IsAssignableTo);

    private bool MayBeConverted(StoredType stored) => stored.FindClass(payloads) is { } type
        ? !IsListed(type) && Adapters.Get(type) is not IdentityEventAdapter
        : payloads.Mender is not null;

    private bool BecomesListed(StoredValue example)
    {
        try
        {
            return new EventDecoder(payloads).Decode(example.Record.Span).Event is { Payload: var value } read
                && Adapters.Get(value.GetType()).FromJournal(value, read.Manifest).Events
                    .Any(part => IsListed(part.GetType()));
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            return false;   // The reader stops at that event, and says why.
        }
    }
}
