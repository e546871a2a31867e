using Akka.Actor;
using Akka.Configuration;
using RaftAkka.Settings;
using RaftAkka.Tcp;
using RaftAkka.Tls;

namespace RaftAkka.Hosting.Systems;

/// <summary>
/// Detects TLS settings in the top-level <c>raft</c> section that do not reach a journal, which has its own
/// section. A user can easily set up TLS at the top level, and believe that the journal is secured.
/// </summary>
internal static class TopLevelTls
{
    private const string AtTop = "at the top level of the application's HOCON";

    /// <param name="application">The application's actor system.</param>
    /// <param name="ofGroup">The group's HOCON.</param>
    /// <param name="path">The path of the section that holds the group's HOCON.</param>
    /// <exception cref="RaftConfigurationException">
    /// A setting at the top level does not apply to the group.
    /// </exception>
    public static void Check(ActorSystem application, Config ofGroup, string path)
    {
        if (MistakeOf(application, ofGroup, path) is { } mistake)
            throw new RaftConfigurationException($"The actor system '{application.Name}'", [mistake]);
    }

    private static string? MistakeOf(ActorSystem application, Config ofGroup, string path)
    {
        var config = application.Settings.Config;
        if (TlsSettings.UnusedKey(config) is { } key)
            return $"raft.tls.{key} {AtTop} has no effect. Move it to {path}.tls.";
        if (TlsSettings.From(config) is not { } top) return null;

        var isUsed = RemotingPorts.HasOwnTransport(application);
        var setting = top.HasSecret ? "secret" : "tls";

        // RequireTls = false does not suppress this error, because it may predate the attempt to turn TLS on.
        if (TlsSettings.From(ofGroup) is not { } group)
            return isUsed || TlsSettings.IsTurnedOff(ofGroup)
                ? null
                : $"raft.{setting} {AtTop} does not apply to Raft's port, which would have no TLS. Move "
                    + $"it to {path}.{setting}. If it is meant for something else, set "
                    + $"{path}.tls.enabled = off.";

        // One port that still accepts a revoked certificate is enough to defeat the revocation.
        if (!top.Authorities.Intersect(group.Authorities).Any()) return null;
        return (top.Revoked.Count, group.Revoked.Count) switch
        {
            ( > 0, 0) => $"raft.tls.revoked {AtTop} does not apply to Raft's port, which trusts the same CA. "
                + $"Set {path}.tls.revoked, too.",
            (0, > 0) when isUsed => $"{path}.tls.revoked does not apply to Akka.Remote's port, which trusts "
                + $"the same CA. Set raft.tls.revoked {AtTop}, too.",
            _ => null,
        };
    }
}
