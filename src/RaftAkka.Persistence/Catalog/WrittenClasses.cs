using System.Collections.Concurrent;
using RaftAkka.Client;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Shapes;

namespace RaftAkka.Persistence.Catalog;

/// <summary>
/// Lists a class in the catalog when this process first stores it. The command is sent ahead of that write,
/// so the write need not wait for it. Thread-safe.
/// </summary>
internal sealed class WrittenClasses : IWrittenClasses
{
    private readonly ConcurrentDictionary<(StoredAs Role, Type Class), bool> _seen = new();
    private readonly List<(StoredAs Role, Type Class, StoredType Stored)> _waiting = [];
    private readonly Lock _listing = new();
    private Destination? _destination;

    public void OnWriting(StoredAs role, Type type, ReadOnlySpan<byte> value)
    {
        if (_seen.ContainsKey((role, type))) return;

        var fields = new Unpacker(value);
        var stored = StoredType.Of((int)fields.SignedNumber(), fields.Text(), fields.Rest);
        lock (_listing)
        {
            if (_seen.ContainsKey((role, type))) return;

            if (_destination is null) _waiting.Add((role, type, stored));
            else List(role, type, stored, after: null);
            _seen[(role, type)] = true;
        }
    }

    /// <summary>Call it once the journal has a catalog, and this release may run.</summary>
    public void OnRecorded(CatalogContent catalog, JournalClient journal, Payloads payloads)
    {
        lock (_listing)
        {
            _destination = new Destination(catalog, journal, payloads);
            foreach (var (role, type, stored) in _waiting) List(role, type, stored, catalog.UnlistedThrough);
            _waiting.Clear();
        }
    }

    private void List(StoredAs role, Type type, StoredType stored, long? after)
    {
        if (!ClassEntries.IsListable(stored)) return;

        // Skip a class that the catalog already lists, because the comparison has recorded its shape.
        var (catalog, journal, payloads) = _destination!;
        if (catalog.Find(EntryOf(role, stored, after).Name) is not null) return;

        CatalogEntry[] shape = ClassShape.Of(type, stored.Serializer, payloads) is { } known
            ? [ClassEntries.OfShape(stored, known)]
            : [];
        _ = PutAsync(
            journal, [EntryOf(role, stored, after), .. shape],
            [EntryOf(role, stored, after ?? catalog.LastOffset), .. shape]);
    }

    private static CatalogEntry EntryOf(StoredAs role, StoredType stored, long? after) =>
        role == StoredAs.Event
            ? ClassEntries.OfEvent(stored, new FirstEvents(after))
            : ClassEntries.OfMessage(stored);

    // A retry arrives after the event's write, so `repeated` carries an explicit offset from before that
    // write.
    private static async Task PutAsync(JournalClient journal, CatalogEntry[] first, CatalogEntry[] repeated)
    {
        for (var entries = first; ; entries = repeated)
        {
            try
            {
                var bytes = CatalogEntry.Encode(entries.Where(entry => entry.IsWithinLimits));
                await journal.ExecuteAsync(new ChangeCatalog(bytes) { KeepsExisting = true }, default)
                    .ConfigureAwait(false);
                return;
            }
            catch (RaftClientException e) when (e.Kind != FailureKind.Permanent)
            {
                await Task.Delay(TimeSpan.FromSeconds(2)).ConfigureAwait(false);
            }
            catch (Exception e) when (e is RaftClientException or InvalidOperationException)
            {
                return;   // The application ends, or its role may not change the catalog.
            }
        }
    }

    private sealed record Destination(CatalogContent Catalog, JournalClient Journal, Payloads Payloads);
}
