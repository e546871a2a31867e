using Akka.Event;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Handling;
using RaftAkka.Persistence.Views;
using RaftAkka.Telemetry;
using RaftAkka.Views.Files;

namespace RaftAkka.Views.Following;

/// <summary>
/// Keeps one file consistent with the skips stored in the journal. An instance's copy of a view never skips
/// an event on its own. It reports its outcome to the journal, and then follows the decision for its code
/// version, as all copies do.
/// </summary>
/// <remarks>
/// If an operator skips the event at which this copy is stuck, the decision is to skip. A code version that
/// reaches the event later tries it, and the first of its copies to report an outcome decides.
/// </remarks>
internal sealed class ViewSkips(ViewPlan plan, ViewFile file, ViewProgress progress)
{
    /// <summary>
    /// A code version that retries a skipped event skips it too after this many consecutive failures.
    /// </summary>
    public const int AttemptsMax = 5;

    // The skips whose latest decision this copy has made, or has found to belong to its code version.
    private readonly HashSet<long> _confirmed = [];
    private Dictionary<long, ViewSkip> _all = [];
    private HashSet<long> _skipped = [];

    // For the hash of an id, the offset from which all its events are skipped.
    private Dictionary<string, long> _skippedFrom = [];
    private Suspect _suspect;

    /// <summary>The journal's revision of the skips that this copy follows.</summary>
    public long Revision { get; private set; }

    /// <summary>
    /// Whether this code version has failed <c>AttemptsMax</c> times on an event that it may skip.
    /// </summary>
    public bool IsTrialOver => _suspect.Failures >= AttemptsMax
        && _all.TryGetValue(_suspect.Offset, out var skip) && skip.IsUsedBy(Code) is null;

    private string Code => plan.Layout.Fingerprint;

    /// <summary>Reads the skips. Read the page again afterwards, because they may be newer than it.</summary>
    /// <param name="revision">The skip revision of the last page.</param>
    /// <param name="reached">The file has passed the events up to this offset.</param>
    /// <param name="stop">Ends the wait.</param>
    /// <returns>Why the file's rows contradict the skips; null if the file can continue.</returns>
    public async Task<string?> LoadAsync(long revision, long reached, CancellationToken stop)
    {
        var listed = await plan.Journal().ListSkipsAsync(revision, stop).ConfigureAwait(false);
        var all = listed.Where(one => one.View == plan.Name).ToDictionary(one => one.Offset, one => one.Skip);

        // SQLite must not run on the thread of the journal's client.
        await plan.LeaveThread();
        var applied = file.Skips.Read();
        foreach (var (offset, skip) in all)
        {
            var extent = ExtentOf(skip);
            if (extent == applied.GetValueOrDefault(offset)) continue;
            if (offset <= reached) return $"it has passed offset {offset}, whose skip has changed since";

            file.Skips.Put(offset, extent);
            if (extent != SkipExtent.Nothing)
                plan.Log.Warning(
                    LogId.EventHandlerFailed, "The view {0} skips the event at offset {1}.",
                    plan.Name, Describe(offset, skip));
        }

        var used = all.Where(one => ExtentOf(one.Value) != SkipExtent.Nothing).ToList();
        _skipped = [.. used.Select(one => one.Key)];
        _skippedFrom = used.Where(one => one.Value.CoversLater)
            .GroupBy(one => Convert.ToHexString(one.Value.IdHash), one => one.Key)
            .ToDictionary(same => same.Key, same => same.Min());
        _all = all;
        Revision = revision;
        progress.OnSkips([.. used.Select(one => Describe(one.Key, one.Value))]);
        return null;
    }

    /// <summary>Reports one outcome of a skipped event to the journal.</summary>
    /// <returns>False if there was nothing to report. Otherwise the skips have changed.</returns>
    public async Task<bool> TryDecideAsync(long reached, CancellationToken stop)
    {
        foreach (var (offset, skip) in _all)
        {
            if (OutcomeOf(offset, skip, reached) is not { } outcome) continue;

            await plan.Journal().ExecuteAsync(new DecideSkip(plan.Key, offset, Code, outcome), stop)
                .ConfigureAwait(false);
            _confirmed.Add(offset);
            return true;
        }

        return false;
    }

    /// <summary>Whether the handler must not get an item.</summary>
    public bool Covers(PendingEvent item) =>
        _skipped.Count > 0 && !EraseNotices.IsNotice(item.Record.Span)
        && (_skipped.Contains(item.Offset)
            || (_skippedFrom.Count > 0
                && _skippedFrom.TryGetValue(Convert.ToHexString(ViewKeys.HashOf(item.ReadId())), out var from)
                && from < item.Offset));

    public void OnFailure(long offset, FailureCause cause)
    {
        if (cause != FailureCause.Instance) Blame(offset);
        _suspect = _suspect with { Failures = cause == FailureCause.Event ? _suspect.Failures + 1 : 0 };
    }

    public void OnRunningLong(long offset, bool countsAsFailure)
    {
        if (countsAsFailure) OnFailure(offset, FailureCause.Event);
        else Blame(offset);
    }

    private static string Describe(long offset, ViewSkip skip) =>
        skip.CoversLater ? $"{offset} (and the later events of its id)" : $"{offset}";

    private void Blame(long offset)
    {
        if (offset != _suspect.Offset)
            _suspect = new Suspect(offset, _all.GetValueOrDefault(offset)?.Orders ?? 0, Failures: 0);
    }

    private SkipExtent ExtentOf(ViewSkip skip) =>
        skip.IsUsedBy(Code) is not true ? SkipExtent.Nothing
        : skip.CoversLater ? SkipExtent.RestOfId
        : SkipExtent.OneEvent;

    private SkipOutcome? OutcomeOf(long offset, ViewSkip skip, long reached)
    {
        if (offset > reached)
            return offset != _suspect.Offset || _skipped.Contains(offset) ? null
                : skip.Orders > _suspect.Orders ? SkipOutcome.Ordered
                : IsTrialOver ? SkipOutcome.Failed
                : null;

        // After a rollback, the older code version records its decision again, so that the tool and the page
        // show that decision.
        if (skip.Decisions is [.., var last] && last.Code == Code) _confirmed.Add(offset);
        return skip.IsUsedBy(Code) switch
        {
            not null when _confirmed.Contains(offset) => null,
            true => SkipOutcome.Failed,
            _ => SkipOutcome.Handled,
        };
    }

    /// <summary>The last event that has kept this copy from continuing.</summary>
    /// <param name="Offset">Its offset.</param>
    /// <param name="Orders">The <see cref="ViewSkip.Orders"/> of its skip before this copy got stuck.</param>
    /// <param name="Failures">The number of consecutive failures that it has caused.</param>
    private readonly record struct Suspect(long Offset, long Orders, int Failures);
}
