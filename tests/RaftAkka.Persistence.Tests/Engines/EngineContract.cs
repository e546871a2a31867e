using RaftAkka.Protocol.Engines;
using static RaftAkka.Persistence.Tests.Engines.Pairs;

namespace RaftAkka.Persistence.Tests.Engines;

/// <summary>
/// What the server expects of every engine, so that the simulator's stands for the real one.
/// </summary>
public abstract class EngineContract
{
    [Fact]
    public void A_new_engine_has_no_checkpoints_and_imports_an_empty_state()
    {
        using var engine = Start();
        Assert.Empty(engine.ListCheckpoints());

        using var state = engine.Import(Of());
        state.Checkpoint(At(0));

        Assert.Equal([At(0)], engine.ListCheckpoints());
        Assert.Equal("", Text(engine, 0));
    }

    [Fact]
    public void An_empty_value_differs_from_a_missing_one()
    {
        using var engine = Start();
        using var state = engine.Import(Of("imported="));

        state.Put("put"u8, []);

        Assert.Equal([], state.Find("imported"u8)!);
        Assert.Equal([], state.Find("put"u8)!);
        Assert.Null(state.Find("missing"u8));
    }

    [Theory]
    [InlineData("", "", "a=1 ab=2 b=3 \u00ff=4"), InlineData("a", "b", "a=1 ab=2")]
    [InlineData("", "ab", "a=1")]
    [InlineData("aa", "", "ab=2 b=3 \u00ff=4"), InlineData("b", "b", ""), InlineData("b", "a", "")]
    [InlineData("c", "d", "")]
    public void A_scan_includes_its_start_and_excludes_its_end(string from, string before, string expected)
    {
        using var engine = Start();
        using var state = engine.Import(Of("a=1 b=3 \u00ff=4"));
        state.Put("ab"u8, "2"u8);

        Assert.Equal(expected, Text(state.Scan(Bytes(from), Bytes(before))));
        Assert.Equal(
            string.Join(' ', expected.Split(' ').AsEnumerable().Reverse()),
            Text(state.Scan(Bytes(from), Bytes(before), descending: true)));
    }

    [Fact]
    public void A_view_finds_a_batch_in_its_own_state()
    {
        using var engine = Start();
        using var state = engine.Import(Of("a=1 b=2 c="));
        state.Put("d"u8, "4"u8);
        state.Delete("b"u8);
        using var view = state.OpenView();
        state.Put("a"u8, "5"u8);
        var values = new byte[]?[5];

        IBatchReader.FindAll(view, "dabce"u8, values);

        Assert.Equal([Bytes("4"), Bytes("1"), null, [], null], values);
    }

    [Fact]
    public void A_cursor_stays_at_its_end()
    {
        using var engine = Start();
        using var state = engine.Import(Of("a=1"));
        using var cursor = state.Scan([], []);

        Assert.Equal([true, false, false], new[] { cursor.MoveNext(), cursor.MoveNext(), cursor.MoveNext() });
    }

    [Theory]
    [InlineData("b", "d", "a=1 d=4"), InlineData("", "c", "c=3 d=4"), InlineData("b", "b", "a=1 b=2 c=3 d=4")]
    [InlineData("d", "a", "a=1 b=2 c=3 d=4")]
    public void A_deleted_range_includes_its_start_and_excludes_its_end(
        string from, string before, string left)
    {
        using var engine = Start();
        using var state = engine.Import(Of("a=1 b=2 c=3 d=4"));

        state.DeleteRange(Bytes(from), Bytes(before));

        Assert.Equal(left, Text(state));
    }

    [Fact]
    public void Views_cursors_and_checkpoints_do_not_see_later_writes()
    {
        using var engine = Start();
        using var state = engine.Import(Of("a=1 b=2 c=3"));
        state.Checkpoint(At(1));
        using var view = state.OpenView();
        var cursor = state.Scan([], []);

        state.Put("a"u8, "changed"u8);
        state.Delete("b"u8);
        state.DeleteRange("c"u8, "d"u8);
        state.Checkpoint(At(2));

        Assert.All([Text(view), Text(cursor), Text(engine, 1)], seen => Assert.Equal("a=1 b=2 c=3", seen));
        Assert.Equal("2"u8.ToArray(), view.Find("b"u8));
        Assert.Equal("a=changed", Text(engine, 2));
    }

    [Fact]
    public void Working_copies_of_a_checkpoint_are_independent_and_outlive_it()
    {
        using var engine = Start();
        using (var first = engine.Import(Of("a=1"))) first.Checkpoint(At(1));
        using IWorkingCopy left = engine.Open(At(1)), right = engine.Open(At(1));

        left.Put("b"u8, "left"u8);
        left.Flush();
        right.Put("b"u8, "right"u8);
        engine.Delete(At(1));
        right.Checkpoint(At(2));

        Assert.Equal([At(2)], engine.ListCheckpoints());
        Assert.Equal(("a=1 b=left", "a=1 b=right"), (Text(left), Text(engine, 2)));
    }

    [Fact]
    public void Views_outlive_their_working_copy_and_their_engine()
    {
        var engine = Start();
        var state = engine.Import(Of("a=1"));
        state.Checkpoint(At(1));
        state.Put("b"u8, "2"u8);
        using IStateView view = state.OpenView(), stored = engine.Read(At(1));

        state.Dispose();
        engine.Dispose();

        Assert.Equal(("a=1 b=2", "a=1"), (Text(view), Text(stored)));
    }

