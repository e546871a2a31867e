using System.Security.Cryptography.X509Certificates;

namespace RaftAkka.Tls;

/// <summary>
/// The CAs in <c>raft.tls.authorities</c>. Each one is a trust anchor (RFC 5280 §6.1), whether it is a root
/// or not. The machine's trust store is not used.
/// </summary>
internal sealed class TrustedAuthorities(X509Certificate2Collection listed)
{
    // The errors that only say that a chain has no trusted root. .NET trusts only roots, but it still checks
    // the rest of the chain, and reports each fault.
    private const X509ChainStatusFlags NoRoot =
        X509ChainStatusFlags.PartialChain | X509ChainStatusFlags.UntrustedRoot;

    /// <summary>The policy for chains. <see cref="RevocationList"/> checks revocations.</summary>
    public X509ChainPolicy Policy()
    {
        var policy = new X509ChainPolicy
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            RevocationMode = X509RevocationMode.NoCheck,
            DisableCertificateDownloads = true,
        };
        policy.CustomTrustStore.AddRange(listed);
        return policy;
    }

    // Compare the raw bytes: Equals compares only the issuer's name and the serial number, which anybody can
    // copy.
    public bool Contains(X509Certificate2 certificate) =>
        listed.Any(one => one.RawDataMemory.Span.SequenceEqual(certificate.RawDataMemory.Span));

    /// <summary>
    /// Whether a previously validated chain still leads to one of these CAs, ignoring its dates.
    /// </summary>
    /// <param name="path">A certificate and its CAs.</param>
    public bool Anchor(IReadOnlyList<X509Certificate2> path)
    {
        // Match by name and key, because a renewed CA has a new certificate with the same name and key.
        if (path.Skip(path.Count > 1 ? 1 : 0).Any(ca => listed.Any(one => NameAndKey(one) == NameAndKey(ca))))
            return true;

        // raft.tls.authorities may now list the root instead of an intermediate CA.
        return listed.Any(ca => ca.Subject == path[^1].Issuer && HasSigned(ca, path[^1]));

        static (string, string) NameAndKey(X509Certificate2 ca) => (ca.Subject, ca.GetPublicKeyString());
    }

    /// <summary>Why a chain that .NET has refused is not trusted; null if it only lacks the root.</summary>
    /// <param name="chain">A chain that was built with <see cref="Policy"/>.</param>
    /// <param name="usage">The extended key usage that was demanded.</param>
    /// <param name="now">The time.</param>
    public string? RefusalOf(X509Chain chain, string usage, DateTimeOffset now)
    {
        var path = chain.ChainElements.Select(element => element.Certificate).ToList();
        if (path.Count == 0) return "its chain could not be built";

        var faults = chain.ChainStatus.Where(status => (status.Status & ~NoRoot) != 0).ToList();
        if (faults.Count < chain.ChainStatus.Length && !path.Skip(1).Any(Contains))
            return $"its chain ends at the issuer {path[^1].Issuer}, which is not in raft.tls.authorities. "
                + "List that CA, or append the intermediate CAs to the certificate's file";

        // Check the dates here, because OpenSSL skips those of the last certificate in a chain without a
        // root.
        foreach (var one in path)
            if (Validity.Of(one, one == path[0] ? "it" : $"its CA {one.Subject}").FaultAt(now) is { } fault)
                return fault;

        if (faults.Any(fault => fault.Status.HasFlag(X509ChainStatusFlags.NotValidForUsage)))
            return $"it lacks the extended key usage {usage}, or its CA may not issue such certificates";
        if (chain.ChainStatus.Length == 0) return "its chain is invalid";
        return faults.Count == 0
            ? null
            : string.Join("; ", faults.Select(one => one.StatusInformation.Trim().TrimEnd('.')).Distinct());
    }

    // One CA at a time, because OpenSSL tries only the first of several with the same name.
    private static bool HasSigned(X509Certificate2 ca, X509Certificate2 certificate)
    {
        var alone = new TrustedAuthorities([ca]);
        using var chain = new X509Chain { ChainPolicy = alone.Policy() };
        chain.Build(certificate);
        return chain.ChainElements.Skip(1).Any(element => alone.Contains(element.Certificate))
            && !chain.ChainStatus.Any(one => one.Status.HasFlag(X509ChainStatusFlags.NotSignatureValid));
    }
}
