namespace RaftAkka.KeyValue.Tests;

public sealed class WatchTests
{
    private readonly Store _store = new();
    private readonly KeyValueClient _client;

    public WatchTests() => _client = new KeyValueClient(new StoreClient(_store));

    [Fact]
    public async Task Changes_arrive_as_they_happen()
    {
        _store.Put("a/1", "before the watch");
        await using var changes = _client.WatchAsync(KeyRange.Prefix("a/")).GetAsyncEnumerator();

        var next = changes.MoveNextAsync();
        _store.Put("b", "of no interest");
        Assert.False(next.IsCompleted);
        _store.Put("a/1", "x");
        await next;
        Assert.Equal(("a/1", "x", 3), (changes.Current.KeyText, changes.Current.ValueText, changes.Current.Revision));

        _store.Delete("a/1");
        await changes.MoveNextAsync();
        Assert.Equal(("a/1", true, 4), (changes.Current.KeyText, changes.Current.IsDelete, changes.Current.Revision));
    }

    [Fact]
    public async Task A_reader_that_was_away_gets_the_values_of_each_revision()
    {
        _store.Put("a", "1");
        _store.Put("a", "2");
        _store.Delete("a");
        _store.Put("a", "3");

        var all = await Take(new WatchQuery("a") { From = 2, WithPrevious = true }, 3);

        Assert.Equal(
            ["Put 2 before 1", "Delete  before 2", "Put 3 before "], all.Select(revision => Show(Assert.Single(revision.Changes))));
    }

    [Fact]
    public async Task The_changes_of_a_transaction_arrive_together_even_if_an_answer_has_no_room_for_them()
    {
        var large = new string('x', 300_000);
        var keys = new[] { "c", "a", "b" };
        _store.Run(new Transaction { Then = [.. keys.Select(key => Operation.Put(key, large))] });
        _store.Run(new Transaction { Then = [.. keys.Select(key => Operation.Put(key, "small"))] });

        var all = await Take(new WatchQuery(KeyRange.All) { From = 1, WithPrevious = true }, 2);

        Assert.Equal([1, 2], all.Select(revision => revision.Revision));
        Assert.All(all, revision => Assert.Equal(keys, revision.Changes.Select(change => change.KeyText)));
        Assert.All(all[1].Changes, change => Assert.Equal(("small", large), (change.ValueText, change.Previous!.ValueText)));
    }

    [Fact]
    public async Task After_a_compaction_the_reader_hears_of_it_once()
    {
        _store.Put("a", "1");
        _store.Put("a", "2");
        _store.Put("a", "3");
        _store.Apply(Request.Compact(2));
        await using var changes = _client.WatchAsync(new WatchQuery("a") { From = 2 }).GetAsyncEnumerator();

        var refused = await Assert.ThrowsAsync<KeyValueRefusedException>(async () => await changes.MoveNextAsync());

        Assert.Equal(KeyValueRefusal.Compacted, refused.Reason);
        Assert.Contains("A watch can begin at revision 3.", refused.Message);
        Assert.False(await changes.MoveNextAsync());
        Assert.Equal("3", Assert.Single((await Take(new WatchQuery("a") { From = 3 }, 1))[0].Changes).ValueText);
    }

    [Fact]
    public async Task A_compaction_costs_a_waiting_reader_nothing()
    {
        await using var changes = _client.WatchAsync(KeyRange.Key("a")).GetAsyncEnumerator();
        var next = changes.MoveNextAsync();
        _store.PutEach(["b", "c", "d"]);
        _store.Apply(Request.Compact(3));

        _store.Put("a", "1");

        await next;
        Assert.Equal(4, changes.Current.Revision);
    }

    [Fact]
    public async Task Only_the_wanted_kind_of_changes_arrives()
    {
        _store.Put("a", "1");
        _store.Delete("a");
        _store.Put("a", "2");

        Assert.Equal(2, (await Take(new WatchQuery("a") { From = 1, Only = ChangeKind.Delete }, 1))[0].Revision);
        Assert.Equal([1, 3], (await Take(new WatchQuery("a") { From = 1, Only = ChangeKind.Put }, 2)).Select(one => one.Revision));
    }

    [Fact]
    public async Task Progress_names_the_revision_at_which_the_watch_begins()
    {
        _store.Put("a", "1");

        var first = Assert.Single(await Take(new WatchQuery("b") { WithProgress = true }, 1));

        Assert.Equal((1, 0), (first.Revision, first.Changes.Count));
    }

    // The cluster was restored from a backup.
    [Fact]
    public async Task A_watch_does_not_wait_for_revisions_that_are_gone()
    {
        _store.Put("a", "1");

        var refused = await Assert.ThrowsAsync<KeyValueRefusedException>(() => Take(new WatchQuery("a") { From = 3 }, 1));

        Assert.Equal(KeyValueRefusal.FutureRevision, refused.Reason);
    }

    [Fact]
    public void A_revision_that_cannot_exist_is_a_mistake() =>
        Assert.Throws<ArgumentException>(() => _client.WatchAsync(new WatchQuery("a") { From = -1 }));

    [Fact]
    public void A_key_that_cannot_exist_is_a_mistake() =>
        Assert.Throws<ArgumentException>(() => _client.WatchAsync(new WatchQuery(KeyRange.Key(""))));

    private static string Show(KeyValueChange change) => $"{change.Kind} {change.ValueText} before {change.Previous?.ValueText}";

    private async Task<List<RevisionChanges>> Take(WatchQuery query, int count)
    {
        var taken = new List<RevisionChanges>();
        await foreach (var revision in _client.WatchAsync(query))
        {
            taken.Add(revision);
            if (taken.Count == count) break;
        }

        return taken;
    }
}
