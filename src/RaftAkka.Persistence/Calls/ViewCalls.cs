using System.Diagnostics;
using System.Text;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Views;
using RaftAkka.Settings;

namespace RaftAkka.Persistence.Calls;

/// <summary>
/// The last status report of one instance's copy of a view, with the view's name and the copy's id.
/// </summary>
internal sealed record ListedCopy(string View, string Id, CopyReport Report);

/// <summary>What the journal knows of its views.</summary>
internal sealed record ViewListing(List<NamedHold> Holds, List<ListedCopy> Copies, ViewMarks Marks);

/// <summary>Lists, removes and purges views.</summary>
internal static class ViewCalls
{
    private const int PauseMillisecondsMax = 500;

    private const string HoldIsRemoved =
        "This report is on behalf of a stopped instance whose events 'views remove' has freed.";

    public static async Task<ViewListing> ListViewsAsync(this JournalClient client, CancellationToken token)
    {
        var listing = new ViewListing([], [], new ViewMarks(0, 0, 0));
        for (var query = new ListViews(default); ;)
        {
            var page = await client.QueryAsync(query, token).ConfigureAwait(false);
            var pairs = page.ReadPairs();
            if (pairs.Count == 0) return listing;

            foreach (var (key, value) in pairs)
                if (key.StartsWith(ViewKeys.Holds)) listing.Holds.Add(NamedHold.Decode(key, value));
                else if (key.StartsWith(ViewKeys.Copies)) listing.Copies.Add(CopyOf(key, value));
                else listing = listing with { Marks = ViewMarks.Decode(value) };
            query = new ListViews(pairs[^1].Key);
        }
    }

    /// <summary>
    /// Marks as failed the reports of copies whose hold has been removed, so that no purge treats them as
    /// clean. Without the hold, erasing their ids leaves no erasure notice, and a new hold cannot be told
    /// from the old one. Call it both after a removal and before a registration, because either can be
    /// interrupted, or be done by release 0.4.0.
    /// </summary>
    public static async Task MarkCopiesWithoutHoldAsync(this JournalClient client, CancellationToken token)
    {
        var listing = await client.ListViewsAsync(token).ConfigureAwait(false);
        foreach (var copy in listing.Copies.Where(one => MayBeExcused(one) && !HasHold(one, listing)))
        {
            var mark = new ReportCopy(
                Encoding.UTF8.GetBytes(copy.View), Encoding.UTF8.GetBytes(copy.Id),
                copy.Report with { Failure = HoldIsRemoved }, HasNewFolder: false);
            await client.ExecuteAsync(mark, token).ConfigureAwait(false);
        }
    }

    /// <summary>Deletes the kept events that no view reads any more.</summary>
    public static async Task ReleaseEventsAsync(this JournalClient client, CancellationToken token)
    {
        var step = new ReleaseEvents(After: 0);
        while (await client.ExecuteAsync(step, token).ConfigureAwait(false) is ReleaseContinues more)
            step = new ReleaseEvents(more.After);
    }

    /// <summary>
    /// Asks every copy of a view to purge erased data from its folder, then drops the erasure notices.
    /// </summary>
    /// <param name="client">The journal.</param>
    /// <param name="timeout">How long to wait while no copy makes progress.</param>
    /// <param name="token">Ends the wait.</param>
    /// <param name="removed">
    /// The copies on removed servers, which must confirm the purge only if they are still running.
    /// </param>
    /// <param name="requested">
    /// An earlier purge request that covers this offset is reused; null to always make a new one.
    /// </param>
    /// <returns>A line for each copy that has not confirmed the purge.</returns>
    public static async Task<List<string>> PurgeViewsAsync(
        this JournalClient client, TimeSpan timeout, CancellationToken token,
        IReadOnlyList<RemovedCopy>? removed = null, long? requested = null)
    {
        var (holds, _, marks) = await client.ListViewsAsync(token).ConfigureAwait(false);
        if (holds.Count == 0) return [];

        if (!(marks.PurgeThrough >= requested)
            && await client.ExecuteAsync(new BeginViewPurge(), token).ConfigureAwait(false) is JournalRefusal)
            return ["The views: an import into the journal is unfinished."];

        var begun = await client.ListViewsAsync(token).ConfigureAwait(false);
        var through = begun.Marks.PurgeThrough;
        var watch = new RemovedCopyWatch(removed ?? [], TimeProvider.System);
        var missing = await AwaitCopiesAsync(client, through, watch, timeout, token).ConfigureAwait(false);
        if (missing.Count > 0)
        {
            var gaps = await client.GapsAsync(token).ConfigureAwait(false);
            missing.RemoveAll(copy => HasNothingErased(copy, begun, gaps));
        }

        // Drop the notices only if all copies have confirmed: a copy that misses one must rebuild its view.
        if (missing.Count == 0)
            await client.ExecuteAsync(new DropNotices(through), token).ConfigureAwait(false);
        return missing.ConvertAll(Explain);
    }

