using RaftAkka.KeyValue.Etcd;

namespace RaftAkka.KeyValue.Tests.Etcd;

/// <summary>Compactions, watches and hashes.</summary>
public sealed class EtcdHistoryTests : EtcdStory
{
    [Fact]
    public async Task A_compaction_must_be_later_than_the_last_one()
    {
        Store.PutEach(["a", "b"]);

        Assert.Equal(3, await Etcd.CompactAsync(2, default));

        await FailsAsync(EtcdError.Compacted, Etcd.CompactAsync(2, default));
        await FailsAsync(EtcdError.FutureRevision, Etcd.CompactAsync(4, default));
    }

    [Fact]
    public async Task A_compaction_succeeds_although_the_store_has_dropped_more()
    {
        Store.Apply(Request.Configure(new KeyValueSettings { HistoryBytesMax = 0 }));
        Store.PutEach(["a", "b", "c"]);

        Assert.Equal(4, await Etcd.CompactAsync(2, default));
    }

    [Fact]
    public async Task No_client_reads_before_the_compacted_revision()
    {
        Store.PutEach(["a", "b"]);
        await Etcd.CompactAsync(3, default);

        Assert.Equal(2, (await RangeAsync(All with { Revision = 3 })).Count);
        var failure = await FailsAsync(EtcdError.Compacted, RangeAsync(All with { Revision = 2 }));
        Assert.Equal(3, failure.CompactRevision);
        var refused = await Assert.ThrowsAsync<KeyValueRefusedException>(
            () => new KeyValueClient(Client).RangeAsync(All with { Revision = 2 }));
        Assert.Equal((3, 3), (refused.CompactedRevision, Store.Status().CompactedRevision));
    }

    [Fact]
    public async Task A_watch_begins_with_the_compacted_revision_also_after_a_snapshot()
    {
        Store.Put("k", "v");
        Store.Delete("k");
        await Etcd.CompactAsync(3, default);
        Store.Install(Store.Restored());

        var change = Assert.Single((await FirstAsync(new WatchQuery("k") { From = 3 })).Changes);

        Assert.Equal((3, true), (change.Revision, change.IsDelete));
    }

    [Theory]
    [InlineData("a"), InlineData("never written")]
    public async Task A_watch_before_the_compacted_revision_names_that_revision(string key)
    {
        Store.PutEach(["a", "b", "c"]);
        await Etcd.CompactAsync(3, default);

        var failure = await FailsAsync(EtcdError.Compacted, FirstAsync(new WatchQuery(key) { From = 2 }));

        Assert.Equal(3, failure.CompactRevision);
    }

    [Fact]
    public async Task After_dropped_history_a_watch_can_begin_with_the_revision_that_the_error_names()
    {
        Store.PutEach(["k", "k", "k"]);
        Store.Apply(Request.Compact(3));

        var failure = await FailsAsync(EtcdError.Compacted, FirstAsync(new WatchQuery("k") { From = 3 }));

        Assert.Equal(4, (await FirstAsync(new WatchQuery("k") { From = failure.CompactRevision })).Revision);
    }

    [Theory]
    [InlineData(3, false, null), InlineData(3, true, "1"), InlineData(4, false, "2")]
    public async Task Only_a_new_watch_from_the_compacted_revision_lacks_previous_values(
        long from, bool isRunning, string? previous)
    {
        foreach (var value in (string[])["1", "2", "3"]) Store.Put("k", value);
        await Etcd.CompactAsync(3, default);

        var first = await FirstAsync(new WatchQuery("k") { From = from, WithPrevious = true }, isRunning);

        Assert.Equal(previous, Assert.Single(first.Changes).Previous?.ValueText);
    }

    [Fact]
    public async Task A_revision_keeps_its_hash_on_every_server()
    {
        Store.PutEach(["a", "b"]);
        var (_, hash, compacted) = await Etcd.HashAsync(0, Reads, default);
        Store.Delete("a");
        await Etcd.CompactAsync(3, default);
        var other = new EtcdStore(new StoreClient(Store.Restored()));

        Assert.Equal(-1, compacted);
        Assert.Equal((4, hash, 3), await other.HashAsync(3, Reads, default));
        await FailsAsync(EtcdError.Compacted, other.HashAsync(2, Reads, default));
        await FailsAsync(EtcdError.FutureRevision, other.HashAsync(5, Reads, default));
    }

    [Fact]
    public async Task Another_value_has_another_hash()
    {
        var other = Store.Restored();
        Store.Put("k", "1");
        other.Put("k", "2");

        Assert.NotEqual(
            await Etcd.HashAsync(0, Reads, default),
            await new EtcdStore(new StoreClient(other)).HashAsync(0, Reads, default));
    }
}
