using RaftAkka.KeyValue.Etcd;
using RaftAkka.Protocol.Entries;
using RaftAkka.Testing;

namespace RaftAkka.KeyValue.Tests.Etcd;

public sealed class OpeningTests : EtcdStory
{
    [Fact]
    public async Task An_empty_store_has_revision_1_for_all_clients()
    {
        await Etcd.OpenAsync(default);

        Assert.Equal(1, (await RangeAsync(new RangeQuery("k"))).Revision);
        Assert.Equal(1, Store.Status().Revision);
        Assert.Equal(2, Store.Put("k", "v").ModRevision);
        Assert.Equal(2, (await FirstAsync(new WatchQuery("k") { From = 1 })).Revision);
    }

    [Fact]
    public async Task A_store_with_data_keeps_its_revision_its_history_and_its_own_limit()
    {
        var store = new Store();
        store.Apply(Request.Configure(new KeyValueSettings { HistoryBytesMax = 12345 }));
        store.PutEach(["a", "b"]);

        await new EtcdStore(new StoreClient(store)).OpenAsync(default);

        Assert.Equal((2, 12345), (store.Status().Revision, store.Status().Settings.HistoryBytesMax));
        Assert.Equal("a=v", store.StateAt(1));
    }

    [Fact]
    public async Task Only_the_first_opening_changes_the_settings()
    {
        Store.Apply(Request.Configure(new KeyValueSettings()));

        await Etcd.OpenAsync(default);

        Assert.Equal(new KeyValueSettings(), Store.Status().Settings);
    }

    [Fact]
    public async Task The_history_keeps_ten_minutes_of_large_values()
    {
        for (var minute = 0; minute < 20; minute++, Store.Now += TimeSpan.FromSeconds(30))
            Store.Put("k", Text(1_000_000));

        Assert.Equal(1, (await RangeAsync(new RangeQuery("k") { Revision = 2 })).Entry!.Version);
    }

    [Fact]
    public void The_history_keeps_the_memory_limit()
    {
        const int Limit = 20_000_000;
        var limit = new LeaderCommand(LeaderCommandKind.LimitMemory, Limit).Encode();
        Store.Machine.Apply(new CommittedCommand { Body = limit, IsFromLeader = true });

        for (var i = 0; i < 30; i++) Store.Put("k", Text(1_000_000));

        Assert.InRange(Store.Status().HistoryBytes, 17_000_000, Limit - 1_000_000);
    }

    [Fact]
    public async Task A_snapshot_has_long_keys_and_the_last_compaction()
    {
        await Etcd.PutAsync(Put(Text(5_000)), default);
        await Etcd.PutAsync(Put(Text(5_000), "second"), default);
        await Etcd.CompactAsync(3, default);

        var restored = Store.Restored();

        Assert.Equal(Store.Machine.Digest(), restored.Machine.Digest());
        Assert.Equal(Canonical(Store), Canonical(restored));
        await FailsAsync(
            EtcdError.Compacted, new EtcdStore(new StoreClient(restored)).CompactAsync(3, default));
    }

    [Fact]
    public async Task Both_digests_cover_the_last_compaction()
    {
        var other = Store.Restored();

        await Etcd.CompactAsync(0, default);

        Assert.NotEqual(Store.Machine.Digest(), other.Machine.Digest());
        Assert.NotEqual(Canonical(Store), Canonical(other));
    }

    [Fact]
    public void A_skip_of_revisions_leaves_the_store_open()
    {
        var skip = new LeaderCommand(LeaderCommandKind.SkipRevisions, 1_000).Encode();
        Store.Machine.Apply(new CommittedCommand { Body = skip, IsFromLeader = true });

        Assert.Equal(5, BytesOf(Store.Restored().Machine.CaptureSnapshot())[0]);
    }

    [Fact]
    public void The_snapshot_of_an_open_store_keeps_its_bytes() =>
        Assert.Equal(
            "05" + "0100000000000000" + "00000000" + "0000000000000000"
            + "00BCA06501000000" + "1027000000000000" + "0000004000000000" + "FFFFFFFFFFFFFF7F"
            + "0000000000000000" + "0100000000000000" + "FFFFFFFFFFFFFFFF" + "00000000" + "00000000",
            Convert.ToHexString(BytesOf(Store.Machine.CaptureSnapshot())));

    [Theory]
    [InlineData(61, 0), InlineData(61, 2), InlineData(69, 0xFE), InlineData(76, 0)]
    public void A_snapshot_with_impossible_revisions_is_refused(int offset, byte value)
    {
        var bytes = BytesOf(Store.Machine.CaptureSnapshot());
        bytes[offset] = value;

        Assert.Throws<InvalidDataException>(() => new KeyValueMachine().Restore(new MemoryStream(bytes)));
    }

    private static byte[] Canonical(Store store) => BytesOf(store.Machine.CaptureDigest());

    private static byte[] BytesOf(ISnapshotSource source)
    {
        using var bytes = new MemoryStream();
        using (source) source.WriteTo(bytes);
        return bytes.ToArray();
    }
}
