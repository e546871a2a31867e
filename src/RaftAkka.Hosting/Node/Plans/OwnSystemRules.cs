using Akka.Configuration;
using RaftAkka.Settings;
using RaftAkka.Tcp;
using RaftAkka.Tls;

namespace RaftAkka.Hosting.Plans;

/// <summary>
/// Finds settings that an actor system of our own would ignore, and mistakes in those of TLS.
/// </summary>
internal static class OwnSystemRules
{
    // Akka's settings that a host decides, and where the same is set instead.
    private static readonly (string Key, string Instead)[] Decided =
    [
        ("akka.remote.dot-netty.tcp.hostname", "Set Listen (raft.listen)"),
        ("akka.remote.dot-netty.tcp.port", "Set Listen (raft.listen)"),
        ("akka.remote.dot-netty.tcp.public-hostname", "Others use the address in Members (raft.members)"),
        ("akka.remote.dot-netty.tcp.public-port", "Others use the address in Members (raft.members)"),
        ("akka.loggers", "The application's loggers get the log"),
        ("akka.stdout-loglevel", "The application's loggers get the log"),
    ];

    /// <param name="config">The HOCON of all sources.</param>
    /// <param name="isLoneClient">Whether to check the certificate, too. A server does at its start.</param>
    /// <param name="mistakes">Gets the mistakes.</param>
    public static void Check(Config config, bool isLoneClient, List<string> mistakes)
    {
        mistakes.AddRange(Decided.Where(set => config.HasPath(set.Key))
            .Select(set => $"{set.Key} has no effect here. {set.Instead}."));
        mistakes.AddRange(TcpSettings.MistakesIn(config));
        try
        {
            TlsCredentials.Require(config);
            if (isLoneClient && mistakes.Count == 0)
                TlsCheck.Run(config, server: null, DateTimeOffset.UtcNow);
        }
        catch (RaftConfigurationException e)
        {
            mistakes.AddRange(e.Mistakes);
        }
    }
}
