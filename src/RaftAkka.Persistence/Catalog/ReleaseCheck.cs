using Akka.Event;
using RaftAkka.Client;
using RaftAkka.Persistence.Calls;
using RaftAkka.Telemetry;

namespace RaftAkka.Persistence.Catalog;

/// <summary>
/// Compares this instance's release with the journal's catalog, and records it there if it may run.
/// </summary>
/// <param name="journal">A client that does not wait for the gate.</param>
/// <param name="gate">Gets the verdict.</param>
/// <param name="createParts">Creates the parts to compare.</param>
/// <param name="describe">Builds the message of a refusal.</param>
/// <param name="log">Logs refusals and failed steps.</param>
internal sealed class ReleaseCheck(
    JournalClient journal, ReleaseGate gate, Func<IReadOnlyList<ICatalogPart>> createParts,
    Func<IEnumerable<Conflict>, string> describe, ILoggingAdapter log)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);

    // Retry faster before the first verdict, because all of the application's calls wait for it.
    private static readonly TimeSpan FirstInterval = TimeSpan.FromMilliseconds(100);

    // Cached, so that the code in the refusal message stays valid if another instance records this build.
    private string? _newBuild;

    /// <summary>
    /// False for a client-only process. It runs no handlers, so it must not be recorded as a release.
    /// </summary>
    public bool Records { get; init; } = true;

    /// <inheritdoc cref="KnownBuilds.NameIfNew"/>
    public required Func<CatalogContent, string?> FindNewBuild { get; init; }

    private IReadOnlyList<ICatalogPart> Parts => field ??= createParts();

    /// <summary>
    /// The part that compares stored classes; null for a reader that started after the first check.
    /// </summary>
    private StoredClasses? Classes => Parts.OfType<StoredClasses>().SingleOrDefault();

    /// <summary>
    /// Completes when the catalog has recorded this whole release, and lists all stored classes.
    /// </summary>
    public async Task RunAsync(TimeProvider time, CancellationToken stop)
    {
        var scan = new ClassScan(journal, time);
        while (!await TryStepAsync(scan, stop).ConfigureAwait(false))
            await Task.Delay(gate.Judged.IsCompleted ? Interval : FirstInterval, time, stop)
                .ConfigureAwait(false);
    }

    /// <summary>Makes one attempt at the check.</summary>
    /// <returns>False if another attempt is needed.</returns>
    public async Task<bool> TryStepAsync(ClassScan scan, CancellationToken stop)
    {
        try
        {
            while (await RecordAsync(stop).ConfigureAwait(false) is { } catalog)
            {
                // Loop after the scan, because it may find classes whose shapes this release has yet to
                // record.
                if (Classes is null || ClassScan.IsFinished(catalog)) return true;
                if (!await scan.TryRunAsync(catalog, stop).ConfigureAwait(false)) break;
            }
        }
        catch (NotPermittedException) when (gate.Refusal is null)
        {
            // Admit without a check: a role that is limited to some ids cannot read the catalog, and a
            // read-only role cannot change it.
            gate.Admit();
            return true;
        }
        catch (Exception e) when (!stop.IsCancellationRequested)
        {
            OnFailed(e);
        }

        return !Records && gate.Admitted.IsCompleted;
    }

    private static bool IsTransient(Exception failure) =>
        failure is RaftClientException { Kind: not FailureKind.Permanent }
            and not QueryFailedException { IsFinal: true };

    // After a permanent failure, admit the release anyway, so that a restart or a rollback is never blocked.
    // If the journal rejects every request, the application's own calls report that.
    private void OnFailed(Exception failure)
    {
        if (IsTransient(failure) || gate.Judged.IsCompleted)
            log.Debug("The comparison with the catalog will be repeated: {0}", failure.Message);
        else AdmitUncompared(failure);
    }

    // Returns null if the comparison of a new build has failed. That build is refused until a comparison
    // succeeds or an operator accepts it. A client-only process never counts as a new build, because its
    // build is never recorded.
    private async Task<Comparison?> TryCompareAsync(CatalogContent catalog, CancellationToken stop)
    {
        try
        {
            return await ReleaseComparison.CompareAsync(Parts, catalog, stop).ConfigureAwait(false);
        }
        catch (Exception e) when (!IsTransient(e) && e is not NotPermittedException
            && Records && !stop.IsCancellationRequested && !gate.Admitted.IsCompleted)
        {
            if ((_newBuild ??= FindNewBuild(catalog)) is not { } build) throw;

            var waiver = new Conflict($"the build {build} runs without a comparison", "");
            if (waiver.IsAcceptedIn(catalog)) AdmitUncompared(e);
            else
                Refuse(
                    "This release does not run, because its comparison with the journal's catalog has "
                    + $"failed: {e.Message.TrimEnd('.')}. Nothing was changed, and the comparison is "
                    + "repeated. To run this build without it, although it may hide stored data, run "
                    + $"'raftakka-journal catalog accept {waiver.Code}' with your --cluster and --seed.");
            return null;
        }
    }

    private void AdmitUncompared(Exception failure)
    {
        log.Warning(
            LogId.ReleaseNotCompared,
            "This release runs without a comparison with the journal's catalog, because that has failed: {0}",
            failure.Message);
        gate.Admit();
    }

    // Returns null while the journal has no catalog or accepts no entries, and while the release is refused.
    private async Task<CatalogContent?> RecordAsync(CancellationToken stop)
    {
        long? compared = null;

        // Stop if a put has failed although the revision is unchanged, which means that an import is
        // unfinished.
        while (await ReadOrAdoptAsync(stop).ConfigureAwait(false) is { } catalog
            && catalog.Revision != compared)
        {
            compared = catalog.Revision;
            if (await TryCompareAsync(catalog, stop).ConfigureAwait(false) is not var (conflicts, entries))
                return null;

            if (conflicts is not [] && !gate.Admitted.IsCompleted)
            {
                Refuse(describe(conflicts));
                return null;
            }

            if (!Records) break;
            if (!await TryPutAsync(catalog, entries, stop).ConfigureAwait(false)) continue;

            if (conflicts is not [])
                log.Error(
                    LogId.ReleaseNotCompared,
                    "This release has begun to run before its comparison with the catalog, and keeps "
                    + "running. But it hides stored data or changes its meaning, so roll it back. {0}",
                    string.Join(' ', conflicts.Select(conflict => conflict.Text)));
            return catalog;
        }

        Admit();
        return null;
    }

    // Another release may have been admitted since the comparison, so the put is conditional on the revision.
    private async Task<bool> TryPutAsync(
        CatalogContent catalog, IEnumerable<CatalogEntry> entries, CancellationToken stop)
    {
        try
        {
            if (!await journal.TryChangeCatalogAsync(catalog.Revision, entries, stop).ConfigureAwait(false))
                return false;
        }
        catch (RaftClientException e) when (e is CommandNotAppliedException or NotPermittedException)
        {
            Admit();   // Erases and deletes must run on a full disk. A later step records the release.
            throw;
        }

        Classes?.OnRecorded(catalog);
        Admit();
        return true;
    }

    private async Task<CatalogContent?> ReadOrAdoptAsync(CancellationToken stop)
    {
        try
        {
            if (await journal.ReadCatalogAsync(stop).ConfigureAwait(false) is { } catalog) return catalog;
            if (!Records) return null;

            await journal.ExecuteAsync(new AdoptCatalog(), stop).ConfigureAwait(false);
            return await journal.ReadCatalogAsync(stop).ConfigureAwait(false);
        }
        catch (RaftClientException e)
            when (e is QueryFailedException { IsFinal: true } or CommandNotAppliedException)
        {
            // The leader runs an earlier release, its disk is full, or the feature level is being held back.
            return null;
        }
    }

    private void Refuse(string reason)
    {
        if (reason != gate.Refusal) log.Error(LogId.ReleaseRefused, "{0}", reason);
        gate.Refuse(reason);
    }

    private void Admit()
    {
        if (gate.Refusal is not null) log.Info("The journal's catalog no longer refuses this release.");
        gate.Admit();
    }
}
