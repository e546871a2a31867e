using System.Security.Cryptography;

namespace RaftAkka.Log;

/// <summary>
/// Random ids that must be unique: one per start of a server, and one per disk on which a log begins.
/// </summary>
internal static class Incarnations
{
    // Far below the wire format's maximum, so that a server can increment the id without an overflow.
    private const long Max = 1L << 59;

    /// <summary>A random number from 0 to 2^59 - 1.</summary>
    public static long Draw() => BitConverter.ToInt64(RandomNumberGenerator.GetBytes(sizeof(long))) & (Max - 1);
}
