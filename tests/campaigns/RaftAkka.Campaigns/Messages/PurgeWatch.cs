using System.Collections.Concurrent;
using RaftAkka.Campaigns.Deploys;

namespace RaftAkka.Campaigns.Messages;

/// <summary>
/// Waits for the automatic purge, while each copy gets commands and queries of its view. Nothing
/// repeats them.
/// </summary>
internal sealed class PurgeWatch(MessageCluster cluster)
{
    private const int Savers = 100;
    private const string Purged = "has purged the erased data";

    private static readonly TimeSpan CallInterval = TimeSpan.FromMilliseconds(25);
    private static readonly TimeSpan SearchInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(3);

    private readonly OwnerNames _kept = new();
    private readonly ConcurrentQueue<string> _violations = [];

    /// <param name="earlier">Names that are erased already.</param>
    /// <returns>The violations.</returns>
    public async Task<string[]> RunAsync(OwnerNames earlier)
    {
        var purging = PurgeAsync(earlier);
        var calls = new List<Task<TimeSpan>>();
        using var timer = new PeriodicTimer(CallInterval);
        while (await timer.WaitForNextTickAsync() && !purging.IsCompleted) calls.Add(CallAsync(calls.Count));

        await purging;
        var slowest = (await Task.WhenAll(calls)).Max();
        MessageCluster.Say($"{calls.Count:N0} commands and queries; at most {slowest.TotalSeconds:0.0} s");
        return [.. _violations.Take(10)];
    }

    private async Task PurgeAsync(OwnerNames earlier)
    {
        // After that purge, no other is due before the next erases are old enough.
        await AwaitPurgeAsync(earlier, "the transfers' erased names");
        var names = new OwnerNames();
        var paths = Enumerable.Range(0, Savers).Select(number => $"savers/last-{number}").ToList();
        await Task.WhenAll(paths.Select(path => cluster.PostAsync(path, new { Owner = names.Add() })));
        await Task.WhenAll(MessageCluster.All.Select(copy => cluster.GetAsync<int>(paths[0], copy)));
        await Task.WhenAll(paths.Select(path => cluster.PostAsync($"{path}/erase")));

        await RequireEverywhereAsync(names, "the erased names before their purge");
        await AwaitPurgeAsync(names, "the last erased names");
        await RequireEverywhereAsync(_kept, "the other names after the purge");
    }

    // It shows that the search can read the files of each server and each view.
    private async Task RequireEverywhereAsync(OwnerNames names, string what)
    {
        var files = await FindAsync(names);
        MessageCluster.Say($"{files.Count} files have {what}");
        foreach (var copy in MessageCluster.All)
        {
            var own = files.FindAll(file => file.Copy == copy);
            if (!own.Exists(IsOfView) || own.TrueForAll(IsOfView))
                _violations.Enqueue($"the server or the view of copy {copy} lacks {what}");
        }

        static bool IsOfView((int, string Path) file) =>
            file.Path.StartsWith("views", StringComparison.Ordinal);
    }

    // The names must be gone when the leader says so, and not only some time later.
    private async Task AwaitPurgeAsync(OwnerNames names, string what)
    {
        var began = DeployClock.Now;
        (int Purges, string Files)? lastFind = null;
        while (DeployClock.Now - began < Patience)
        {
            var purges = cluster.CountLogged(Purged);
            if (await FindAsync(names) is [_, ..] files)
            {
                lastFind = (purges, string.Join(", ", files));
            }
            else if (lastFind is null || purges > lastFind.Value.Purges)
            {
                MessageCluster.Say($"no file has {what} after {(DeployClock.Now - began).TotalSeconds:0} s");
                return;
            }

            await Task.Delay(SearchInterval);
        }

        _violations.Enqueue($"no purge has ended since {what} were in {lastFind?.Files}");
    }

    private Task<List<(int Copy, string Path)>> FindAsync(OwnerNames names) => Task.Run(() =>
        MessageCluster.All.SelectMany(copy => names.FindIn(cluster.DataOf(copy)).Select(path => (copy, path)))
            .ToList());

    private async Task<TimeSpan> CallAsync(int number)
    {
        var (began, path) = (DeployClock.Now, $"savers/kept-{number}");
        try
        {
            await cluster.PostAsync(path, new { Owner = _kept.Add() });
            if (await cluster.GetAsync<int>(path) != 1) _violations.Enqueue($"a view lacks {path}");
        }
        catch (Exception e) when (e is HttpRequestException or OperationCanceledException)
        {
            _violations.Enqueue($"a call has failed during the purge: {e.Message}");
        }

        return DeployClock.Now - began;
    }
}
