using System.Text;
using RaftAkka.KeyValue.Storage;

namespace RaftAkka.KeyValue.Tests.Storage;

public sealed class EntryTreeTests
{
    [Theory]
    [InlineData(1, 20)]
    [InlineData(2, 200)]
    [InlineData(3, 3_000)]
    [InlineData(4, 40_000)]
    public void It_agrees_with_a_sorted_dictionary_while_it_grows_and_shrinks(int seed, int keys)
    {
        var random = new Random(seed);
        var tree = new EntryTree();
        var model = new SortedDictionary<string, StoredEntry>(StringComparer.Ordinal);

        // Mostly growing, then mostly shrinking, down to nothing: every split, loan and merge happens.
        for (var step = 0; step < keys * 6; step++)
        {
            var key = Key(random.Next(keys));
            var puts = random.Next(10) < (step < keys * 3 ? 8 : 2);
            Change(tree, model, key, puts, step);
        }

        ShouldHold(tree, model);
        foreach (var key in model.Keys.OrderBy(_ => random.Next()).ToList())
            Change(tree, model, key, puts: false, revision: 0);
        ShouldHold(tree, model);
        Assert.Equal(0, tree.Count);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(-1)]
    public void It_takes_keys_in_order_and_in_reverse(int direction)
    {
        var tree = new EntryTree();
        var model = new SortedDictionary<string, StoredEntry>(StringComparer.Ordinal);
        var numbers = Enumerable.Range(0, 5_000).Select(i => direction > 0 ? i : 4_999 - i).ToList();

        ChangeEach(tree, model, numbers, puts: true);
        ShouldHold(tree, model);

        ChangeEach(tree, model, numbers.Take(4_000), puts: false);
        ShouldHold(tree, model);
    }

    [Theory]
    [InlineData(11)]
    [InlineData(12)]
    [InlineData(13)]
    public void A_capture_is_not_changed_by_later_changes_of_the_tree(int seed)
    {
        var random = new Random(seed);
        var tree = new EntryTree();
        var model = new SortedDictionary<string, StoredEntry>(StringComparer.Ordinal);
        var captures = new List<(EntryTree Tree, SortedDictionary<string, StoredEntry> Model)>();

        for (var step = 0; step < 20_000; step++)
        {
            Change(tree, model, Key(random.Next(2_000)), puts: random.Next(10) < 6, step);
            if (step % 2_500 == 0)
                captures.Add((tree.Capture(), new SortedDictionary<string, StoredEntry>(model, StringComparer.Ordinal)));
        }

        foreach (var capture in captures) ShouldHold(capture.Tree, capture.Model);
        ShouldHold(tree, model);
    }

    [Fact]
    public void Changes_of_a_capture_do_not_change_the_tree()
    {
        var tree = With(Enumerable.Range(0, 500));
        var capture = tree.Capture();

        RemoveEach(capture, Enumerable.Range(0, 250).Select(i => 2 * i));

        Assert.Equal(500, tree.From(default).Count());
        Assert.Equal(250, capture.From(default).Count());
    }

    [Fact]
    [Needs(Need.LongRun)]
    public void A_tree_of_any_size_is_built_from_its_entries_in_order()
    {
        // Around every size at which a node, or a level, is full.
        var sizes = Enumerable.Range(0, 300).Concat(Enumerable.Range(2_000, 300)).Concat(Enumerable.Range(4_050, 100))
            .Concat([47 * 48, 100_000, 64 * 64 * 64 - 1, 64 * 64 * 64]);
        Assert.All(sizes, size =>
        {
            var next = 0;
            var tree = EntryTree.FromSorted(size, () => Entry(Key(next), next++));

            Assert.Equal(size, tree.Count);
            Assert.Equal(size, next);
            ShouldBeFilled(tree);
            Assert.True(Enumerable.Range(0, size).Select(Key).SequenceEqual(tree.From(default).Select(Text)), "the order is another");
        });
    }

    [Fact]
    public void An_iteration_can_start_at_any_key_even_an_absent_one()
    {
        var tree = With(Enumerable.Range(0, 5_000).Select(i => 2 * i));

        Assert.All(Enumerable.Range(0, 1_400).Select(i => 7 * i), number =>
        {
            var expected = Enumerable.Range(number, 10).Where(n => n % 2 == 0 && n < 10_000).Take(3).Select(Key);
            Assert.Equal(expected, tree.From(Encoding.UTF8.GetBytes(Key(number))).Take(expected.Count()).Select(Text));
        });

        Assert.Empty(tree.From(Encoding.UTF8.GetBytes(Key(99_999))));
    }

