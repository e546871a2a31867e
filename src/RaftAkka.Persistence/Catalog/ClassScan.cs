using RaftAkka.Persistence.Calls;

namespace RaftAkka.Persistence.Catalog;

/// <summary>
/// Lists the classes of the events and messages that are older than the catalog. One instance scans, and
/// records its progress. Another instance takes over from there if that progress stalls.
/// </summary>
internal sealed class ClassScan(JournalClient journal, TimeProvider time)
{
    public const string Name = "scan";

    private static readonly TimeSpan SaveInterval = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan Patience = 4 * SaveInterval;

    // The revision of the other instance's progress, and when this instance first saw it.
    private (long Revision, long Since) _watched;

    public static bool IsFinished(CatalogContent catalog) =>
        catalog.Find(Name)?.As<Progress>() is { IsFinished: true } progress
        && progress.Through >= catalog.UnlistedThrough;

    /// <returns>False if another instance scans, or the catalog has changed.</returns>
    public async Task<bool> TryRunAsync(CatalogContent catalog, CancellationToken token)
    {
        var entry = catalog.Find(Name);
        var progress = entry?.As<Progress>() ?? new Progress(Through: 0, IsFinished: true);
        if (!progress.IsFinished && !StandsStill(entry!.Revision)) return false;

        var claim = CatalogValues.EntryOf(Name, progress with { IsFinished = false });
        if (progress.Through < catalog.UnlistedThrough
            && !await journal.TryChangeCatalogAsync(catalog.Revision, [claim], token).ConfigureAwait(false))
            return false;

        // Classes that an earlier scan has found keep their recorded first offsets.
        var listed = catalog.StoredClasses().Where(one => catalog.FindEvents(one) is { IsUnlisted: true })
            .ToHashSet();
        var (found, saved) = (new List<CatalogEntry>(), time.GetTimestamp());
        await foreach (var next in journal
            .ReadEventValuesAsync(progress.Through, catalog.UnlistedThrough, token).ConfigureAwait(false))
        {
            if (next.Offset > catalog.UnlistedThrough) break;
            if (ClassEntries.IsListable(next.Type) && listed.Add(next.Type))
                found.Add(ClassEntries.OfEvent(next.Type, new(After: next.Offset - 1, IsUnlisted: true)));
            if (time.GetElapsedTime(saved) < SaveInterval) continue;

            await SaveAsync(found, new Progress(next.Offset, IsFinished: false), token).ConfigureAwait(false);
            saved = time.GetTimestamp();
        }

        var messages = await journal.ReadMessageValuesAsync(token).Select(one => one.Type)
            .Where(ClassEntries.IsListable).ToHashSetAsync(cancellationToken: token).ConfigureAwait(false);
        found.AddRange(messages.Select(ClassEntries.OfMessage));
        await SaveAsync(found, new Progress(catalog.UnlistedThrough, IsFinished: true), token)
            .ConfigureAwait(false);
        return true;
    }

    private bool StandsStill(long revision)
    {
        if (_watched.Revision != revision) _watched = (revision, time.GetTimestamp());
        return time.GetElapsedTime(_watched.Since) >= Patience;
    }

    private async Task SaveAsync(List<CatalogEntry> found, Progress progress, CancellationToken token)
    {
        await journal.TryChangeCatalogAsync(null, [.. found, CatalogValues.EntryOf(Name, progress)], token)
            .ConfigureAwait(false);
        found.Clear();
    }

    private sealed record Progress(long Through, bool IsFinished);
}
