using System.Runtime.InteropServices;
using System.Security.Cryptography;
using System.Text;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Messages.Peers;
using RaftAkka.Snapshots;

namespace RaftAkka.Digests;

/// <summary>
/// Hashes the bytes that a captured state writes. As with a snapshot's stream, disposing this stream has no
/// effect.
/// </summary>
internal sealed class DigestStream : WriteOnlyStream
{
    private const int HashBytes = 16;

    private readonly byte[] _buffer = new byte[16 * 1024];
    private readonly IncrementalHash _hash;
    private readonly long[]? _byteCounts;
    private int _buffered;

    private DigestStream(IncrementalHash hash, long[]? byteCounts) =>
        (_hash, _byteCounts) = (hash, byteCounts);

    /// <summary>
    /// Computes the digest of a captured state. Exceptions from the state's code propagate.
    /// </summary>
    public static Digest Of(ISnapshotSource state, string format, bool isCanonical)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        var counts = isCanonical ? null : new long[256];
        using var stream = new DigestStream(hash, counts);
        state.WriteTo(stream);
        stream.Flush();
        return new Digest
        {
            Format = HashOfFormat(format, isCanonical),
            Hash = Text(hash.GetHashAndReset()),
            UnorderedHash = isCanonical ? "" : Text(SHA256.HashData(MemoryMarshal.AsBytes(counts.AsSpan()))),
        };
    }

    /// <summary>
    /// The <see cref="Digest.Format"/> for a format's name. Raft logs store this value, so the computation
    /// must not change.
    /// </summary>
    public static string HashOfFormat(string format, bool isCanonical) =>
        Text(SHA256.HashData(Encoding.UTF8.GetBytes($"{isCanonical} {format}")));

    public override void Write(ReadOnlySpan<byte> buffer)
    {
        if (buffer.Length > _buffer.Length - _buffered) Flush();
        if (buffer.TryCopyTo(_buffer.AsSpan(_buffered))) _buffered += buffer.Length;
        else Append(buffer);
    }

    public override void Flush()
    {
        Append(_buffer.AsSpan(0, _buffered));
        _buffered = 0;
    }

    private static string Text(byte[] hash) => Convert.ToHexStringLower(hash, 0, HashBytes);

    private void Append(ReadOnlySpan<byte> bytes)
    {
        _hash.AppendData(bytes);
        if (_byteCounts is not { } counts) return;

        foreach (var value in bytes) counts[value]++;
    }
}
