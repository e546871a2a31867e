using RaftAkka.KeyValue.Storage;
using RaftAkka.Testing;

namespace RaftAkka.KeyValue.Tests;

public sealed class HistoryMemoryTests
{
    private readonly History _history = new();

    [Theory]
    [InlineData(5_000, 5_000)]
    [InlineData(22_000, 22_000)]
    [InlineData(32_768, 32_768)]
    [InlineData(1, 65_536)]
    public void The_history_takes_little_more_memory_than_it_counts(int evenBytes, int oddBytes)
    {
        Repeat.Times(200, number => Add((byte)number, number % 2 == 0 ? evenBytes : oddBytes));

        Assert.InRange(_history.Capacity, _history.Bytes, _history.Bytes * 1.2);
    }

    [Fact]
    public void Shrinking_a_segment_changes_neither_the_history_nor_a_capture()
    {
        Add(1, 40_000);
        var capture = _history.Capture();

        Add(2, 40_000);
        Add(3, 40_000);

        Assert.Equal([1], LastBytes(capture));
        Assert.Equal([1, 2, 3], LastBytes(_history));
    }

    private static int[] LastBytes(History history) => [.. history.Positions.Select(position => (int)history[position].ValueBefore[^1])];

    private void Add(byte content, int bytes) => _history.Add(
        new PastChange
        {
            Revision = _history.Count + 1, Time = 0, Key = "key"u8, ValueBefore = Enumerable.Repeat(content, bytes).ToArray(),
        });
}
