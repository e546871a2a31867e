using System.Runtime.InteropServices;
using RaftAkka.KeyValue.Data;

namespace RaftAkka.KeyValue.Storage;

/// <summary>
/// A reference to one key with its value in the store. A captured tree shares entries with the current one.
/// Shared entries are never changed, only replaced.
/// </summary>
/// <remarks>
/// Revisions, key and value are one array, because a garbage collection takes time for each object and each
/// reference.
/// </remarks>
internal readonly struct StoredEntry
{
    private const int LastChangeOffset = 4 * sizeof(long);
    private const int KeyLengthOffset = LastChangeOffset + sizeof(long);
    private const int KeyOffset = KeyLengthOffset + sizeof(ushort);

    private readonly byte[] _bytes;

    /// <summary>Copies key and value.</summary>
    public StoredEntry(
        ReadOnlySpan<byte> key, ReadOnlySpan<byte> value, KeyVersion version, long lastChange = 0)
    {
        _bytes = new byte[KeyOffset + key.Length + value.Length];
        MemoryMarshal.Write(_bytes.AsSpan(KeyLengthOffset), (ushort)key.Length);
        key.CopyTo(_bytes.AsSpan(KeyOffset));
        Overwrite(value, version, lastChange);
    }

    private StoredEntry(byte[] bytes) => _bytes = bytes;

    public ReadOnlySpan<byte> Key => _bytes.AsSpan(KeyOffset, KeyLength);

    public ReadOnlySpan<byte> Value => _bytes.AsSpan(KeyOffset + KeyLength);

    public ReadOnlyMemory<byte> ValueMemory => _bytes.AsMemory(KeyOffset + KeyLength);

    /// <summary>The revisions. A deleted key only has the revision that deleted it, and version 0.</summary>
    public KeyVersion Version => MemoryMarshal.Read<KeyVersion>(_bytes);

    /// <summary>The position in the <see cref="History"/> of the key's last change.</summary>
    public long LastChange => MemoryMarshal.Read<long>(_bytes.AsSpan(LastChangeOffset));

    /// <summary>The size of key and value, in bytes.</summary>
    public int Bytes => _bytes.Length - KeyOffset;

    private int KeyLength => MemoryMarshal.Read<ushort>(_bytes.AsSpan(KeyLengthOffset));

    /// <summary>
    /// Replaces the value of an entry that no capture shares by one of the same length. A new array per put
    /// would live just long enough to be expensive for the garbage collector.
    /// </summary>
    public void Overwrite(ReadOnlySpan<byte> value, KeyVersion version, long lastChange)
    {
        value.CopyTo(_bytes.AsSpan(KeyOffset + KeyLength));
        MemoryMarshal.Write(_bytes.AsSpan(0, LastChangeOffset), in version);
        LinkTo(lastChange);
    }

    /// <summary>Returns an entry with this content, to store in place of another one.</summary>
    public StoredEntry Replacing(StoredEntry replaced, EntryRecycler recycler) =>
        new(recycler.Exchange(replaced._bytes, _bytes));

    /// <summary>Sets the position of the last change of an entry that no capture shares.</summary>
    public void LinkTo(long lastChange) =>
        MemoryMarshal.Write(_bytes.AsSpan(LastChangeOffset), in lastChange);
}
