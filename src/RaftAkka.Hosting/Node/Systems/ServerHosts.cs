using System.Net.Sockets;
using Akka.Configuration;
using RaftAkka.AkkaInternals;
using RaftAkka.Hosts;
using RaftAkka.Protocol.Membership;
using RaftAkka.Settings;
using RaftAkka.Telemetry;

namespace RaftAkka.Hosting.Systems;

/// <summary>
/// Gives a server its host: the one that already has its address in this process, or a new one. The
/// application's own actor system, if it has one, keeps its settings.
/// </summary>
internal static class ServerHosts
{
    private static readonly Lock Starting = new();

    /// <summary>Starts a host without remoting, which no other process can reach.</summary>
    public static HostShare WithoutPort(RaftNodeSettings server, Config config, HostOwner owner) =>
        Start($"{ForwardingLogger.Hocon}\nakka.actor.provider = local", server, config, owner);

    /// <param name="server">The server's settings.</param>
    /// <param name="config">Its HOCON settings, such as those of TLS.</param>
    /// <param name="owner">The application.</param>
    /// <param name="logger">The settings of the logger of a new host.</param>
    /// <exception cref="InvalidOperationException">
    /// The server cannot listen; the message says why.
    /// </exception>
    public static HostShare AtAddress(
        RaftNodeSettings server, Config config, HostOwner owner, string logger = ForwardingLogger.Hocon)
    {
        var address = server.Members.Single(member => member.Server == server.Server).Address;
        var cannotListen = $"Raft server {server.Server} cannot listen on {server.Listen ?? address}";
        try
        {
            lock (Starting)
            {
                var present = HostShare.All.Where(share => share.Host.IsAt(address)).ToList();
                if (present.Count > 0 && ConflictWith(present, server, config) is { } conflict)
                    throw new InvalidOperationException($"{cannotListen}: {conflict}");

                var joined =
                    present.Select(other => other.TryAdd(owner, server)).FirstOrDefault(one => one != null);
                var share = joined ?? Start($"{logger}\n{NodeRemoting.Hocon(server)}", server, config, owner);
                share.Host.Address = Addresses.Canonical(address);
                TrustSelections(share.Host, server);
                return share;
            }
        }
        catch (Exception e) when (SocketErrorIn(e) is { } refused)
        {
            throw new InvalidOperationException(
                $"{cannotListen}: {refused.Message}. The server did not start. Stop the process that has the "
                + "port, or correct the address in Members, or Listen.", e);
        }
    }

    /// <summary>The error of a socket among the causes of an exception; null if there is none.</summary>
    public static SocketException? SocketErrorIn(Exception exception) => exception switch
    {
        SocketException refused => refused,
        AggregateException many =>
            many.InnerExceptions.Select(SocketErrorIn).FirstOrDefault(refused => refused is not null),
        { InnerException: { } inner } => SocketErrorIn(inner),
        _ => null,
    };

    private static HostShare Start(Config decided, RaftNodeSettings server, Config config, HostOwner owner)
    {
        var all = decided.WithFallback(config).WithFallback(ReferenceConfig.Node);
        var share = HostShare.StartHost(NodeRemoting.SystemName, all, owner, server);
        share.Host.Asked = config;
        return share;
    }

    // Replace the set instead of mutating it, because Akka reads it for each message without a lock.
    private static void TrustSelections(RaftHost host, RaftNodeSettings server)
    {
        if (RemoteProvider.SettingsOf(host.System) is not { } remote) return;

        remote.TrustedSelectionPaths =
            [.. remote.TrustedSelectionPaths, .. NodeRemoting.SelectedPaths(server)];
    }

    private static string? ConflictWith(List<HostShare> present, RaftNodeSettings server, Config config)
    {
        var host = present[0].Host;
        var others = present.Select(share => share.Server).OfType<RaftNodeSettings>().ToList();
        if (others.Exists(other => other.Group == server.Group))
            return $"another server of a group \"{server.Group}\" has that address in this process. The "
                + "server did not start. Groups that share a port need different names: set Group "
                + "(raft.group).";
        if (others.Find(other => IsSameDirectory(other.DataDirectory, server.DataDirectory)) is { } twin)
            return $"the group \"{twin.Group}\" there has the same data directory. The server did not "
                + "start. Give it a directory of its own, such as "
                + $"{Path.Combine(server.DataDirectory, server.Group.Value)}.";

        var differences = HostSettings.Differences(host.Asked!, config).ToList();
        if (others.Exists(other => other.Listen != server.Listen)) differences.Add("raft.listen");
        if (others.Exists(other => other.ListenClients != server.ListenClients))
            differences.Add("raft.listen-clients");
        if (differences.Count > 0)
            return $"the group \"{server.Group}\" would share the port with a group in this process that "
                + $"differs in {string.Join(", ", differences)}. The server did not start. Give both groups "
                + "the same values, or different ports.";

        // Only the "raft" inbound filter knows a message's group, and so which access rules apply.
        return host.System.Settings.Config.GetString("akka.remote.dot-netty.tcp.inbound-messages") == "raft"
            ? null
            : "groups only share a port with akka.remote.dot-netty.tcp.inbound-messages = raft, the default. "
                + "The server did not start. Remove that setting, or give the groups different ports.";
    }

    private static bool IsSameDirectory(string one, string other) => Path.GetRelativePath(one, other) == ".";
}
