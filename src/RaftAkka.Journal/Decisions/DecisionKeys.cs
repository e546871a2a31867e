using System.Buffers.Binary;
using RaftAkka.Persistence.State;

namespace RaftAkka.Persistence.Decisions;

/// <summary>The part of the state's layout that belongs to aggregates: see <see cref="Keys"/>.</summary>
/// <remarks>
/// <code>
/// $                   the times up to which outcomes have expired (ExpiryClocks)
/// A expiry number key whether a caller's key outlasts its outcome, and the outcome
/// B number key        the expiry, whether the key outlasts that, and the fingerprint (KeyRecord)
/// F number            the id's revision, and up to where decisions wrote all its events (AggregateHead)
/// G number            the last of an erased id's keys that is deleted
/// J expiry number key as A, for a generated key
/// y number            how far the keys of an erased id are hashed (UnhashedKeys)
/// </code>
/// Outcomes are sorted by expiry, so compactions move only the small records of keys. The id number 0 holds
/// the hashes of the keys of erased ids (ErasedKeys).
/// </remarks>
internal static class DecisionKeys
{
    /// <summary>The length of a key's prefix: one letter and a 64-bit number.</summary>
    public const int HeadBytes = 1 + sizeof(long);

    public const char CallersOutcomes = 'A';
    public const char GeneratedOutcomes = 'J';

    public static ReadOnlySpan<byte> Clocks => "$"u8;

    public static byte[] Key(long owner, ReadOnlySpan<byte> name = default) => Of('B', owner, name);

    /// <param name="expiry">The outcome's expiry.</param>
    /// <param name="key">The result of <see cref="Key"/>.</param>
    public static byte[] Outcome(long expiry, ReadOnlySpan<byte> key) =>
        Of(IsGenerated(key) ? GeneratedOutcomes : CallersOutcomes, expiry, key[1..]);

    public static bool IsGenerated(ReadOnlySpan<byte> key) => key[HeadBytes] == CommandKey.GeneratedMark;

    public static byte[] FirstOutcomeAfter(char outcomes, long time) => Of(outcomes, time + 1, []);

    public static byte[] KeyOfOutcome(ReadOnlySpan<byte> outcome) => [(byte)'B', .. outcome[HeadBytes..]];

    public static byte[] Revision(long owner) => Of('F', owner, []);

    public static byte[] ErasedThrough(long owner) => Of('G', owner, []);

    public static byte[] Unhashed(long owner) => Of('y', owner, []);

    private static byte[] Of(char letter, long number, ReadOnlySpan<byte> rest)
    {
        var key = new byte[HeadBytes + rest.Length];
        key[0] = (byte)letter;
        BinaryPrimitives.WriteInt64BigEndian(key.AsSpan(1), number);
        rest.CopyTo(key.AsSpan(HeadBytes));
        return key;
    }
}