    // A stopped copy (e.g. while the CLI opens an embedded journal) need not confirm if it confirmed an
    // earlier purge after the last erasure. That requires its hold, without which an erasure leaves no
    // notice. That purge must also follow every restore or forced recovery, because erasing a lost id leaves
    // no notice either.
    private static bool HasNothingErased(ListedCopy copy, ViewListing listing, Gaps gaps) =>
        MayBeExcused(copy) && HasHold(copy, listing)
        && copy.Report.PurgedThrough >= listing.Marks.LastErase
        && gaps.All.All(gap => copy.Report.PurgedThrough >= gap.Resumed);

    private static bool MayBeExcused(ListedCopy copy) => copy.Report is { Failure: "", PurgedThrough: > 0 };

    private static bool HasHold(ListedCopy copy, ViewListing listing) =>
        listing.Holds.Exists(hold => Encoding.UTF8.GetString(hold.Name) == copy.View
            && copy.Report.Selection.Span.SequenceEqual(hold.Selection.Encode()));

    private static async Task<List<ListedCopy>> AwaitCopiesAsync(
        JournalClient client, long through, RemovedCopyWatch watch, TimeSpan timeout, CancellationToken token)
    {
        var (lastProgress, silence) = ((Copies: 0, Offsets: Int128.Zero), Stopwatch.StartNew());
        for (var pause = 5; ; pause = Math.Min(2 * pause, PauseMillisecondsMax))
        {
            var listing = await client.ListViewsAsync(token).ConfigureAwait(false);
            var missing = listing.Copies.FindAll(
                copy => copy.Report.PurgedThrough < through && !watch.HasStopped(copy, listing.Copies));

            // Progress beyond `through` does not count, because there a copy is only following new events.
            var offsets = missing.Select(copy => (Int128)Math.Min(copy.Report.Offset, through));
            var progress = (missing.Count, offsets.Aggregate(Int128.Zero, (sum, offset) => sum + offset));
            if (progress != lastProgress) silence.Restart();
            if (missing.Count == 0) return missing;
            if (silence.Elapsed >= timeout && !missing.Exists(watch.MayHaveStopped)) return missing;

            lastProgress = progress;
            await Task.Delay(pause, token).ConfigureAwait(false);
        }
    }

    private static string Explain(ListedCopy copy) => MessageText.Line(
        $"The view '{copy.View}' at {copy.Report.Place} has not confirmed the purge. "
        + (copy.Report.Time == 0 ? "It has not reported since the import."
            : $"Its last report is from {new DateTime(copy.Report.Time):u}. {copy.Report.Failure}".TrimEnd())
        + " If that instance is gone for good, delete its folder, and run "
        + $"'raftakka-journal views forget {copy.View} {copy.Id}'.");

    private static ListedCopy CopyOf(byte[] key, byte[] value)
    {
        var (view, id) = ViewKeys.Split(key);
        return new(Encoding.UTF8.GetString(view), Encoding.UTF8.GetString(id), CopyReport.Decode(value));
    }
}
