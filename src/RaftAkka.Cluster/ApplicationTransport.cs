using Akka.Hosting;
using RaftAkka.Settings;

namespace RaftAkka.Cluster;

/// <summary>The settings behind <see cref="RaftClusterOptions.UseRaftTransport"/>.</summary>
internal static class ApplicationTransport
{
    private const string SslKey = "akka.remote.dot-netty.tcp.enable-ssl";

    // The thread that reads a socket also runs the actors of Akka.Remote, but none of the application's.
    private const string Choice = """
        akka.remote {
          dot-netty.tcp.transport-class = "RaftAkka.Tcp.TcpTransport, RaftAkka"
          use-dispatcher = akka.remote.raft-dispatcher
        }
        """;

    // An instance that is starting can be slow, so a handshake gets as long as Akka gives it with DotNetty.
    private const string Defaults = """
        akka.remote {
          dot-netty.tcp.handshake-timeout = 15 s
          raft-dispatcher {
            type = "RaftAkka.Dispatch.CallerRunsDispatcherConfigurator, RaftAkka"
            throughput = 100
          }
        }
        """;

    /// <exception cref="RaftConfigurationException">The application uses Akka's TLS.</exception>
    public static void AddTo(AkkaConfigurationBuilder builder)
    {
        // The transport also refuses a setting that comes later, but Akka wraps that exception three times.
        if (builder.Configuration.Value.GetBoolean(SslKey))
            throw new RaftConfigurationException("The option UseRaftTransport", [
                $"{SslKey} is on, but RaftAkka's transport does not use Akka's TLS settings. To keep the "
                + "encryption, set UseRaftTransport to false.",
            ]);

        builder.AddHocon(Choice, HoconAddMode.Prepend).AddHocon(Defaults, HoconAddMode.Append);
    }
}
