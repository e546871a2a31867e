using System.Buffers.Binary;
using System.Security.Cryptography;
using RaftAkka.Persistence.Decisions;
using RaftAkka.Persistence.Formats;

namespace RaftAkka.Cluster.Aggregates.Values;

/// <summary>
/// Tells who has used a caller's key, so that its answer goes to nobody else. The journal keeps these hashes
/// with the key, so their bytes are a format.
/// </summary>
/// <param name="User">The hash of the header <c>user</c>; 0 without that header.</param>
/// <param name="Tenant">The same for <c>tenant</c>.</param>
internal readonly record struct CallerHashes(long User, long Tenant)
{
    public static CallerHashes Of(CommandKey key, TypedBytes command) =>
        key.Expiry is null && command is CommandWithHeaders { Headers: var headers }
            ? new(HashOf("user"u8, headers, key), HashOf("tenant"u8, headers, key))
            : default;

    /// <summary>A header only counts if both attempts have it.</summary>
    public bool Matches(CallerHashes other) => Match(User, other.User) && Match(Tenant, other.Tenant);

    private static bool Match(long one, long other) => one == other || one == 0 || other == 0;

    // With the key in the hash, the journal does not show which keys have the same user.
    private static long HashOf(ReadOnlySpan<byte> name, byte[] headers, CommandKey key)
    {
        for (var fields = new Unpacker(headers); fields.HasMore;)
        {
            var isWanted = fields.Bytes().SequenceEqual(name);
            var value = fields.Bytes();
            if (!isWanted) continue;

            using var hashed = new Packer();
            var hash = SHA256.HashData(hashed.Text(key.Text).Bytes(name).Bytes(value).Written);
            return Math.Max(BinaryPrimitives.ReadInt64BigEndian(hash) & long.MaxValue, 1);
        }

        return 0;
    }
}
