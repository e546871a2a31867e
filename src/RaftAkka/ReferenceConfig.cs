using Akka.Configuration;
using RaftAkka.Protocol;
using RaftAkka.Settings;

namespace RaftAkka;

/// <summary>
/// RaftAkka's default settings for Akka and Raft, with the reason for each. Include them in the configuration
/// with which an actor system is created, because serializers and transport are created then.
/// </summary>
public static class ReferenceConfig
{
    /// <summary>
    /// <c>reference.conf</c> and the files beside it: for every actor system with a server or client of RaftAkka.
    /// The application's own settings take precedence: <c>own.WithFallback(ReferenceConfig.Default)</c>.
    /// </summary>
    public static Config Default { get; } = ReferenceFiles.Default;

    /// <summary>
    /// <c>node.conf</c> with <see cref="Default"/> as fallback: for an actor system that only runs a Raft
    /// server. End such a system with <c>Terminate</c>; a coordinated shutdown does not end it.
    /// </summary>
    public static Config Node { get; } = ReferenceFiles.Load("RaftAkka.node.conf").WithFallback(Default);

    /// <summary>
    /// <see cref="Node"/> plus the Akka.Remote settings for a server's address. This is all that an actor
    /// system named <c>raftakka</c> needs to run
    /// <see cref="RaftNode.Props(RaftNodeSettings, Func{IStateMachine})"/>.
    /// </summary>
    /// <param name="settings">The settings of the server.</param>
    /// <exception cref="RaftConfigurationException">
    /// The settings are invalid; the message lists the mistakes.
    /// </exception>
    public static Config ForNode(RaftNodeSettings settings)
    {
        ArgumentNullException.ThrowIfNull(settings);
        settings.Validate();
        settings = new AddressSearch().Resolve(settings, nameof(RaftNodeSettings));
        var paths = string.Join(", ", NodeRemoting.SelectedPaths(settings).Select(path => $"\"{path}\""));
        var stop = Units.Duration(NodeShutdown.BackupsLimit + NodeShutdown.FilesLimit);
        return ConfigurationFactory.ParseString($"""
            {NodeRemoting.Hocon(settings)}
            akka.loggers = ["RaftAkka.NodeLogger, RaftAkka"]
            akka.remote.trusted-selection-paths = [{paths}]
            akka.coordinated-shutdown.phases.before-actor-system-terminate.timeout = {stop}
            """).WithFallback(Node);
    }
}
