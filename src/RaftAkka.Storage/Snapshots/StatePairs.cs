using System.Buffers.Binary;
using RaftAkka.Protocol.Engines;

namespace RaftAkka.Snapshots;

/// <summary>
/// The state of a machine on disk in a transfer, a backup or a digest, version 1. Equal states have equal
/// bytes, whatever the engine. All numbers are little-endian:
/// <code>
/// 8    "RaftKeys"
/// u32  version, 1
/// for each key, in ascending order: u32 length of the key, u32 length of the value, the key, the value
/// u32  0, u32 0
/// </code>
/// </summary>
internal static class StatePairs
{
    public const uint Version = 1;

    private static ReadOnlySpan<byte> Magic => "RaftKeys"u8;

    public static void WriteAll(IStateReader state, Stream destination, Action? afterKey = null)
    {
        foreach (var _ in Write(state, destination)) afterKey?.Invoke();
    }

    /// <summary>Writes a state step by step: each move of the result writes one key.</summary>
    public static IEnumerable<bool> Write(IStateReader state, Stream destination)
    {
        destination.Write(Magic);
        var lengths = new byte[8];
        BinaryPrimitives.WriteUInt32LittleEndian(lengths, Version);
        destination.Write(lengths, 0, sizeof(uint));

        using var pairs = state.Scan([], []);
        while (pairs.MoveNext())
        {
            Write(pairs.Key, pairs.Value, lengths, destination);
            yield return true;
        }

        Write([], [], lengths, destination);
    }

    /// <summary>Reads a state. The cursor throws the same exception for an invalid key.</summary>
    /// <exception cref="InvalidDataException">The bytes have another format.</exception>
    public static IStateCursor Read(Stream source)
    {
        Span<byte> start = stackalloc byte[12];
        if (source.ReadAtLeast(start, start.Length, throwOnEndOfStream: false) < start.Length
            || !start.StartsWith(Magic))
            throw new InvalidDataException(
                "it was written by a state machine in memory, and this server runs one on disk");

        var version = BinaryPrimitives.ReadUInt32LittleEndian(start[Magic.Length..]);
        return version == Version
            ? new Cursor(source)
            : throw new InvalidDataException(
                $"its keys have format version {version}, and this program supports version {Version}");
    }

    private static void Write(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value, byte[] lengths, Stream to)
    {
        BinaryPrimitives.WriteInt32LittleEndian(lengths, key.Length);
        BinaryPrimitives.WriteInt32LittleEndian(lengths.AsSpan(sizeof(int)), value.Length);
        to.Write(lengths);
        to.Write(key);
        to.Write(value);
    }

    private sealed class Cursor(Stream source) : IStateCursor
    {
        private byte[] _key = new byte[IDiskStateMachine.KeyBytesMax];
        private byte[] _previousKey = new byte[IDiskStateMachine.KeyBytesMax];
        private byte[] _value = [];
        private int _keyBytes;
        private int _valueBytes;
        private bool _hasEnded;

        public ReadOnlySpan<byte> Key => _key.AsSpan(0, _keyBytes);

        public ReadOnlySpan<byte> Value => _value.AsSpan(0, _valueBytes);

        public bool MoveNext()
        {
            if (_hasEnded) return false;

            Span<byte> lengths = stackalloc byte[8];
            source.ReadExactly(lengths);
            var keyBytes = BinaryPrimitives.ReadUInt32LittleEndian(lengths);
            var valueBytes = BinaryPrimitives.ReadUInt32LittleEndian(lengths[sizeof(uint)..]);
            _hasEnded = keyBytes == 0;
            if (_hasEnded) return false;
            if (keyBytes > IDiskStateMachine.KeyBytesMax || valueBytes > IDiskStateMachine.ValueBytesMax)
                throw new InvalidDataException($"it has a key of {keyBytes} bytes with {valueBytes} more");

            (_key, _previousKey) = (_previousKey, _key);
            var previous = _previousKey.AsSpan(0, _keyBytes);
            (_keyBytes, _valueBytes) = ((int)keyBytes, (int)valueBytes);
            if (_value.Length < _valueBytes) _value = new byte[Math.Max(_valueBytes, 2 * _value.Length)];
            source.ReadExactly(_key, 0, _keyBytes);
            source.ReadExactly(_value, 0, _valueBytes);
            return Key.SequenceCompareTo(previous) > 0
                ? true
                : throw new InvalidDataException("its keys are not in ascending order");
        }

        public void Dispose()
        {
        }
    }
}

/// <summary>The keys of an empty state.</summary>
internal sealed class NoPairs : IStateCursor
{
    public ReadOnlySpan<byte> Key => [];

    public ReadOnlySpan<byte> Value => [];

    public bool MoveNext() => false;

    public void Dispose()
    {
    }
}
