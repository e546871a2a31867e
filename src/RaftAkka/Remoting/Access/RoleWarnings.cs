using System.Security.Cryptography.X509Certificates;
using Akka.Event;
using RaftAkka.Settings;
using RaftAkka.Telemetry;

namespace RaftAkka.Access;

/// <summary>
/// Akka.Remote's port of an application knows no roles, so it serves every certificate of a trusted CA. This
/// warns once of each certificate that may do less at Raft's port. Thread-safe.
/// </summary>
internal sealed class RoleWarnings(ILoggingAdapter log)
{
    private const int CertificatesMax = 1_000;

    private readonly Lock _gate = new();
    private readonly HashSet<string> _seen = [];

    // The port is open before the application's Raft groups start.
    private readonly List<(X509Certificate2 Certificate, string Caller)> _unchecked = [];
    private (AccessRules Rules, string Port)? _ofRaft;

    /// <summary>Call when Raft starts beside the actor system. The first call counts.</summary>
    /// <param name="rules">The access rules of Raft's port.</param>
    /// <param name="port">Akka.Remote's address, for messages.</param>
    public void CompareWith(AccessRules rules, string port)
    {
        // Only servers need the rules, so a client may not know them.
        if (rules.IsEmpty) return;

        lock (_gate)
        {
            _ofRaft ??= (rules, port);
            CheckAll();
        }
    }

    /// <summary>Call when a connection with a certificate has come in.</summary>
    public void OnAccepted(X509Certificate2 certificate, string caller)
    {
        lock (_gate)
        {
            if (_seen.Count >= CertificatesMax || !_seen.Add(certificate.Thumbprint)) return;

            // A copy, because the connection disposes of its certificate.
            _unchecked.Add((new X509Certificate2(certificate), caller));
            CheckAll();
        }
    }

    private void CheckAll()
    {
        if (_ofRaft is not var (rules, port)) return;

        foreach (var (certificate, caller) in _unchecked)
            using (certificate)
                if (rules.GrantOf(certificate) is { HasAllData: false } grant)
                    log.Warning(LogId.RolesNotApplied, "{0}", MessageText.Line(
                        $"Akka.Remote's port {port} serves the certificate {grant.Certificate} from "
                        + $"{caller}, although raft.tls.access gives it neither the role peer, nor read and "
                        + "write for all keys. That port has no roles, so the caller can do all that the "
                        + "application can. If it is no instance of yours, give that port a CA of its own, "
                        + "or a firewall."));
        _unchecked.Clear();
    }
}
