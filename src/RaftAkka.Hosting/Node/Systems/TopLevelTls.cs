using Akka.Actor;
using Akka.Configuration;
using RaftAkka.Settings;
using RaftAkka.Tcp;
using RaftAkka.Tls;

namespace RaftAkka.Hosting.Systems;

/// <summary>
/// The top-level <c>raft</c> of an application's HOCON does not reach a journal, which has its own section. A
/// user can easily secure the first, and believe that the second is safe.
/// </summary>
internal static class TopLevelTls
{
    private const string AtTop = "at the top level of the application's HOCON";

    /// <param name="application">The application's actor system.</param>
    /// <param name="ofGroup">The group's HOCON.</param>
    /// <param name="path">The section in which the user writes that.</param>
    /// <param name="rule">The group's rule.</param>
    /// <exception cref="RaftConfigurationException">A setting at the top level misses the group.</exception>
    public static void Check(ActorSystem application, Config ofGroup, string path, TlsRule rule)
    {
        if (MistakeOf(application, TlsSettings.From(ofGroup), path, rule) is { } mistake)
            throw new RaftConfigurationException($"The actor system '{application.Name}'", [mistake]);
    }

    private static string? MistakeOf(ActorSystem application, TlsSettings? group, string path, TlsRule rule)
    {
        var config = application.Settings.Config;
        if (TlsSettings.UnusedKey(config) is { } key)
            return $"raft.tls.{key} {AtTop} has no effect. Move it to {path}.tls.";
        if (TlsSettings.From(config) is not { } top) return null;

        var isUsed = RemotingPorts.HasOwnTransport(application);
        var setting = top.HasSecret ? "secret" : "tls";
        if (group is null)
            return isUsed || rule.HasOptedOut
                ? null
                : $"raft.{setting} {AtTop} does not apply to Raft's port, which would have no TLS. Move "
                    + $"it to {path}.{setting}. If it is meant for something else, set {rule.OptOut}.";

        // A revoked certificate needs only one port that still accepts it.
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
