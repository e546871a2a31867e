using Akka.Configuration;
using RaftAkka.Settings;

namespace RaftAkka.Tls;

/// <summary>Checks before a start that a server or client can work with its certificates.</summary>
internal static class TlsCheck
{
    /// <summary>Loads and validates all files in <c>raft.tls</c>.</summary>
    /// <param name="config">The configuration.</param>
    /// <param name="server">The settings of the server; null for a client.</param>
    /// <param name="now">The time.</param>
    /// <returns>Warnings; none if TLS is off.</returns>
    /// <exception cref="RaftConfigurationException">The files cannot work; the message says why.</exception>
    public static IReadOnlyList<string> Run(Config config, RaftNodeSettings? server, DateTimeOffset now)
    {
        if (TlsSettings.From(config) is not { } settings) return [];
        if (server is null) return Run(settings, CertificateUse.Client, now);

        SettingRules.Require("raft.tls", [.. settings.Access.Incomplete]);
        var use = CertificateUse.OfServer(server, server.Members.Count);
        var warnings = Run(settings, use, now, HasData(server.DataDirectory));
        return server.ListenClients is null
            ? warnings
            : [.. warnings.Union(Run(settings.ForClients(), CertificateUse.AddressForClients, now))];
    }

    private static List<string> Run(
        TlsSettings settings, CertificateUse use, DateTimeOffset now, bool hasData = false)
    {
        // A missing extended key usage does not stop a server that has data: it can work with only one of the
        // two usages, and the cluster may need its vote.
        var review = TlsCredentials.Require(settings).Review;
        return (review.FaultAt(now, use) ?? (hasData ? null : review.MissingUsage(use))) is { } fault
            ? throw new RaftConfigurationException("raft.tls", [fault])
            : [.. review.Doubts(use), .. review.ExpiryWarningsAt(now)];
    }

    private static bool HasData(string directory) =>
        new DirectoryInfo(directory) is { Exists: true } found
        && found.EnumerateFiles("*", new EnumerationOptions { IgnoreInaccessible = true }).Any();
}
