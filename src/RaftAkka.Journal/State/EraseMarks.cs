using System.Security.Cryptography;
using RaftAkka.Persistence.Formats;
using RaftAkka.Protocol.Engines;

namespace RaftAkka.Persistence.State;

/// <summary>All that remains of an erased id: the offset of its last erase, under a hash of the id.</summary>
internal static class EraseMarks
{
    /// <summary>The offset of an id's last erase; 0 if there was none.</summary>
    public static long OffsetOf(IStateReader view, ReadOnlySpan<byte> id) =>
        view.Find(KeyOf(id)) is { } offset ? new Unpacker(offset).Number() : 0;

    public static void Put(IStateWriter state, ReadOnlySpan<byte> id, long offset)
    {
        using var value = new Packer();
        state.Put(KeyOf(id), value.Number(offset).Written);
    }

    private static byte[] KeyOf(ReadOnlySpan<byte> id) => [(byte)'Y', .. SHA256.HashData(id)[..8]];
}
