using System.Net;
using System.Net.Sockets;
using Akka.Actor;
using Akka.Configuration;
using RaftAkka.Inbound;

namespace RaftAkka.Tcp;

/// <summary>Which incoming messages the transport passes to Akka.</summary>
internal enum InboundMessages
{
    /// <summary>All valid Akka.Remote messages, after a handshake.</summary>
    Any,

    /// <summary>Only Raft messages.</summary>
    Raft,

    /// <summary>Only Raft's replies to clients.</summary>
    Replies,

    /// <summary>All frames, without a check.</summary>
    Unchecked,
}

/// <summary>The settings in <c>akka.remote.dot-netty.tcp</c> that this transport uses.</summary>
internal sealed record TcpSettings
{
    private const int MinimumFrameBytesMax = 32_000;   // Akka's own minimum, for its own messages.

    // ip(7): .NET has no names for these constants.
    private const int SolIp = 0;
    private const int IpBindAddressNoPort = 24;

    /// <summary>The host name or IP address to listen on.</summary>
    public required string Hostname { get; init; }

    /// <summary>The port; 0 for any free port.</summary>
    public required int Port { get; init; }

    /// <summary>The host name or IP address that other systems connect to.</summary>
    public required string PublicHostname { get; init; }

    /// <summary>The port that other systems connect to; null if it is <see cref="Port"/>.</summary>
    public int? PublicPort { get; init; }

    /// <summary>The maximum frame size in bytes.</summary>
    public required int FrameBytesMax { get; init; }

    /// <summary>The time limit for opening a connection.</summary>
    public required TimeSpan ConnectTimeout { get; init; }

    /// <summary>The maximum number of connections that wait to be accepted.</summary>
    public required int Backlog { get; init; }

    /// <summary>Whether the frame length is little-endian.</summary>
    public required bool IsLittleEndian { get; init; }

    /// <summary>Whether host names resolve to IPv6 addresses.</summary>
    public required bool UsesIPv6 { get; init; }

    public required bool UsesNoDelay { get; init; }

    public required bool UsesKeepAlive { get; init; }

    public required bool ReusesAddress { get; init; }

    public required int SendBufferBytes { get; init; }

    public required int ReceiveBufferBytes { get; init; }

    /// <summary>Which incoming messages are accepted.</summary>
    public required InboundMessages Accepted { get; init; }

    /// <summary>Whether no messages but Raft's are accepted.</summary>
    public bool OnlyRaft => Accepted is InboundMessages.Raft or InboundMessages.Replies;

    /// <summary>Whether a server's connection must come from the host in its handshake.</summary>
    public required bool ChecksOrigin { get; init; }

    /// <summary>The maximum number of incoming connections.</summary>
    public required int ConnectionsMax { get; init; }

    /// <summary>The maximum number of incoming connections from one host.</summary>
    public required int ConnectionsPerHostMax { get; init; }

    /// <summary>
    /// The maximum number of incoming connections without a handshake. One host may have half of them.
    /// </summary>
    public required int HandshakesMax { get; init; }

    /// <summary>The time limit for the handshake of an incoming connection.</summary>
    public required TimeSpan HandshakeTimeout { get; init; }

    /// <summary>The maximum number of unsent bytes on one connection.</summary>
    public required long UnsentBytesMax { get; init; }

    /// <summary>The maximum number of unsent bytes on all connections.</summary>
    public required long UnsentBytesTotalMax { get; init; }

    /// <summary>The time after which a connection is closed if the other side reads nothing.</summary>
    public required TimeSpan SendTimeout { get; init; }

    /// <summary>The maximum number of bytes in incomplete frames on all connections.</summary>
    public required long IncompleteFrameBytesMax { get; init; }

    /// <summary>The time after which a silent connection is closed, slightly before Akka would close it.</summary>
    public TimeSpan SilenceTimeout { get; init; } = TimeSpan.MaxValue;

