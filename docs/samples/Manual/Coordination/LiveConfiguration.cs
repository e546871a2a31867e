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
        await foreach (var update in store.ListAndWatchAsync(Keys, stop))
        {
            var next = update.IsWholeState ? Current.Clear() : Current;
            foreach (var change in update.Changes)
                next = change.IsDelete
                    ? next.Remove(change.KeyText)
                    : next.SetItem(change.KeyText, change.ValueText);
            Current = next;
        }
    }
}
