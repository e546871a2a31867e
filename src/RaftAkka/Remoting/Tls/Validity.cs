using System.Security.Cryptography.X509Certificates;
using RaftAkka.Telemetry;

namespace RaftAkka.Tls;

/// <summary>The time in which a certificate is valid.</summary>
/// <param name="Name">How messages call the certificate.</param>
/// <param name="Start">Its first valid moment.</param>
/// <param name="End">Its last valid moment.</param>
internal sealed record Validity(string Name, DateTimeOffset Start, DateTimeOffset End)
{
    private static readonly TimeSpan Notice = TimeSpan.FromDays(14);

    public static Validity Of(X509Certificate2 certificate, string name) =>
        new(name, certificate.NotBefore.ToUniversalTime(), certificate.NotAfter.ToUniversalTime());

    /// <summary>Why the certificate is not valid; null if it is.</summary>
    public string? FaultAt(DateTimeOffset now) =>
        now > End ? $"{Name} expired on {End:u}"
        : now < Start ? $"{Name} is not valid before {Start:u}"
        : null;

    /// <summary>A warning if the certificate is not valid, or expires soon.</summary>
    public string? WarningAt(DateTimeOffset now)
    {
        if (now < Start) return $"{FaultAt(now)}. Connections that need it fail until then. Check the clock.";
        if (now > End) return $"{FaultAt(now)}. New connections that need it fail. Replace it.";
        return End - now < Notice
            ? $"{Name} expires on {End:u}. Replace the file before then; no restart is needed."
            : null;
    }

    /// <summary>
    /// The warning as a problem. A certificate that is issued for a few days always expires soon, and is
    /// usually renewed with a third of its time left. So that is only a notice until its last quarter.
    /// </summary>
    public Problem? ProblemAt(DateTimeOffset now) =>
        WarningAt(now) is not { } warning ? null
        : now >= Start && End - now > (End - Start) / 4 ? ProblemCode.Certificate.Notice(warning)
        : ProblemCode.Certificate.Degraded(warning);
}
