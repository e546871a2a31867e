using RaftAkka.KeyValue.Data;

namespace RaftAkka.KeyValue.Recipes;

/// <summary>An item that a consumer has taken from a <see cref="DistributedQueue"/>. Always dispose it.</summary>
public sealed class QueueItem : IAsyncDisposable
{
    private readonly RecipeStore _store;
    private readonly KeyValueEntry _entry;

    internal QueueItem(RecipeStore store, KeyValueEntry entry, Hold hold) => (_store, _entry, Hold) = (store, entry, hold);

    /// <summary>Identifies the item. It is the same in each delivery, so a consumer can recognize a repetition.</summary>
    public long Id => _entry.CreateRevision;

    /// <summary>The item's bytes.</summary>
    public ReadOnlyMemory<byte> Value => _entry.Value;

    /// <summary>The item as UTF-8 text.</summary>
    public string ValueText => _entry.ValueText;

    /// <summary>This consumer's hold on the item. Each delivery has a greater token.</summary>
    public Hold Hold { get; }

    /// <summary>Removes the item from the queue.</summary>
    /// <param name="operations">Operations for the same transaction. They run once, however often the item is delivered.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <exception cref="HoldLostException">The item is already completed, or back in the queue.</exception>
    /// <exception cref="Client.OutcomeUnknownException">The item may be completed. If not, it returns to the queue on disposal.</exception>
    public Task CompleteAsync(IReadOnlyList<Operation>? operations = null, CancellationToken cancellationToken = default) =>
        _store.RunAsync(Hold, [Operation.Delete(_entry.Key), Operation.Delete(Hold.Key), .. operations ?? []], cancellationToken);

    /// <summary>Releases the hold. An item that is not completed returns to its place in the queue.</summary>
    public ValueTask DisposeAsync() => Hold.DisposeAsync();
}
