using RaftAkka.Client;

namespace RaftAkka.KeyValue.Tests;

/// <summary>One call returns the state of a range, and then its changes.</summary>
public sealed class ListAndWatchTests
{
    private readonly Store _store = new();

    // Without a synchronization context, the reader runs within each change of the store.
    [Fact]
    public Task Changes_during_a_long_list_become_a_part_of_the_state() => Task.Run(async () =>
    {
        _store.PutEach(["b", "d", "f"], new string('x', 300_000));
        var slow = new SlowPages(new StoreClient(_store));
        await using var updates =
            new KeyValueClient(slow).ListAndWatchAsync(KeyRange.All).GetAsyncEnumerator();
        var first = updates.MoveNextAsync();

        _store.PutEach(["a", "e", "d", "g"]);
        _store.Delete("b");
        slow.Continue.SetResult();

        await first;
        Assert.Equal("state at 8: a@4 d@6 e@5 f@3 g@7", Show(updates.Current));
        _store.Delete("a");
        await updates.MoveNextAsync();
        Assert.Equal("changes at 9: a@9", Show(updates.Current));
    });

    [Fact]
    public async Task A_reader_that_has_missed_a_change_gets_the_whole_state_again()
    {
        var client = new KeyValueClient(new StoreClient(_store));
        await using var updates = client.ListAndWatchAsync(KeyRange.All).GetAsyncEnumerator();
        await updates.MoveNextAsync();
        Assert.Equal("state at 0: ", Show(updates.Current));
        _store.Put("a", "1");
        await updates.MoveNextAsync();

        _store.Put("b", "1");
        _store.Apply(Request.Compact(2));
        _store.Sweep(2);

        await updates.MoveNextAsync();
        Assert.Equal("state at 2: a@1 b@2", Show(updates.Current));
    }

    private static string Show(RangeUpdate update) =>
        $"{(update.IsWholeState ? "state" : "changes")} at {update.Revision}: "
        + string.Join(' ', update.Changes.Select(change => $"{change.KeyText}@{change.Revision}"));

    /// <summary>Holds back all queries but the first.</summary>
    private sealed class SlowPages(StoreClient inner) : IRaftClient
    {
        private int _queries;

        public TaskCompletionSource Continue { get; } = new();

        public Task<ReadOnlyMemory<byte>> ExecuteAsync(
            ReadOnlyMemory<byte> command, TimeSpan? timeout, CancellationToken cancellationToken) =>
            inner.ExecuteAsync(command, timeout, cancellationToken);

        public async Task<ReadOnlyMemory<byte>> QueryAsync(
            ReadOnlyMemory<byte> query, ReadConsistency consistency, TimeSpan? timeout,
            CancellationToken cancellationToken)
        {
            if (_queries++ > 0) await Continue.Task;
            return await inner.QueryAsync(query, consistency, timeout, cancellationToken);
        }

        public Task<ReadOnlyMemory<byte>> LongPollAsync(
            ReadOnlyMemory<byte> query, ReadConsistency consistency, CancellationToken cancellationToken) =>
            inner.LongPollAsync(query, consistency, cancellationToken);
    }
}
