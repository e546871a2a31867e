using System.Formats.Asn1;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace RaftAkka.Tls;

/// <summary>
/// The revoked certificates in certificate revocation lists (RFC 5280 §5). .NET checks only lists in the machine's store, but
/// these come from files. The lists' signatures are not verified: the operator's files are trusted, as the CA certificates are.
/// </summary>
internal sealed class RevocationList
{
    private const string Label = "X509 CRL";

    private readonly HashSet<(string Issuer, string Serial)> _revoked = [];

    /// <summary>When the first of the lists should have been replaced; null if no list says so.</summary>
    public DateTimeOffset? NextUpdate { get; private set; }

    public bool Contains(X509Certificate2 certificate) =>
        _revoked.Contains((Convert.ToHexString(certificate.IssuerName.RawData), certificate.SerialNumber));

    /// <summary>Adds the lists in a PEM or DER file.</summary>
    /// <exception cref="CryptographicException">The file contains no list, or a damaged one.</exception>
    public void Add(TlsFile file)
    {
        if (file.Pem is not { } text)
        {
            AddList(file.Bytes);
            return;
        }

        var lists = 0;
        for (var rest = text.AsSpan(); PemEncoding.TryFind(rest, out var found); rest = rest[found.Location.End..], lists++)
        {
            if (!rest[found.Label].SequenceEqual(Label))
                throw new CryptographicException($"it contains a {rest[found.Label]} instead of an {Label}");
            AddList(Convert.FromBase64String(rest[found.Base64Data].ToString()));
        }

        // TryFind skips a damaged list, whose certificates would then count as valid.
        if (text.AsSpan().Count("-----BEGIN") != lists) throw new CryptographicException("one of its revocation lists is damaged");
    }

    private void AddList(byte[] encoded)
    {
        try
        {
            var list = new AsnReader(encoded, AsnEncodingRules.DER).ReadSequence().ReadSequence();
            if (list.PeekTag().HasSameClassAndValue(Asn1Tag.Integer)) list.ReadInteger();   // The version.
            list.ReadSequence();                                                            // The signature's algorithm.
            var issuer = Convert.ToHexString(list.ReadEncodedValue().Span);
            ReadTime(list);
            if (list.HasData && IsTime(list.PeekTag()))
            {
                var next = ReadTime(list);
                if (NextUpdate is null || next < NextUpdate) NextUpdate = next;
            }

            if (!list.HasData || !list.PeekTag().HasSameClassAndValue(Asn1Tag.Sequence)) return;   // The list is empty.

            for (var entries = list.ReadSequence(); entries.HasData;)
                _revoked.Add((issuer, Convert.ToHexString(entries.ReadSequence().ReadIntegerBytes().Span)));
        }
        catch (AsnContentException e)
        {
            throw new CryptographicException("it is not a revocation list", e);
        }
    }

    private static bool IsTime(Asn1Tag tag) =>
        tag.HasSameClassAndValue(Asn1Tag.UtcTime) || tag.HasSameClassAndValue(Asn1Tag.GeneralizedTime);

    private static DateTimeOffset ReadTime(AsnReader reader) =>
        reader.PeekTag().HasSameClassAndValue(Asn1Tag.UtcTime) ? reader.ReadUtcTime() : reader.ReadGeneralizedTime();
}
