using System.Net.Sockets;
using RaftAkka.Hosting.Systems;
using RaftAkka.Settings;
using RaftAkka.Tool.Cli;

namespace RaftAkka.Tool.Node;

/// <summary>Distinguishes a node that failed from one that cannot start with its configuration.</summary>
internal static class NodeFailures
{
    /// <summary>Maps the failure of a running node to the exception that ends the subcommand.</summary>
    public static ToolException Explain(Exception cause) =>
        new(ConfigurationErrors.IsOfDirectory(cause) ? ExitCode.Usage : ExitCode.Failed, cause.Message, cause);

    /// <summary>Maps a startup failure of the actor system; null if only a bug can cause it.</summary>
    public static ToolException? ExplainStart(Exception exception, RaftNodeSettings settings)
    {
        if (exception is ToolException) return null;   // Its message is complete.
        return ServerHosts.SocketErrorIn(exception) is { } refused
            ? new ToolException(ExitCode.Usage, CannotListen(settings, refused), exception)
            : AkkaRefusals.Explain(exception);
    }

    private static string CannotListen(RaftNodeSettings settings, SocketException refused) =>
        $"Server {settings.Server} cannot listen on {settings.Listen ?? OwnAddress.Of(settings)}: {refused.Message}. "
        + refused.SocketErrorCode switch
        {
            SocketError.AddressAlreadyInUse =>
                "Another process already listens there, perhaps the same server. Stop that process, or change this "
                    + "server's address in the files of all servers.",
            SocketError.AccessDenied => "Ports below 1024 need administrator rights. Choose another port.",
            _ => "A server listens on its address in raft.members, or on raft.listen if others reach it through another "
                + "address (a container, a port mapping). Check that this is an address of this machine.",
        };
}
