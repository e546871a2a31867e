using Akka.Event;
using RaftAkka.Client;
using RaftAkka.Persistence.Calls;

namespace RaftAkka.Persistence.Catalog;

/// <summary>
/// Compares this instance's release with the journal's catalog, and records it there if it may run.
/// </summary>
/// <param name="journal">A client that does not wait for the gate.</param>
/// <param name="gate">Gets the verdict.</param>
/// <param name="classes">The part that every application has.</param>
/// <param name="others">The other parts.</param>
/// <param name="log">Hears of a step that has failed.</param>
internal sealed class ReleaseCheck(
    JournalClient journal, ReleaseGate gate, StoredClasses classes, IReadOnlyList<ICatalogPart> others,
    ILoggingAdapter log)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);

    /// <summary>Ends when the catalog has all of this release, and lists all stored classes.</summary>
    public async Task RunAsync(TimeProvider time, CancellationToken stop)
    {
        var scan = new ClassScan(journal, time);
        while (!await TryStepAsync(scan, stop).ConfigureAwait(false))
            await Task.Delay(Interval, time, stop).ConfigureAwait(false);
    }

    private async Task<bool> TryStepAsync(ClassScan scan, CancellationToken stop)
    {
        try
        {
            while (await RecordAsync(stop).ConfigureAwait(false) is { } catalog)
            {
                // The scan finds classes whose shapes this release has yet to record.
                if (ClassScan.IsFinished(catalog)) return true;
                if (!await scan.TryRunAsync(catalog, stop).ConfigureAwait(false)) break;
            }
        }
        catch (NotPermittedException)
        {
            // A role that is limited to some ids cannot read the catalog, and a reader cannot change it.
            gate.Admit();
            return true;
        }
        catch (Exception e) when (!stop.IsCancellationRequested)
        {
            log.Debug("The comparison with the catalog will be repeated: {0}", e.Message);
        }

        return false;
    }

    // Null while the journal has no catalog, or the release is refused.
    private async Task<CatalogContent?> RecordAsync(CancellationToken stop)
    {
        while (await ReadOrAdoptAsync(stop).ConfigureAwait(false) is { } catalog)
        {
            var parts = new List<Comparison>();
            foreach (var part in others.Prepend(classes))
                parts.Add(await part.CompareAsync(catalog, stop).ConfigureAwait(false));

            var conflicts = parts.SelectMany(part => part.Conflicts).DistinctBy(one => one.Subject)
                .Where(one => !one.IsAcceptedIn(catalog)).ToList();
            if (conflicts is not [] && !gate.Admitted.IsCompleted)
            {
                gate.Refuse(
                    "This release does not run, because it would hide stored data or change its meaning. "
                    + $"Nothing was changed. {string.Join(' ', conflicts)}");
                return null;
            }

            if (await TryPutAsync(catalog, parts, stop).ConfigureAwait(false)) return catalog;
        }

        gate.Admit();
        return null;
    }

    // Another release may have been admitted since the comparison, so the put names the revision.
    private async Task<bool> TryPutAsync(
        CatalogContent catalog, List<Comparison> parts, CancellationToken stop)
    {
        var entries = parts.SelectMany(part => part.Entries);
        try
        {
            if (!await journal.TryChangeCatalogAsync(catalog.Revision, entries, stop).ConfigureAwait(false))
                return false;
        }
        catch (CommandNotAppliedException e) when (e.Kind == FailureKind.DiskReserved)
        {
            gate.Admit();   // Erases and deletes must run on a full disk. A later step records the release.
            throw;
        }

        classes.OnRecorded(catalog);
        gate.Admit();
        return true;
    }

    private async Task<CatalogContent?> ReadOrAdoptAsync(CancellationToken stop)
    {
        try
        {
            if (await journal.ReadCatalogAsync(stop).ConfigureAwait(false) is { } catalog) return catalog;

            await journal.ExecuteAsync(new AdoptCatalog(), stop).ConfigureAwait(false);
            return await journal.ReadCatalogAsync(stop).ConfigureAwait(false);
        }
        catch (RaftClientException e)
            when (e is QueryFailedException { IsFinal: true }
                or CommandNotAppliedException { Kind: FailureKind.Permanent })
        {
            return null;   // The leader has an earlier release, or something holds the feature level back.
        }
    }
}
