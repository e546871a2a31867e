using RaftAkka.Testing;

namespace RaftAkka.KeyValue.Tests;

/// <summary>The store in a snapshot: what is captured stays as it was, and comes back elsewhere.</summary>
public sealed class StoreSnapshotTests
{
    [Theory]
    [InlineData(1, 5)]
    [InlineData(2, 100)]
    [InlineData(3, 3_000)]
    [InlineData(4, 20_000)]
    public void A_restored_store_equals_the_captured_one_despite_later_changes(int seed, int keys)
    {
        var random = new Random(seed);
        var store = new Store();
        var captures = new List<(ISnapshotSource Source, string Digest)>();

        for (var round = 0; round < 4; round++)
        {
            Changes(2 * keys, store, random, keys);
            captures.Add((store.Machine.CaptureSnapshot(), store.Machine.Digest()));
        }

        Changes(keys, store, random, keys);
        Assert.All(captures, capture => Assert.Equal(capture.Digest, Restored(Written(capture.Source)).Digest()));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void A_restored_store_behaves_like_the_captured_one(int seed)
    {
        var random = new Random(seed);
        var store = new Store();
        Changes(5_000, store, random, keys: 2_000);
        var other = new Store();
        other.Machine.Restore(Snapshot(store));

        // Puts split the nodes that restoring built, and deletes merge them, down to nothing.
        for (var step = 0; step < 20_000; step++)
        {
            var (key, value) = ($"k{random.Next(4_000)}", $"{random.Next()}");
            if (random.Next(10) < (step < 8_000 ? 8 : 1)) Assert.Equal(store.Put(key, value), other.Put(key, value));
            else Assert.Equal(store.Delete(key), other.Delete(key));
        }

        Assert.Equal(store.Machine.Digest(), other.Machine.Digest());
        foreach (var entry in store.List("", limit: 10_000).Entries)
            Assert.Equal(store.Delete(entry.KeyText), other.Delete(entry.KeyText));
        Assert.Equal((0, store.Machine.Digest()), (other.Machine.Count, other.Machine.Digest()));
    }

    // A value of the same length takes the old one's memory, but never that of a captured one.
    [Fact]
    public void A_capture_keeps_a_value_that_is_overwritten_later()
    {
        var store = new Store();
        store.Put("a", "11");
        store.Put("a", "12");
        using var first = store.Machine.CaptureSnapshot();
        store.Put("a", "21");
        store.Put("a", "22");
        using var second = store.Machine.CaptureSnapshot();
        store.Put("a", "31");
        store.Put("a", "32");

        Assert.Equal(
            ("12", "22", "32"),
            (ValueOf(Written(first)), ValueOf(Written(second)), store.Get("a")!.ValueText));

        static string ValueOf(MemoryStream snapshot) =>
            ReplyReader.List(Restored(snapshot).Query(Request.List([], [], 1)))!.Entries[0].ValueText;
    }

    [Fact]
    public void A_restore_replaces_the_whole_state()
    {
        var store = new Store();
        store.Put("a", "1");
        var snapshot = Snapshot(store);
        var digest = store.Machine.Digest();
        store.PutEach(Enumerable.Range(0, 1_000).Select(i => $"later {i}"));

        store.Machine.Restore(snapshot);

        Assert.Equal(digest, store.Machine.Digest());
        Assert.Null(store.Get("later 1"));
    }

    [Fact]
    public void Equal_stores_write_equal_snapshots()
    {
        var random = new Random(7);
        var store = new Store();
        Changes(3_000, store, random, keys: 500);

        Assert.Equal(Snapshot(store).ToArray(), Snapshot(Restored(Snapshot(store))).ToArray());
    }

    [Fact]
    public void Snapshots_without_leases_have_these_bytes_of_version_2()
    {
        const string settings = "00BCA06501000000" + "1027000000000000" + "0000000100000000" + "FFFFFFFFFFFFFF7F";
        var store = new Store { Now = new DateTimeOffset(0x0102030405060708, TimeSpan.Zero) };
        ShouldBe("02" + "0000000000000000" + "00000000" + "0000000000000000" + settings + "00000000", Snapshot(store));

        store.Put("b", "");
        store.Put("a", "1");
        store.Apply(Request.Compact(1));
        store.Put("a", "23");

        const string head = "0300000000000000" + "02000000" + "0100000000000000" + settings;
        const string keysAndHistory =
            "0200000000000000" + "0300000000000000" + "0200000000000000" + "0100" + "02000000" + "61" + "3233"
            + "0100000000000000" + "0100000000000000" + "0100000000000000" + "0100" + "00000000" + "62"
            + "02000000"
            + "0200000000000000" + "0807060504030201" + "00"
            + "0000000000000000" + "0000000000000000" + "0000000000000000" + "0100" + "00000000" + "61"
            + "0300000000000000" + "0807060504030201" + "00"
            + "0200000000000000" + "0200000000000000" + "0100000000000000" + "0100" + "01000000" + "61" + "31";
        ShouldBe("02" + head + keysAndHistory, Snapshot(store));
        Assert.Equal(store.Machine.Digest(), Restored(new MemoryStream(Convert.FromHexString("02" + head + keysAndHistory))).Digest());
    }

    [Fact]
    public void A_snapshot_has_version_3_while_the_history_has_a_key_of_an_expired_lease()
    {
        var store = new Store();
        store.Put("a", "1", store.Grant(9, seconds: 1));
        store.Pass(seconds: 2);
        Assert.Equal((0, 3), (store.Machine.Count, Snapshot(store).ToArray()[0]));

        store.Apply(Request.Compact(2));

        Assert.Equal(2, Snapshot(store).ToArray()[0]);
    }

    [Fact]
    public void Leases_have_these_bytes_after_the_head()
    {
        var store = new Store();
        store.Put("ab", "1", store.Grant(9, seconds: 2, prefix: "a"));
        store.Pass(seconds: 1);
        store.Grant(7, seconds: 1);
        store.Apply(Request.Compact(1));

        Assert.Equal("02000000"
            + "0700000000000000" + "8096980000000000" + "FFFFFFFFFFFFFF7F" + "0000"
            + "0900000000000000" + "002D310100000000" + "8096980000000000" + "0100" + "61"
            + "0100000000000000" + "0100000000000000" + "FFFFFFFFFFFFFFFF" + "0200" + "01000000" + "0900000000000000" + "6162" + "31"
            + "00000000",
            Convert.ToHexString(Snapshot(store).ToArray().AsSpan(53)));
    }

    [Fact]
    public void A_snapshot_of_version_1_is_still_read()
    {
        var machine = Restored(new MemoryStream(Convert.FromHexString("01" + "0300000000000000" + "02000000"
            + "0200000000000000" + "0300000000000000" + "0200000000000000" + "0100" + "02000000" + "61" + "3233"
            + "0100000000000000" + "0100000000000000" + "0100000000000000" + "0100" + "00000000" + "62")));

        var page = ReplyReader.List(machine.Query(Request.List([], [], 10)))!;
        Assert.Equal(3, page.Revision);
        Assert.Equal(
            [("a", "23", new KeyVersion(2, 3, 2)), ("b", "", new KeyVersion(1, 1, 1))],
            page.Entries.Select(entry => (entry.KeyText, entry.ValueText, entry.KeyVersion)));
        Assert.Equal(3, ReplyReader.StoreStatus(machine.Query(Request.Status()))!.CompactedRevision);
    }

    [Fact]
    public void A_state_larger_than_any_buffer_is_restored_from_short_reads()
    {
        var store = new Store();
        store.PutEach(Enumerable.Range(0, 20).Select(i => $"large {i}"), new string('v', KeyValueLimits.ValueBytesMax - 1));
        store.PutEach(Enumerable.Range(0, 5_000).Select(i => $"small {i}"));
        var machine = new KeyValueMachine();

        machine.Restore(new Trickle(Snapshot(store)));

        Assert.Equal(store.Machine.Digest(), machine.Digest());
    }

    [Fact]
    public void A_truncated_snapshot_is_refused()
    {
        var bytes = Snapshot(Small()).ToArray();

        Assert.All(Corrupted.CutShort(bytes), ShouldBeRefused);
        ShouldBeRefused([.. bytes, 0]);
    }

    // The snapshot's file has checksums; here it is enough that nothing worse happens than a refusal.
    [Fact]
    [Needs(Need.Machine)]
    public void A_damaged_snapshot_never_allocates_more_than_its_size()
    {
        var bytes = Snapshot(Small()).ToArray();

        Assert.All(Corrupted.InOneByte(bytes), damaged =>
        {
            var before = GC.GetAllocatedBytesForCurrentThread();
            TryRestore(damaged);
            Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 1024 * 1024);
        });
    }

