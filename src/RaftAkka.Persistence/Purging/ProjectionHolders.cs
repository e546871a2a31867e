using System.Diagnostics;
using System.Text;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Projections;

namespace RaftAkka.Persistence.Purging;

/// <summary>
/// Lists the projections for which the journal keeps deleted events or erased ids. No purge can remove those
/// bytes before the projection has passed them.
/// </summary>
internal static class ProjectionHolders
{
    private const int PauseMillisecondsMax = 500;

    /// <param name="journal">The journal.</param>
    /// <param name="through">The last offset that the purge covers.</param>
    /// <param name="patience">How long to wait while no projection makes progress.</param>
    /// <param name="token">Ends the wait.</param>
    /// <returns>A line for each projection that lags behind, with the commands that resolve it.</returns>
    public static async Task<List<string>> ExplainAsync(
        JournalClient journal, long through, TimeSpan patience, CancellationToken token)
    {
        var (last, silence) = (Int128.NegativeOne, Stopwatch.StartNew());
        for (var pause = 5; ; pause = Math.Min(2 * pause, PauseMillisecondsMax))
        {
            var page = await journal.QueryIfKnownAsync(new ListHolders(through), token).ConfigureAwait(false);
            var holders = (page?.ReadPairs() ?? []).ConvertAll(pair =>
                (Name: Encoding.UTF8.GetString(pair.Key), Record: ProjectionRecord.Decode(pair.Value)));
            var offsets = holders.Aggregate(
                Int128.Zero, (sum, holder) => sum + holder.Record.LowestOffset(Slices.All));
            if (offsets != last) silence.Restart();
            if (holders.TrueForAll(holder => holder.Record.IsPaused) || silence.Elapsed >= patience)
                return holders.ConvertAll(holder => Explain(holder.Name, holder.Record));

            last = offsets;
            await Task.Delay(pause, token).ConfigureAwait(false);
        }
    }

    // Leaves out the failure's text, because it may contain the erased id, and this line goes to the leader's
    // log.
    private static string Explain(string name, ProjectionRecord record) =>
        $"The projection '{name}' has yet to handle deleted events or an erase. "
        + (record.IsPaused ? $"It is paused: run 'raftakka-journal projections resume {name}'."
            : Array.Exists(record.Owners, owner => !owner.Failure.IsEmpty)
                ? "It is stuck: 'raftakka-journal projections list' shows the cause and the offset. Mend "
                    + $"the cause, or run 'raftakka-journal projections skip {name} OFFSET'."
                : "It makes no progress: start an instance that runs it.")
        + $" If it is gone for good, run 'raftakka-journal projections remove {name}'.";
}
