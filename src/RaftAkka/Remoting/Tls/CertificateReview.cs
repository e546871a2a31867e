using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using RaftAkka.Telemetry;

namespace RaftAkka.Tls;

/// <summary>
/// Judges a process's own certificate as the others will. A fault is certain. What depends on the others'
/// settings is only a doubt: they may trust other CAs than this process does.
/// </summary>
internal sealed class CertificateReview
{
    // These do not depend on the time, or on which CAs the other side trusts.
    private const X509ChainStatusFlags Defects = X509ChainStatusFlags.InvalidBasicConstraints
        | X509ChainStatusFlags.HasNotPermittedNameConstraint | X509ChainStatusFlags.HasExcludedNameConstraint
        | X509ChainStatusFlags.HasNotSupportedCriticalExtension | X509ChainStatusFlags.InvalidNameConstraints
        | X509ChainStatusFlags.InvalidExtension;

    private readonly TlsSettings _settings;
    private readonly X509Certificate2 _leaf;
    private readonly List<Validity> _needed;
    private readonly List<Validity> _authorities;
    private readonly List<Validity> _all;
    private readonly bool _mayDial;
    private readonly bool _mayAccept;
    private readonly bool _isRevoked;
    private readonly bool _hasIssuers;
    private readonly string? _unknownIssuer;
    private readonly string? _defect;

    public CertificateReview(
        TlsSettings settings, OwnCertificate own, TrustedAuthorities trusted,
        IReadOnlyList<(string File, X509Certificate2 Certificate)> authorities, RevocationList revoked)
    {
        (_settings, _leaf, _hasIssuers) = (settings, own.Leaf, own.Issuers.Count > 0);
        (_mayAccept, _, _) = BuildChain(own, trusted, usage: "1.3.6.1.5.5.7.3.1");
        (_mayDial, var path, _defect) = BuildChain(own, trusted, usage: "1.3.6.1.5.5.7.3.2");

        // Listing the certificate itself only counts if it is its own issuer.
        var anchor = path.FindLastIndex(
            one => trusted.Contains(one) && (one != path[0] || one.Subject == one.Issuer));
        _unknownIssuer = anchor < 0 ? path[^1].Issuer : null;
        _isRevoked = path.Any(revoked.Contains);

        List<Validity> chain = [Validity.Of(_leaf, Name), .. path.Skip(1).Select(OfAuthority)];
        _needed = chain[..(Math.Max(anchor, 0) + 1)];

        // A renewed CA may be listed beside its old certificate.
        _authorities = [.. authorities.Select(one => one.Certificate)
            .GroupBy(one => (one.Subject, one.GetPublicKeyString()))
            .Select(same => OfAuthority(same.MaxBy(one => one.NotAfter)!))];
        _all = [.. (anchor < 0 ? chain : _needed).Union(_authorities)];

        Validity OfAuthority(X509Certificate2 ca)
        {
            var file = authorities.FirstOrDefault(one => one.Certificate.Equals(ca)).File;
            return Validity.Of(ca, $"The CA certificate {ca.Subject} in {file ?? settings.Certificate}");
        }
    }

    /// <summary>The earliest end of the certificate, its chain and the trusted CAs.</summary>
    public DateTimeOffset FirstEnd => _all.Min(one => one.End);

    private string Name => $"The certificate in {_settings.Certificate}";

    /// <summary>Why the files cannot work, now or later; null if they can.</summary>
    public string? FaultAt(DateTimeOffset now, CertificateUse use)
    {
        if (!use.Dials && !use.Accepts) return null;
        if (_defect is not null) return $"{Name} has an invalid chain: {_defect}. Ask your CA for a new one.";
        if (_needed.Find(one => one.End < now) is { } expired) return expired.WarningAt(now);
        if (_authorities.All(one => one.End < now)) return _authorities[0].WarningAt(now);

        // Servers use a connection in both directions, so one usage is enough while the others have both.
        if (!use.IsPeer || !(_mayDial || _mayAccept)) return MissingUsage(use);
        return WrongHost(use);
    }