    [Theory]
    [InlineData("07" + "0000000000000000" + "00000000", "format version 7")]
    [InlineData("01" + "FFFFFFFFFFFFFFFF" + "00000000", "revision -1")]
    [InlineData("01" + "0100000000000000" + "FFFFFFFF", "4294967295 keys")]
    [InlineData("01" + "0100000000000000" + "FFFFFF7F", "is truncated")]
    [InlineData("01" + "0100000000000000" + "01000000"
        + "0100000000000000" + "0100000000000000" + "0100000000000000" + "0100" + "01002000", "2097153 bytes")]
    [InlineData("01" + "0100000000000000" + "01000000"
        + "0100000000000000" + "0100000000000000" + "0100000000000000" + "0000" + "00000000", "key of 0 bytes")]
    [InlineData("01" + "0100000000000000" + "01000000"
        + "0100000000000000" + "0200000000000000" + "0100000000000000" + "0100" + "00000000" + "61", "ModRevision = 2")]
    [InlineData("01" + "0200000000000000" + "02000000"
        + "0100000000000000" + "0100000000000000" + "0100000000000000" + "0100" + "00000000" + "61"
        + "0100000000000000" + "0100000000000000" + "0100000000000000" + "0100" + "00000000" + "61", "not in order")]
    public void Impossible_contents_are_refused_with_a_reason(string hex, string says) =>
        Assert.Contains(says, Assert.Throws<InvalidDataException>(() => Restore(Convert.FromHexString(hex))).Message);

