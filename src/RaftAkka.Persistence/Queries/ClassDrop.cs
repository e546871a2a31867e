using RaftAkka.Hosting.Health;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Catalog;
using RaftAkka.Persistence.Projections;
using RaftAkka.Settings;

namespace RaftAkka.Persistence.Queries;

/// <summary>Drops an event class from the catalog's lists of the classes that a projection handles.</summary>
internal static class ClassDrop
{
    /// <exception cref="ArgumentException">No release lists the class, or all do.</exception>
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
        var disputed = lists.SelectMany(list => list.Classes).Distinct().Order(StringComparer.Ordinal)
            .Where(one => !lists.TrueForAll(list => list.Classes.Contains(one))).ToList();

        // A release without event types lists no names, so also accept a name that a waiting worker reports.
        if (!disputed.Contains(stored)
            && !status.Failures.Any(text => text.Contains($"\"{stored}\"", StringComparison.Ordinal)))
            throw new ArgumentException(
                $"The projection '{name}' cannot wait for the class \"{MessageText.Line(stored)}\", because "
                + "no release or every release lists it. Nothing was dropped. Only some releases list these "
                + "names: "
                + $"{string.Join(", ", disputed.Select(one => $"\"{one}\"").DefaultIfEmpty("none"))}.");

        var code = ReaderEntry.Skipping(ReaderEntry.KeyOf(Kind, name), stored).Code;
        await journal.TryChangeCatalogAsync(revision: null, [Conflict.AcceptanceOf(code)], token)
            .ConfigureAwait(false);
        await WakeAsync(journal, ProjectionClient.KeyOf(name), token).ConfigureAwait(false);
    }

    // Ends the claims of failing workers. That cuts their back-off short, and clears their failure from the
    // status.
    private static async Task WakeAsync(JournalClient journal, byte[] name, CancellationToken token)
    {
        if (await journal.QueryAsync(new ReadProgress(name), token).ConfigureAwait(false)
            is not { Record: { IsPaused: false } record })
            return;

        foreach (var (worker, _) in record.Owners.Index().Where(one => !one.Item.Failure.IsEmpty))
            await journal.ExecuteAsync(new ClaimSlices(name, worker, Token: 0, record.Tag), token)
                .ConfigureAwait(false);
    }
}