    public static TcpSettings From(Config config)
    {
        if (config.GetBoolean("enable-ssl", false))
            throw new ConfigurationException(
                "akka.remote.dot-netty.tcp.enable-ssl is on, but this transport does not use Akka's TLS settings. Configure raft.tls "
                + "instead; reference.conf describes it.");

        var hostname = config.GetString("hostname", "");
        if (string.IsNullOrWhiteSpace(hostname)) hostname = IPAddress.Any.ToString();
        var publicHostname = config.GetString("public-hostname", "");
        var publicPort = config.GetInt("public-port", 0);
        var frameBytesMax = (int)(config.GetByteSize("maximum-frame-size", null) ?? 128_000);
        if (frameBytesMax < MinimumFrameBytesMax)
            throw new ConfigurationException(
                $"akka.remote.dot-netty.tcp.maximum-frame-size is {frameBytesMax} bytes; the minimum is "
                    + $"{MinimumFrameBytesMax}.");

        return new TcpSettings
        {
            Hostname = hostname,
            Port = config.GetInt("port", 2552),
            PublicHostname = string.IsNullOrEmpty(publicHostname) ? hostname : publicHostname,
            PublicPort = publicPort > 0 ? publicPort : null,
            FrameBytesMax = frameBytesMax,
            ConnectTimeout = config.GetTimeSpan("connection-timeout", TimeSpan.FromSeconds(15)),
            Backlog = config.GetInt("backlog", 4096),
            IsLittleEndian = config.GetString("byte-order", "little-endian") != "big-endian",
            UsesIPv6 = config.GetBoolean("dns-use-ipv6", false),
            UsesNoDelay = config.GetBoolean("tcp-nodelay", true),
            UsesKeepAlive = config.GetBoolean("tcp-keepalive", true),
            ReusesAddress = config.GetString("tcp-reuse-addr", "off") switch
            {
                "on" => true,
                "off-for-windows" => !OperatingSystem.IsWindows(),
                _ => false,
            },
            SendBufferBytes = (int)(config.GetByteSize("send-buffer-size", null) ?? 0),
            ReceiveBufferBytes = (int)(config.GetByteSize("receive-buffer-size", null) ?? 0),
            Accepted = AcceptedBy(config),
            ChecksOrigin = config.GetBoolean("check-origin", true),
            ConnectionsMax = AtLeastOne(config, "connections-max", 5_000),
            ConnectionsPerHostMax = AtLeastOne(config, "connections-per-host-max", 2_500),
            HandshakesMax = AtLeastOne(config, "handshakes-max", 1_000),
            HandshakeTimeout = config.GetTimeSpan("handshake-timeout", TimeSpan.FromSeconds(1.5)),
            UnsentBytesMax = config.GetByteSize("unsent-bytes-max", null) ?? 36 * 1024 * 1024,
            UnsentBytesTotalMax = config.GetByteSize("unsent-bytes-total-max", null) ?? 64 * 1024 * 1024,
            SendTimeout = config.GetTimeSpan("send-timeout", TimeSpan.FromSeconds(15)),
            IncompleteFrameBytesMax = config.GetByteSize("incomplete-frame-bytes-max", null) ?? 32 * 1024 * 1024,
        };
    }

    /// <summary>
    /// The value for <see cref="SilenceTimeout"/>. Akka's failure detector closes a connection after the sum of two settings, and
    /// then keeps the peer's state for days.
    /// </summary>
    /// <param name="system">The actor system's configuration.</param>
    public static TimeSpan SilenceTimeoutOf(Config system)
    {
        var detector = system.GetConfig("akka.remote.transport-failure-detector");
        return detector is null
            ? TimeSpan.MaxValue
            : 0.9 * (detector.GetTimeSpan("heartbeat-interval") + detector.GetTimeSpan("acceptable-heartbeat-pause"));
    }

    /// <summary>The rules for incoming messages; null if all are accepted.</summary>
    /// <param name="own">The address of the transport.</param>
    /// <param name="isForClients">Whether only clients may connect.</param>
    /// <param name="system">The actor system's configuration.</param>
    public InboundRules? RulesAt(Address own, bool isForClients, Config system) => Accepted == InboundMessages.Unchecked
        ? null
        : new InboundRules(
            OnlyRaft, ChecksOrigin, new Address($"akka.{own.Protocol}", own.System, own.Host, own.Port),
            system.GetString("raft.group", "raft"))
        {
            IsForClients = isForClients,
            OnlyReplies = Accepted == InboundMessages.Replies,
            ServerSystem = system.GetString("raft.client.server-system", own.System),
        };

    private static InboundMessages AcceptedBy(Config config) => config.GetString("inbound-messages", "any") switch
    {
        "any" => InboundMessages.Any,
        "raft" => InboundMessages.Raft,
        "replies" => InboundMessages.Replies,
        "unchecked" => InboundMessages.Unchecked,
        var other => throw new ConfigurationException(
            $"akka.remote.dot-netty.tcp.inbound-messages is '{other}'; expected raft, replies, any or unchecked."),
    };

    private static int AtLeastOne(Config config, string key, int usual)
    {
        var number = config.GetInt(key, usual);
        return number >= 1
            ? number
            : throw new ConfigurationException($"akka.remote.dot-netty.tcp.{key} is {number}; the minimum is 1.");
    }

    /// <summary>Applies the socket options to a new connection.</summary>
    public void Prepare(Socket connection)
    {
        connection.NoDelay = UsesNoDelay;
        connection.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, UsesKeepAlive);
        if (SendBufferBytes > 0) connection.SendBufferSize = SendBufferBytes;
        if (ReceiveBufferBytes > 0) connection.ReceiveBufferSize = ReceiveBufferBytes;
    }

    /// <summary>
    /// Binds an outgoing connection to the address that this system listens on, which the other side expects
    /// (<see cref="ChecksOrigin"/>). Without this, the kernel may choose another address of the host.
    /// </summary>
    /// <param name="connection">A socket that is not connected yet.</param>
    /// <param name="own">The address that this system listens on.</param>
    /// <param name="to">The address that the socket will connect to.</param>
    public static void BindToOwnAddress(Socket connection, IPAddress own, IPAddress to)
    {
        if (own.AddressFamily != to.AddressFamily) return;
        if (own.Equals(IPAddress.Any) || own.Equals(IPAddress.IPv6Any)) return;
        // A loopback address has no route to other hosts.
        if (IPAddress.IsLoopback(own) && !IPAddress.IsLoopback(to)) return;

        // The kernel then chooses the port at connect, so binding does not reduce the number of possible
        // connections.
        if (OperatingSystem.IsLinux()) connection.SetRawSocketOption(SolIp, IpBindAddressNoPort, [1, 0, 0, 0]);
        connection.Bind(new IPEndPoint(own, 0));
    }
}
