using RaftAkka.Hosting.Health;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Catalog;
using RaftAkka.Settings;

namespace RaftAkka.Persistence.Queries;

/// <summary>Drops a class from the lists of a projection.</summary>
internal static class ClassDrop
{
    /// <exception cref="ArgumentException">No release has listed the class.</exception>
    public static async Task DropClassAsync(
        this JournalClient journal, ProjectionStatus status, string stored, CancellationToken token)
    {
        const string Kind = EventConsumer.Projection;
        var name = status.Name;
        var catalog = await journal.ReadRevisionAsync(token).ConfigureAwait(false) is null
            ? null
            : await journal.ReadCatalogAsync(token).ConfigureAwait(false);
        List<ReaderEntry> lists = catalog is null
            ? []
            : [.. ReaderEntry.ListsOf(catalog, Kind, name).Select(one => one.As<ReaderEntry>())];
        var known = lists.SelectMany(list => list.Classes).Distinct().Order(StringComparer.Ordinal).ToList();

        // A release without event types lists no names, so only a waiting worker can confirm one.
        var isAwaited = lists.Exists(list => list.Listed is [])
            && status.Failures.Any(text => text.Contains($"\"{stored}\"", StringComparison.Ordinal));
        if (!known.Contains(stored) && !isAwaited)
            throw new ArgumentException(
                $"No release has listed the class \"{MessageText.Line(stored)}\" for the projection "
                + $"'{name}'. Nothing was dropped. The journal has these classes: "
                + $"{string.Join(", ", known.Select(one => $"\"{one}\"").DefaultIfEmpty("none"))}.");

        var code = ReaderEntry.Skipping(ReaderEntry.KeyOf(Kind, name), stored).Code;
        await journal.TryChangeCatalogAsync(revision: null, [Conflict.AcceptanceOf(code)], token)
            .ConfigureAwait(false);
    }
}