    private static Store Small()
    {
        var store = new Store();
        for (var i = 0; i < 5; i++) store.Put($"key {i}", $"value {i}");
        store.Put("leased", "", store.Grant(7, seconds: 10, prefix: "l"));
        return store;
    }

    private static void Changes(int count, Store store, Random random, int keys)
    {
        for (; count > 0; count--) Change(store, random, keys);
    }

    private static void Change(Store store, Random random, int keys)
    {
        var key = $"k{random.Next(keys)}";
        if (random.Next(10) < 7) store.Put(key, $"{random.Next()}");
        else store.Delete(key);
    }

    private static MemoryStream Snapshot(Store store) => Snapshot(store.Machine);

    private static MemoryStream Snapshot(KeyValueMachine machine) => Written(machine.CaptureSnapshot());

    private static MemoryStream Written(ISnapshotSource source)
    {
        using (source)
        {
            var stream = new MemoryStream();
            source.WriteTo(stream);
            stream.Position = 0;
            return stream;
        }
    }

    private static KeyValueMachine Restored(MemoryStream snapshot)
    {
        var machine = new KeyValueMachine();
        machine.Restore(snapshot);
        return machine;
    }

    private static void Restore(byte[] snapshot) => Restored(new MemoryStream(snapshot));

    private static void TryRestore(byte[] snapshot)
    {
        try
        {
            Restore(snapshot);
        }
        catch (InvalidDataException e)
        {
            Assert.StartsWith("The key-value snapshot", e.Message, StringComparison.Ordinal);
        }
    }

    private static void ShouldBeRefused(byte[] snapshot) =>
        Assert.Throws<InvalidDataException>(() => Restore(snapshot));

    private static void ShouldBe(string hex, MemoryStream snapshot) =>
        Assert.Equal(hex, Convert.ToHexString(snapshot.ToArray()));

    /// <summary>Hands out at most a thousand bytes at a time, as a stream may.</summary>
    private sealed class Trickle(Stream inner) : MemoryStream
    {
        public override int Read(Span<byte> buffer) => inner.Read(buffer[..Math.Min(buffer.Length, 1_000)]);

        public override int Read(byte[] buffer, int offset, int count) =>
            inner.Read(buffer, offset, Math.Min(count, 1_000));

        public override int ReadByte() => inner.ReadByte();
    }
}
