using System.Buffers.Binary;
using System.Security.Cryptography;
using RaftAkka.Log;
using RaftAkka.Snapshots;

namespace RaftAkka.Operations;

/// <summary>
/// The end of a backup that an endpoint has sent, whose clients expect whole sectors and their hash: zeros,
/// "RaftTail" and the backup's length (i64, little-endian) up to a multiple of 512 bytes, then the SHA-256 of
/// all before.
/// </summary>
internal static class BackupTrailer
{
    private const int Sector = 512;
    private const int FieldBytes = 16;

    private static ReadOnlySpan<byte> Magic => "RaftTail"u8;

    /// <summary>The bytes between a backup of this length and the hash.</summary>
    public static byte[] After(long length)
    {
        var bytes = new byte[FieldBytes + (-(length + FieldBytes) & (Sector - 1))];
        Magic.CopyTo(bytes.AsSpan(^FieldBytes));
        BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(^sizeof(long)), length);
        return bytes;
    }

    /// <summary>The length of a file without its trailer, if it has one.</summary>
    /// <exception cref="DamagedSnapshotException">The hash is wrong.</exception>
    public static long Verify(IDiskFile file, SnapshotFileErrors errors)
    {
        var hashed = file.Length - SHA256.HashSizeInBytes;
        var end = new byte[FieldBytes + SHA256.HashSizeInBytes];
        if (hashed > 0 && hashed % Sector == 0) file.Read(hashed - FieldBytes, end);
        var length = BinaryPrimitives.ReadInt64LittleEndian(end.AsSpan(Magic.Length));
        if (!end.AsSpan().StartsWith(Magic) || length < 0 || length > hashed) return file.Length;

        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        var buffer = new byte[64 * 1024];
        for (var at = 0L; at < hashed; at += buffer.Length)
            hash.AppendData(
                buffer, 0, file.Read(at, buffer.AsSpan(0, (int)Math.Min(buffer.Length, hashed - at))));
        return end.AsSpan(FieldBytes).SequenceEqual(hash.GetHashAndReset())
            ? length
            : throw errors.Damaged(hashed, "it does not have the SHA-256 hash with which it ends");
    }
}