    [Fact]
    public void A_restart_keeps_the_checkpoints_and_nothing_else()
    {
        using (var engine = Start())
        {
            using var state = engine.Import(Of("a=1"));
            state.Checkpoint(At(9));
            state.Put("b"u8, "2"u8);
            state.Checkpoint(At(10));
            state.Put("c"u8, "flushed"u8);
            state.Flush();
        }

        using var restarted = Start();
        using var opened = restarted.Open(At(10));

        Assert.Equal([At(9), At(10)], restarted.ListCheckpoints().Order());
        Assert.Equal(("a=1", "a=1 b=2"), (Text(restarted, 9), Text(opened)));
    }

    [Fact]
    public void A_missing_checkpoint_is_a_storage_error()
    {
        using var engine = Start();

        Assert.False(Assert.Throws<StorageException>(() => engine.Open(At(5))).IsDiskFull);
        Assert.Throws<StorageException>(() => engine.Read(At(5)));
        Assert.Empty(engine.ListCheckpoints());
    }

    [Fact]
    public void An_import_passes_on_the_exception_of_its_source()
    {
        using var engine = Start();
        var failure = new IOException("the stream has ended");
        var pairs =
            Enumerable.Range(0, 3).Select(number => number < 2 ? (KeyOf(number), Bytes("v")) : throw failure);

        Assert.Same(failure, Record.Exception(() => engine.Import(new Pairs(pairs))));
    }

    [Fact]
    public void The_largest_key_and_value_are_stored()
    {
        using var engine = Start();
        var (key, value) =
            (NoiseOf(1, IDiskStateMachine.KeyBytesMax), NoiseOf(2, IDiskStateMachine.ValueBytesMax));
        using var state = engine.Import(Of());

        state.Put(key, value);
        state.Checkpoint(At(1));

        using var view = engine.Read(At(1));
        Assert.True(value.AsSpan().SequenceEqual(view.Find(key)));
    }

    // RocksDB's engine reorders the puts between two reads, and passes large ones on at once.
    [Fact]
    public void The_last_of_many_puts_without_a_read_stays_for_each_key()
    {
        using var engine = Start();
        using var state = engine.Import(Of());
        var random = new Random(1);
        var expected = new SortedDictionary<string, string>(StringComparer.Ordinal);

        for (var put = 0; put < 40_000; put++)
        {
            var key = $"{random.Next(3)}{new string('\0', random.Next(14))}{random.Next(20)}";
            expected[key] = $"{put}".PadRight(put % 15_000 < 3 ? 70_000 : 0);
            state.Put(Bytes(key), Bytes(expected[key]));
        }

        Assert.Equal(string.Join(' ', expected.Select(pair => $"{pair.Key}={pair.Value}")), Text(state));
    }

    [Fact]
    public void A_flush_after_disposal_does_nothing()
    {
        using var engine = Start();
        var state = engine.Import(Of("a=1"));
        state.Dispose();

        Assert.Null(Record.Exception(state.Flush));
    }

    [Theory, InlineData(1), InlineData(2)]
    public void Random_operations_agree_with_a_sorted_dictionary(int seed)
    {
        var (random, model) = (new Random(seed), new SortedDictionary<string, int>(StringComparer.Ordinal));
        using var engine = Start();
        var state = engine.Import(Of());
        for (var step = 1; step <= 2000; step++)
        {
            var (key, end, kind) = (RandomKey(), RandomKey(), random.Next(20));
            var range = model.Where(pair => string.CompareOrdinal(pair.Key, key) >= 0
                && string.CompareOrdinal(pair.Key, end) < 0).ToList();
            if (kind < 12) state.Put(Bytes(key), Bytes($"{model[key] = step}"));
            if (kind is 12 or 13) state.Delete(Bytes(key));
            if (kind is 12 or 13) model.Remove(key);
            if (kind == 14) state.DeleteRange(Bytes(key), Bytes(end));
            if (kind == 14) range.ForEach(pair => model.Remove(pair.Key));
            if (kind == 15) Assert.Equal(TextOf(range), Text(state.Scan(Bytes(key), Bytes(end))));
            if (kind == 16) range.Reverse();
            if (kind == 16) Assert.Equal(TextOf(range), Text(state.Scan(Bytes(key), Bytes(end), true)));
            Assert.Equal(
                model.TryGetValue(key, out var value) ? Bytes($"{value}") : null, state.Find(Bytes(key)));
            if (step % 250 == 0) state = Reopen(state, step);
        }

        Assert.Equal(TextOf(model), Text(state));
        state.Dispose();

        string RandomKey() => new(random.GetItems<char>("\0a\u007f\u0080\u00ff", random.Next(1, 4)));

        static string TextOf(IEnumerable<KeyValuePair<string, int>> pairs) =>
            string.Join(' ', pairs.Select(pair => $"{pair.Key}={pair.Value}"));

        IWorkingCopy Reopen(IWorkingCopy old, int index)
        {
            using (old) old.Checkpoint(At(index));
            if (index % 1000 != 0) return engine.Open(At(index));
            using var view = engine.Read(At(index));
            using var all = view.Scan([], []);
            return engine.Import(all);
        }
    }

    /// <summary>Creates an engine. Those of one test share their disk.</summary>
    protected abstract IStorageEngine Start();
}
