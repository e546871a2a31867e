using System.Buffers;
using System.Security.Cryptography;
using System.Text;
using RaftAkka.Hocon;

namespace RaftAkka.Tls;

/// <summary>
/// A secret of a cluster, and the key of the certificate authority that follows from it. Both are formats:
/// processes of all releases must derive the same key. docs/reference/tls.md has a test vector.
/// </summary>
internal sealed class ClusterSecret
{
    private const int RandomBytes = 32;
    private const int ChecksumBytes = 4;
    private const int ScalarBytes = 32;

    private static readonly SearchValues<char> Digits = SearchValues.Create("0123456789abcdef");
    private static readonly int Length = SecretMask.Prefix.Length + (2 * (RandomBytes + ChecksumBytes));

    // The order n of P-256 (NIST SP 800-186 §3.2.1.3).
    private static readonly byte[] Order =
        Convert.FromHexString("ffffffff00000000ffffffffffffffffbce6faada7179e84f3b9cac2fc632551");

    private readonly byte[] _random;

    private ClusterSecret(byte[] random)
    {
        _random = random;
        using var key = CreateAuthorityKey();
        var point = key.ExportParameters(includePrivateParameters: false).Q;
        KeyId = SHA256.HashData([4, .. point.X!, .. point.Y!])[..20];
    }

    /// <summary>The identifier of the authority's public key (RFC 7093 §2, method 1).</summary>
    public byte[] KeyId { get; }

    /// <summary>Names the secret in messages. It comes from the public key, so it is no secret.</summary>
    public string Fingerprint => Convert.ToHexStringLower(KeyId, 0, 4);

    private static ReadOnlySpan<byte> Label => "RaftAkka secret 1 authority P-256"u8;

    /// <summary>Makes the text of a new secret.</summary>
    public static string NewText()
    {
        var body = SecretMask.Prefix + Convert.ToHexStringLower(RandomNumberGenerator.GetBytes(RandomBytes));
        return body + ChecksumOf(body);
    }

    /// <summary>Why a text is no secret, without any part of it; null if it is one.</summary>
    public static string? MistakeIn(string text)
    {
        if (!text.StartsWith(SecretMask.Prefix, StringComparison.Ordinal))
            return $"it does not begin with {SecretMask.Prefix}";
        if (text.Length != Length) return $"it has {text.Length} characters instead of {Length}";
        if (text.AsSpan(SecretMask.Prefix.Length).ContainsAnyExcept(Digits))
            return "it has other characters than 0 to 9 and a to f after its prefix";

        var body = text[..^(2 * ChecksumBytes)];
        return text == body + ChecksumOf(body) ? null : "its checksum is wrong";
    }

    /// <exception cref="FormatException">The text has a mistake; see <see cref="MistakeIn"/>.</exception>
    public static ClusterSecret Parse(string text) => MistakeIn(text) is { } mistake
        ? throw new FormatException($"The text is not a secret: {mistake}.")
        : new(Convert.FromHexString(text.AsSpan(SecretMask.Prefix.Length, 2 * RandomBytes)));

    /// <summary>Whether 32 bytes, read as a big-endian number, are from 1 to n - 1.</summary>
    public static bool IsPrivateKey(ReadOnlySpan<byte> candidate) =>
        candidate.ContainsAnyExcept((byte)0) && candidate.SequenceCompareTo(Order) < 0;

    /// <summary>Derives the authority's key with HKDF-SHA256 (RFC 5869). The caller disposes of it.</summary>
    public ECDsa CreateAuthorityKey()
    {
        // A reduction modulo n would favor small keys. So a candidate outside the range is dropped, as in
        // RFC 9180 §7.1.3. That happens to one secret in 2^32. The input is uniform, and so needs no salt.
        for (byte counter = 0; ; counter = checked((byte)(counter + 1)))
        {
            var candidate =
                HKDF.DeriveKey(HashAlgorithmName.SHA256, _random, ScalarBytes, salt: [], [.. Label, counter]);
            try
            {
                // The platform computes the public point.
                if (IsPrivateKey(candidate))
                    return ECDsa.Create(
                        new ECParameters { Curve = ECCurve.NamedCurves.nistP256, D = candidate });
            }
            finally
            {
                CryptographicOperations.ZeroMemory(candidate);
            }
        }
    }

    private static string ChecksumOf(string body) =>
        Convert.ToHexStringLower(SHA256.HashData(Encoding.ASCII.GetBytes(body)), 0, ChecksumBytes);
}