    /// <summary>Says which extended key usage the certificate lacks; null if none.</summary>
    public string? MissingUsage(CertificateUse use)
    {
        var missing = use.Dials && !_mayDial ? "clientAuth"
            : use.Accepts && !_mayAccept ? "serverAuth"
            : null;
        if (missing is null) return null;

        return $"{Name} lacks the extended key usage {missing}, or its CA does. " + (use.IsPeer
            ? "Servers connect to each other, so ask your CA for one with serverAuth and clientAuth."
            : "Ask your CA for one that has it.");
    }

    /// <summary>Why these files should not replace the ones in effect; null if they should.</summary>
    public string? RegressionFrom(CertificateReview current, DateTimeOffset now, CertificateUse use)
    {
        if (current.FaultAt(now, use) is not null) return null;

        var lostChain = current is { _unknownIssuer: null, _hasIssuers: true }
            && !_hasIssuers && _leaf.Issuer == current._leaf.Issuer;
        return FaultAt(now, use)
            ?? (current.MissingUsage(use) is null ? MissingUsage(use) : null)
            ?? (current.NotValidYet(now) is null ? NotValidYet(now) : null)
            ?? (current.WrongHost(use) is null ? WrongHost(use) : null)
            ?? (lostChain ? UnknownIssuer() : null);
    }

    /// <summary>The likely reason if a server refuses this process; null if none is known.</summary>
    public string? SuspicionAt(DateTimeOffset now) =>
        FaultAt(now, CertificateUse.Client) ?? NotValidYet(now) ?? Revoked() ?? UnknownIssuer();

    /// <summary>What others will probably refuse.</summary>
    public IEnumerable<string> Doubts(CertificateUse use) =>
        new[] { MissingUsage(use), Revoked(), use.IsPeer ? UnknownIssuer() : WrongHost(use) }
            .OfType<string>();

    /// <summary>A warning for each certificate that is not valid, or expires soon.</summary>
    public IEnumerable<string> ExpiryWarningsAt(DateTimeOffset now) =>
        _all.Select(one => one.WarningAt(now)).OfType<string>();

    /// <summary>The same warnings, with their severity.</summary>
    public IEnumerable<Problem> ProblemsAt(DateTimeOffset now) =>
        _all.Select(one => one.ProblemAt(now)).OfType<Problem>();

    private string? NotValidYet(DateTimeOffset now) => _needed.Find(one => now < one.Start)?.WarningAt(now);

    private string? Revoked() => _isRevoked ? $"{Name} is revoked (raft.tls.revoked). Replace it." : null;

    private string? UnknownIssuer() => _unknownIssuer is null
        ? null
        : $"{Name} has a chain that ends at the issuer {_unknownIssuer}, which is not in "
            + "raft.tls.authorities. Unless the others list that CA, append the intermediate CAs.";

    private string? WrongHost(CertificateUse use) =>
        !_settings.ChecksHost || use.Host is not { } host || CertificateHosts.Include(_leaf, host)
            ? null
            : $"{Name} does not name this server's host {host}: {CertificateHosts.Describe(_leaf)}. "
                + "Ask your CA for one that does, or correct raft.members.";

    private static (bool HasUsage, List<X509Certificate2> Path, string? Defect) BuildChain(
        OwnCertificate own, TrustedAuthorities trusted, string usage)
    {
        using var chain = new X509Chain { ChainPolicy = trusted.Policy() };
        chain.ChainPolicy.ExtraStore.AddRange(own.Issuers);
        chain.ChainPolicy.ApplicationPolicy.Add(new Oid(usage));
        chain.Build(own.Leaf);
        var defects = chain.ChainElements.SelectMany(element => element.ChainElementStatus
            .Where(status => (status.Status & Defects) != 0)
            .Select(status => $"{status.StatusInformation.Trim()} ({element.Certificate.Subject})"));
        return (
            !chain.ChainStatus.Any(status => status.Status.HasFlag(X509ChainStatusFlags.NotValidForUsage)),
            [own.Leaf, .. chain.ChainElements.Skip(1).Select(element => element.Certificate)],
            defects.FirstOrDefault());
    }
}
