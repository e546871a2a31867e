using System.Net;
using System.Security.Cryptography.X509Certificates;
using RaftAkka.Access;

namespace RaftAkka.Etcd.Auth;

/// <summary>The client of one connection.</summary>
/// <param name="host">Its address, or for IPv6 its network.</param>
internal sealed class CallOrigin(IPAddress host)
{
    public IPAddress Host => host;

    /// <summary>
    /// What the access rules grant to its certificate; null if the endpoint requires no certificate.
    /// </summary>
    public Grant? Grant { get; init; }

    /// <summary>The common name of that certificate, which is the user of calls without a token.</summary>
    public string? CommonName { get; init; }

    /// <summary>Canceled when it has closed the connection, or has gone.</summary>
    public CancellationToken Closed { get; init; }

    public bool HasSentWrongPassword { get; set; }

    // GetNameInfo would fall back to other parts of the name.
    public static string? CommonNameOf(X509Certificate2 certificate) =>
        certificate.SubjectName.EnumerateRelativeDistinguishedNames()
            .Where(part => !part.HasMultipleElements)
            .FirstOrDefault(part => part.GetSingleElementType().Value == "2.5.4.3")?.GetSingleElementValue();
}
