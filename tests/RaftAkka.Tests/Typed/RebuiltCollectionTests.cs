using System.Text;
using Microsoft.FSharp.Collections;
using RaftAkka.Typed;
using static RaftAkka.Tests.Typed.Trips;

namespace RaftAkka.Tests.Typed;

/// <summary>Collections outside .NET: those of F#, of libraries, and of the application.</summary>
public sealed class RebuiltCollectionTests
{
    private static readonly string[] Keys = [.. "abcdefghijklmnopqrstuvwxyz".Select(one => $"{one}")];

    [Fact]
    public void A_hash_table_finds_its_keys_under_other_hash_codes()
    {
        var table = new HashTable<Salted, int>();
        Array.ForEach(Keys, key => table.Add(new(key), 1));
        var (request, snapshot, digest) = (Request(table), Snapshot(table), Digest(table));

        Salted.Salt += 3;

        var restored = Restore<HashTable<Salted, int>>(snapshot);
        Assert.All(Keys, key => Assert.True(Receive<HashTable<Salted, int>>(request).Has(new(key))));
        Assert.All(Keys, key => Assert.True(restored.Has(new(key))));
        Assert.Equal(digest, Digest(restored));
    }

    [Fact]
    public void An_immutable_table_is_rebuilt_from_its_empty_instance()
    {
        var set = Keys.Aggregate(PersistentSet.Empty, (all, key) => all.Add(key));

        Assert.DoesNotContain("_buckets", Encoding.UTF8.GetString(Request(set)), StringComparison.Ordinal);
        Assert.All(AllWays(set), copy => Assert.Equal(Keys, Keys.Where(copy.Has)));
    }

    [Fact]
    public void A_table_in_two_members_stays_one()
    {
        var table = new HashTable<string, int> { { "a", 1 } };

        var (first, second) = Restored((table, table));

        Assert.Same(first, second);
    }

    [Fact]
    public void A_table_that_its_items_do_not_bring_back_is_refused()
    {
        var counting = new HashTable<string, int>();
        counting.NextId();

        IsRefused("would lose its _lastId", () => Snapshot(counting));
        IsRefused("would lose its Name", () => Sent(new HashTable<string, int> { Name = "n" }));
        IsRefused("hash codes only hold in one process", () => Snapshot(new List<BloomFilter>()));
    }

    [Fact]
    public void A_collection_with_a_comparer_works_with_its_default_one()
    {
        Assert.All(AllWays(new Ranking { 5, 1 }), copy => Assert.Equal([1, 5], copy));
        IsRefused("its _order", () => Sent(new Ranking(Comparer<int>.Create((a, b) => b - a))));
    }

    [Fact]
    public void A_table_keeps_the_comparer_that_it_shows() => Assert.All(
        AllWays(new Words(StringComparer.OrdinalIgnoreCase) { "ann" }), copy => Assert.True(copy.Has("ANN")));

    [Fact]
    public void Collections_whose_fields_hold_in_every_process_keep_all_of_them()
    {
        var byNumber = new HashTable<int, string> { Name = "n" };

        Assert.All(AllWays(new Rows(7) { "a" }), copy => Assert.Equal((7, "a"), (copy.Total, copy.Single())));
        Assert.All(AllWays(byNumber), copy => Assert.Equal("n", copy.Name));
    }

    // Another process wrote these bytes, with release 0.2.0.
    [Fact]
    public void Stored_buckets_are_rebuilt_or_refused()
    {
        var table = Receive<HashTable<string, int>>(Encoding.UTF8.GetBytes("""
            #2{"$id":0,"_changes":"4","_lastId?":"0","Name?":null,"_buckets":{"$id":1,"$lengths":[8],
            "$items":[{"$id":2,"$items":[{"key":"d","value":"4"}]},
            {"$id":3,"$items":[{"key":"c","value":"3"}]},null,null,null,
            {"$id":4,"$items":[{"key":"b","value":"2"}]},{"$id":5,"$items":[{"key":"a","value":"1"}]},null]}}
            """));
        var named = Encoding.UTF8.GetBytes("""
            #2{"$id":0,"_changes?":"0","_lastId?":"0","Name":"n",
            "_buckets?":{"$id":1,"$lengths":[8],"$items":[null,null,null,null,null,null,null,null]}}
            """);

        Assert.Equal(["a", "b", "c", "d"], Keys.Where(table.Has));
        Assert.ThrowsAny<System.Text.Json.JsonException>(() => Receive<HashTable<string, int>>(named));
    }

    [Fact]
    public void The_map_state_of_release_70fefb1_starts()
    {
        var bank = new Keeper<FSharpMap<string, decimal>>(MapModule.Empty<string, decimal>());
        byte[] stored = [.. Envelope.Header, .. """{"ann":1.50,"bea":2}"""u8];

        ((IStateMachine)bank).Restore(new MemoryStream(stored));

        Assert.Equal((1.50m, 2m), (bank.State["ann"], bank.State["bea"]));
        Assert.Equal([.. stored, .. Encoding.UTF8.GetBytes(End)], Snapshot(bank.State));
    }

    [Fact]
    public void Maps_and_sets_come_back_where_JSON_cannot_hold_them()
    {
        var map = MapModule.Empty<(int, string), FSharpSet<string>>().Add((1, "a"), SetModule.OfSeq(Keys));

        Assert.All(AllWays(map), copy => Assert.True(map.Equals(copy)));
        Assert.Equal(Digest(SetModule.OfSeq(Keys)), Digest(SetModule.OfSeq(Enumerable.Reverse(Keys))));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(300)]
    [InlineData(20_000)]
    public void A_list_of_any_length_comes_back(int length)
    {
        var box = new PrimaryConstructor<FSharpList<int>>(ListModule.OfSeq(Enumerable.Range(0, length)));

        Assert.All(AllWays(box), copy => Assert.Equal(Enumerable.Range(0, length), copy.Reveal()));
    }

    [Fact]
    public void A_short_list_has_the_layout_of_release_0_2_0()
    {
        var released = """
            #2{"$id":0,"hidden":{"$id":1,"head":"1","tail":{"$id":2,"head":"2","tail":{"$id":3,
            """ + """
            "head?":"0","tail?":null}}}}
            """;

        var list = Receive<PrimaryConstructor<FSharpList<int>>>(Encoding.UTF8.GetBytes(released));

        Assert.Equal([1, 2], list.Reveal());
        Assert.EndsWith(
            """{"head":"1","tail":{"head":"2","tail":{"head?":"0","tail?":null}}}}""" + "\r\r",
            Encoding.UTF8.GetString(Request(list)), StringComparison.Ordinal);
    }

    [Fact]
    public void A_type_whose_subtypes_nest_for_ever_comes_back() =>
        Assert.All(AllWays(new Rope<int>()), copy => Assert.IsType<Rope<int>>(copy));

    private class Rope<T>;

    private sealed class Joined<T> : Rope<T>
    {
        public Rope<Rope<T>>? Parts { get; set; }
    }

    /// <summary>A key whose hash code changes as that of a string does between processes.</summary>
    private sealed record Salted(string Text)
    {
        public static int Salt { get; set; }

        public override int GetHashCode() => Text[0] + Salt;
    }
}
