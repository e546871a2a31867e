using System.Text;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Views;

namespace RaftAkka.Persistence.Calls;

/// <summary>Skips events of views, and lists the skips. Applications and the CLI share it.</summary>
internal static class SkipCalls
{
    /// <summary>The skips of all views, by name and offset.</summary>
    /// <param name="client">The journal.</param>
    /// <param name="revision">Its <see cref="ViewMarks.SkipRevision"/>.</param>
    /// <param name="token">Ends the wait.</param>
    public static async Task<List<ListedSkip>> ListSkipsAsync(
        this JournalClient client, long revision, CancellationToken token)
    {
        // Do not query before the first skip, because the servers' release may not support the query.
        var skips = new List<ListedSkip>();
        if (revision == 0) return skips;

        for (var query = new ListSkips(default); ;)
        {
            var pairs = (await client.QueryAsync(query, token).ConfigureAwait(false)).ReadPairs();
            if (pairs.Count == 0) return skips;

            skips.AddRange(pairs.Select(pair => SkipTable.Decode(pair.Key, pair.Value)));
            query = new ListSkips(pairs[^1].Key);
        }
    }

    /// <exception cref="KeyNotFoundException">The journal has no such view.</exception>
    /// <exception cref="ArgumentOutOfRangeException">The view cannot skip that offset.</exception>
    /// <exception cref="InvalidOperationException">The journal accepts no skip now.</exception>
    public static async Task SkipViewEventAsync(
        this JournalClient client, SkipViewEvent skip, CancellationToken token)
    {
        var reply = await client.ExecuteAsync(skip, token).ConfigureAwait(false);
        if (reply is not Done) throw Explain(reply, Encoding.UTF8.GetString(skip.Name.Span), skip.Offset);
    }

    private static Exception Explain(JournalReply refusal, string name, long offset)
    {
        const string Listed = "'raftakka-journal views list' names the event at which a view is stuck.";
        return refusal switch
        {
            UnknownView => new KeyNotFoundException(
                $"The journal has no view '{name}'. Nothing was skipped. {Listed}"),
            SkipRefused { Obstacle: SkipObstacle.NoEvent } =>
                Mistake($"The journal has no event at offset {offset}.", Listed),
            SkipRefused { Obstacle: SkipObstacle.HasPassed } =>
                Mistake($"Every instance of the view '{name}' has passed offset {offset}.", Listed),
            SkipRefused { Obstacle: SkipObstacle.IsErase } => Mistake(
                $"Offset {offset} is an erase, and a view that skipped it would keep the erased data.",
                "Deploy a release whose EraseAsync gets past it."),
            SkipRefused { Obstacle: SkipObstacle.IsErased } => Mistake(
                $"The event at offset {offset} belongs to an unfinished erase.",
                "Finish that with 'raftakka-journal purge', and the view continues."),
            SkipRefused => new InvalidOperationException(
                $"The views have their limit of {SkipTable.SkipsMax} skips. Nothing was skipped. Deploy a "
                + "release that handles some of these events; 'raftakka-journal views skipped' lists them."),
            _ => new InvalidOperationException(
                "An import into the journal is unfinished. Nothing was skipped."),
        };
    }

    private static ArgumentOutOfRangeException Mistake(string facts, string cure) =>
        new(null, $"{facts} Nothing was skipped. {cure}");
}
