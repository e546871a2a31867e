using Akka.Hosting;
using RaftAkka.Cluster.Aggregates.Sharding;
using RaftAkka.Cluster.Groups;
using RaftAkka.Settings;
using RaftAkka.Tcp;
using RaftAkka.Tls;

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

    /// <summary>Chooses the transport if the option or a secret asks for it.</summary>
    /// <param name="builder">The builder of the application's actor system.</param>
    /// <param name="section">The node's settings.</param>
    /// <param name="option">The option's value.</param>
    /// <exception cref="RaftConfigurationException">Other settings exclude the transport.</exception>
    public static void AddTo(AkkaConfigurationBuilder builder, ClusterSection section, bool? option)
    {
        if (SecretSettings.IsSet(section.Secret.Config)) AddSecret(builder, section, option);
        else if (option != true) return;

        // Check early. The transport also rejects this setting if it is added later, but Akka wraps that
        // exception three times.
        if (builder.Configuration.Value.GetBoolean(SslKey))
            throw new RaftConfigurationException("The option UseRaftTransport", [
                $"{SslKey} is on, but RaftAkka's transport does not use Akka's TLS settings. To keep the "
                + "encryption, set UseRaftTransport to false.",
            ]);

        builder.AddHocon(Choice, HoconAddMode.Prepend).AddHocon(Defaults, HoconAddMode.Append);
        if (string.IsNullOrEmpty(builder.Configuration.Value.GetString(RegionDispatcher.Key)))
            builder.AddHocon(RegionDispatcher.Hocon, HoconAddMode.Prepend);
    }

    /// <summary>
    /// Keeps Akka.Remote's port closed on an instance without servers, unless the application chooses a port.
    /// Such an instance has no peers, so only other users of the machine would connect. Akka's own transport
    /// cannot leave its port closed.
    /// </summary>
    public static void CloseUnlessChosen(AkkaConfigurationBuilder builder, bool? option)
    {
        var present = builder.Configuration.Value;
        var hasPort = present.GetInt($"{TcpSettings.Section}.port") > 0;
        if (option == false || hasPort || present.GetBoolean(SslKey)) return;

        builder.AddHocon(
            $"{TcpSettings.OwnTransport}\n{TcpSettings.Section}.{TcpSettings.OnlyChosenPort} = on",
            HoconAddMode.Append);
    }

    private static void AddSecret(AkkaConfigurationBuilder builder, ClusterSection section, bool? option)
    {
        var mistakes = new List<string>();
        if (option == false)
            mistakes.Add(
                "UseRaftTransport is false, but only RaftAkka's transport can secure Akka.Remote's port with "
                + "a secret. Remove that option, or the secret.");
        if (builder.Configuration.Value.GetBoolean(SslKey))
            mistakes.Add(
                $"{SslKey} is on, but a secret brings its own TLS. Turn it off, or remove the secret.");
        SettingRules.Require("The secret", mistakes);

        // The transport reads the secret from the top level of the config. Validate it now, because Akka
        // would wrap the transport's exceptions.
        builder.AddHocon(section.Secret.Config, HoconAddMode.Prepend);
        TlsSettings.From(builder.Configuration.Value);
    }
}
