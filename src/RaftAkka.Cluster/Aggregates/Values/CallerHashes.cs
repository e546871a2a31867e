using System.Buffers.Binary;
using System.Security.Cryptography;
using RaftAkka.Persistence.Decisions;
using RaftAkka.Persistence.Formats;

namespace RaftAkka.Cluster.Aggregates.Values;

/// <summary>
/// Identifies who used an idempotency key, so that its answer is returned to nobody else. The journal keeps
/// these hashes with the key, so their bytes are a stored format.
/// </summary>
/// <param name="User">The hash of the header <c>user</c>; 0 without that header.</param>
/// <param name="Tenant">The same for <c>tenant</c>.</param>
internal readonly record struct CallerHashes(long User, long Tenant)
{
    public static CallerHashes Of(CommandKey key, TypedBytes command) =>
        key.Expiry is null && command is CommandWithHeaders { Headers: var headers }
            ? new(HashOf("user"u8, headers, key), HashOf("tenant"u8, headers, key))
            : default;

    /// <summary>A header is only compared if both attempts have it.</summary>
    public bool Matches(CallerHashes other) => Match(User, other.User) && Match(Tenant, other.Tenant);

    private static bool Match(long one, long other) => one == other || one == 0 || other == 0;

    // Hashing the key as well hides which keys in the journal belong to the same user.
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
