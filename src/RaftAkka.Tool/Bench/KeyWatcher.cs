using RaftAkka.KeyValue.Data;
using RaftAkka.Tool.Cli;

namespace RaftAkka.Tool.Bench;

/// <summary>Follows the watch of one key, checks that its versions arrive one after another, and tells writers how far it is.</summary>
internal sealed class KeyWatcher
{
    private readonly Lock _lock = new();
    private TaskCompletionSource _next = new();
    private long _revision = -1;

    public KeyWatcher(IAsyncEnumerable<RevisionChanges> watch) => _ = FollowAsync(watch);

    /// <summary>Ends when the watcher has all changes up to a revision. Throws if the watch fails before that.</summary>
    public async Task ReachedAsync(long revision)
    {
        while (NextBefore(revision) is { } next) await next;
    }

    private Task? NextBefore(long revision)
    {
        lock (_lock) return _revision < revision ? _next.Task : null;
    }

    private async Task FollowAsync(IAsyncEnumerable<RevisionChanges> watch)
    {
        try
        {
            long? version = null;
            await foreach (var revision in watch)
            {
                foreach (var change in revision.Changes)
                {
                    if (version is { } last && !change.IsDelete && change.Entry.Version != last + 1)
                        throw ToolException.Failed(
                            $"The watcher of {change.KeyText} got version {change.Entry.Version} after version {last}. "
                            + "The run ends. Keep the cluster's data and logs.");
                    version = change.Entry.Version;
                }

                var reached = _next;
                lock (_lock) (_revision, _next) = (revision.Revision, new TaskCompletionSource());
                reached.SetResult();
            }
        }
        catch (Exception failure)
        {
            _next.SetException(failure);
        }
    }
}
