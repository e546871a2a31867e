using System.Collections.Immutable;
using RaftAkka.KeyValue;
using RaftAkka.KeyValue.Data;

namespace Manual;

/// <summary>A copy of the configuration in the store, which follows every change.</summary>
public sealed class LiveConfiguration(IKeyValueClient store)
{
    private static readonly KeyRange Keys = KeyRange.Prefix("config/");

    public ImmutableDictionary<string, string> Current { get; private set; } = ImmutableDictionary<string, string>.Empty;

    public async Task FollowAsync(CancellationToken stop)
    {
        while (true)
        {
            var found = await store.RangeAsync(new RangeQuery(Keys), cancellationToken: stop);
            Current = found.Entries.ToImmutableDictionary(entry => entry.KeyText, entry => entry.ValueText);
            try
            {
                await foreach (var change in store.WatchAsync(Keys, from: found.Revision + 1, stop))
                    Current = change.IsDelete ? Current.Remove(change.KeyText) : Current.SetItem(change.KeyText, change.ValueText);
            }
            catch (KeyValueRefusedException refused) when (refused.Reason == KeyValueRefusal.Compacted)
            {
                // This process was paused for longer than the history reaches back. It begins anew.
            }
        }
    }
}
