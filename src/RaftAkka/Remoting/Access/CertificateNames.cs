using System.Formats.Asn1;
using System.Security.Cryptography.X509Certificates;

namespace RaftAkka.Access;

/// <summary>
/// The names of a certificate, as rules write them: <c>CN=orders</c>, <c>DNS:n1.example.com</c>,
/// <c>URI:spiffe://example.com/orders</c>.
/// </summary>
internal static class CertificateNames
{
    public const string CommonName = "CN=";
    public const string Dns = "DNS:";
    public const string Uri = "URI:";

    private const string CommonNameId = "2.5.4.3";
    private const string AlternativeNamesId = "2.5.29.17";

    // The tags of GeneralName (RFC 5280 §4.2.1.6).
    private static readonly Asn1Tag DnsTag = new(TagClass.ContextSpecific, 2);
    private static readonly Asn1Tag UriTag = new(TagClass.ContextSpecific, 6);

    /// <summary>Lists the names. Names of other types, such as IP addresses, are omitted.</summary>
    public static IReadOnlyList<string> Of(X509Certificate2 certificate)
    {
        var names = new List<string>();
        foreach (var part in certificate.SubjectName.EnumerateRelativeDistinguishedNames())
            if (!part.HasMultipleElements && part.GetSingleElementType().Value == CommonNameId)
                names.Add(CommonName + part.GetSingleElementValue());

        if (certificate.Extensions.FirstOrDefault(extension => extension.Oid?.Value == AlternativeNamesId) is { } alternative)
            AddAlternativeNames(alternative.RawData, names);
        return names;
    }

    private static void AddAlternativeNames(byte[] encoded, List<string> names)
    {
        try
        {
            for (var rest = new AsnReader(encoded, AsnEncodingRules.DER).ReadSequence(); rest.HasData;)
            {
                var tag = rest.PeekTag();
                if (tag.HasSameClassAndValue(DnsTag)) names.Add(Dns + Text(rest, DnsTag));
                else if (tag.HasSameClassAndValue(UriTag)) names.Add(Uri + Text(rest, UriTag));
                else rest.ReadEncodedValue();
            }
        }
        catch (AsnContentException)
        {
            // A CA that issues invalid names gets no roles for them. Names before the invalid one are valid.
        }
    }

    private static string Text(AsnReader reader, Asn1Tag tag) => reader.ReadCharacterString(UniversalTagNumber.IA5String, tag);
}
