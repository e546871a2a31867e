using System.Runtime.InteropServices;
using System.Text;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Engines;

namespace RaftAkka.Persistence.Tests.Engines;

/// <summary>A cursor over any pairs, and short ways to write and read a state.</summary>
internal sealed class Pairs(IEnumerable<(byte[] Key, byte[] Value)> pairs) : IStateCursor
{
    private readonly IEnumerator<(byte[] Key, byte[] Value)> _pairs = pairs.GetEnumerator();

    public ReadOnlySpan<byte> Key => _pairs.Current.Key;

    public ReadOnlySpan<byte> Value => _pairs.Current.Value;

    /// <summary>Pairs from a text such as <c>a=1 b=2</c>.</summary>
    public static Pairs Of(string text = "") => new(text.Split(' ', StringSplitOptions.RemoveEmptyEntries)
        .Select(pair => pair.Split('=')).Select(pair => (Bytes(pair[0]), Bytes(pair[1]))));

    /// <summary>Numbered keys with values that do not compress.</summary>
    public static Pairs Noise(int count, int valueBytes) =>
        new(Enumerable.Range(0, count).Select(number => (KeyOf(number), NoiseOf(number, valueBytes))));

    public static byte[] KeyOf(int number) => Bytes($"key-{number:D8}");

    public static byte[] NoiseOf(int number, int bytes)
    {
        var (value, state) = (new byte[bytes], (ulong)number + 1);
        foreach (ref var word in MemoryMarshal.Cast<byte, ulong>(value.AsSpan()))
            word = state = (state ^ (state >> 29)) * 0x9E3779B97F4A7C15;
        return value;
    }

    public static byte[] Bytes(string text) => Encoding.Latin1.GetBytes(text);

    public static LogIndex At(long index) => new(index);

    /// <summary>The rest of a cursor as text. It disposes the cursor.</summary>
    public static string Text(IStateCursor cursor)
    {
        using var owned = cursor;
        List<string> pairs = [];
        while (cursor.MoveNext())
            pairs.Add($"{Encoding.Latin1.GetString(cursor.Key)}={Encoding.Latin1.GetString(cursor.Value)}");
        return string.Join(' ', pairs);
    }

    public static string Text(IStateReader state) => Text(state.Scan([], []));

    public static string Text(IStorageEngine engine, long checkpoint)
    {
        using var view = engine.Read(At(checkpoint));
        return Text(view);
    }

    /// <summary>Counts the pairs of <see cref="Noise"/>, and checks each.</summary>
    public static int CountNoise(IStateReader state)
    {
        using var cursor = state.Scan([], []);
        var count = 0;
        for (; cursor.MoveNext(); count++)
        {
            Assert.True(cursor.Key.SequenceEqual(KeyOf(count)), $"key {count} is missing");
            Assert.True(
                cursor.Value.SequenceEqual(NoiseOf(count, cursor.Value.Length)), $"value {count} differs");
        }

        return count;
    }

    public bool MoveNext() => _pairs.MoveNext();

    public void Dispose() => _pairs.Dispose();
}