    [Fact]
    public void Keys_are_ordered_by_unsigned_bytes_and_a_prefix_comes_first()
    {
        var tree = With([0xFF], [0x7F], [0x80], [0x61, 0x00], [0x61], [0x61, 0x62], [0x00]);

        byte[][] inOrder = [[0x00], [0x61], [0x61, 0x00], [0x61, 0x62], [0x7F], [0x80], [0xFF]];
        Assert.Equal(inOrder, tree.From(default).Select(entry => entry.Key.ToArray()));
    }

    [Theory]
    [InlineData(21, 2)]
    [InlineData(22, 4)]
    [InlineData(23, 256)]
    public void Keys_with_long_common_prefixes_keep_their_order(int seed, int alphabet)
    {
        // A small alphabet gives long common prefixes, keys that are prefixes of others, and trailing zeros.
        var random = new Random(seed);
        var tree = new EntryTree();
        var model = new SortedDictionary<string, StoredEntry>(StringComparer.Ordinal);
        for (var step = 0; step < 30_000; step++)
        {
            var key = new byte[1 + random.Next(20)];
            for (var i = 0; i < key.Length; i++) key[i] = (byte)random.Next(alphabet);
            var hex = Convert.ToHexString(key);   // Sorts as the bytes do.
            if (random.Next(3) > 0) tree.Put(model[hex] = new StoredEntry(key, [], new KeyVersion(step, step, 1)));
            else if (model.Remove(hex)) tree.Remove(key);
        }

        Assert.True(model.Values.SequenceEqual(tree.From(default)));
        foreach (var entry in model.Values) Assert.Equal(entry, tree.Find(entry.Key));
        foreach (var hex in model.Keys.ToList())
        {
            var key = Convert.FromHexString(hex + "00");
            Assert.Equal(model.ContainsKey(hex + "00"), tree.Find(key) is not null);
        }

        foreach (var entry in model.Values) tree.Remove(entry.Key);
        Assert.Equal(0, tree.Count);
    }

    [Fact]
    public void Removing_an_absent_key_throws()
    {
        var tree = new EntryTree();
        tree.Put(Entry("a", 1));

        Assert.Throws<InvalidOperationException>(() => tree.Remove("b"u8));
    }

    private static void Change(
        EntryTree tree, SortedDictionary<string, StoredEntry> model, string key, bool puts, long revision)
    {
        if (puts)
        {
            var entry = model[key] = Entry(key, revision);
            if (tree.Find(entry.Key, out var place) is null) tree.Put(entry);
            else tree.Replace(place, entry);
        }
        else if (model.Remove(key))
        {
            tree.Remove(Encoding.UTF8.GetBytes(key));
        }
        else
        {
            Assert.Null(tree.Find(Encoding.UTF8.GetBytes(key)));
        }
    }

    private static void ChangeEach(
        EntryTree tree, SortedDictionary<string, StoredEntry> model, IEnumerable<int> numbers, bool puts)
    {
        foreach (var number in numbers) Change(tree, model, Key(number), puts, number);
    }

    private static EntryTree With(IEnumerable<int> numbers) => With([.. numbers.Select(number => Encoding.UTF8.GetBytes(Key(number)))]);

    private static EntryTree With(params byte[][] keys)
    {
        var tree = new EntryTree();
        foreach (var key in keys) tree.Put(new StoredEntry(key, [], default));
        return tree;
    }

    private static void RemoveEach(EntryTree tree, IEnumerable<int> numbers)
    {
        foreach (var number in numbers) tree.Remove(Encoding.UTF8.GetBytes(Key(number)));
    }

    private static void ShouldHold(EntryTree tree, SortedDictionary<string, StoredEntry> model)
    {
        Assert.Equal(model.Count, tree.Count);
        Assert.True(model.Values.SequenceEqual(tree.From(default)));
        foreach (var (key, entry) in model) Assert.Equal(entry, tree.Find(Encoding.UTF8.GetBytes(key)));
        foreach (var (before, entry) in model.Values.Index()) Assert.Equal(before, tree.CountBefore(entry.Key));
    }

    // Every node but the root is at least half full, or removing would find nothing to borrow.
    private static void ShouldBeFilled(EntryTree tree)
    {
        var nodes = new HashSet<EntryTree.Node>();
        foreach (var entry in tree.From(default))
        {
            Assert.Equal(entry, tree.Find(entry.Key, out var place));
            nodes.Add(place.Node);
        }

        Assert.All(nodes, node => Assert.InRange(node.Count, 1, 63));
        Assert.InRange(nodes.Count(node => node.Count < 31), 0, 1);
    }

    private static StoredEntry Entry(string key, long revision) =>
        new(Encoding.UTF8.GetBytes(key), [], new KeyVersion(revision, revision, 1));

    private static string Key(int number) => $"key-{number:D6}";

    private static string Text(StoredEntry entry) => Encoding.UTF8.GetString(entry.Key);
}
