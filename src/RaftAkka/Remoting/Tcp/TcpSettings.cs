using System.Net;
using System.Net.Sockets;
using Akka.Actor;
using Akka.Configuration;
using RaftAkka.Dispatch;
using RaftAkka.Hosts;
using RaftAkka.Inbound;
using RaftAkka.Settings;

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
    public const string Section = "akka.remote.dot-netty.tcp";

    /// <summary>The line of HOCON that chooses this transport.</summary>
    public const string OwnTransport = $"{Section}.transport-class = \"RaftAkka.Tcp.TcpTransport, RaftAkka\"";

    /// <summary>
    /// The setting that keeps the transport from listening if its address is 127.0.0.1 with port 0.
    /// </summary>
    public const string OnlyChosenPort = "only-chosen-port";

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

    /// <summary>
    /// False for a client without a port. Its address only identifies it: a multicast address, which nobody
    /// can dial.
    /// </summary>
    public bool Listens => !IsUnreachable
        && (PublicPort is null || !IPAddress.TryParse(PublicHostname, out var ip) || !ip.IsIPv6Multicast);

    /// <summary>Whether <see cref="OnlyChosenPort"/> keeps the port closed.</summary>
    private bool IsUnreachable { get; init; }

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

    /// <summary>Reads the transport's section.</summary>
    /// <exception cref="ConfigurationException">The settings have mistakes; the message lists them.</exception>
    public static TcpSettings From(Config config)
    {
        var mistakes = new List<string>();
        var settings = Read(new SettingReader(config.Root, Section, mistakes));
        return mistakes.Count == 0
            ? settings
            : throw new ConfigurationException(string.Join(' ', MessageText.Lines(mistakes)));
    }

    /// <summary>The mistakes in a whole configuration; none if it chooses another transport.</summary>
    public static IReadOnlyList<string> MistakesIn(Config config)
    {
        var tcp = new SettingReader(config.GetValue(Section), Section, []);
        if (tcp.Text("transport-class")?.StartsWith("RaftAkka.", StringComparison.Ordinal) is not false) Read(tcp);
        return tcp.Mistakes;
    }

    private static TcpSettings Read(SettingReader tcp)
    {
        if (tcp.Boolean("enable-ssl", false))
            tcp.Refuse(
                "enable-ssl",
                "is on, but this transport does not use Akka's TLS settings. Configure raft.tls instead. "
                    + "With WithRaftCluster, set UseRaftTransport to false, which keeps Akka's TLS.");

        // Refuse an empty value, as from an unset variable: the default accepts more messages than a node
        // should.
        if (tcp.Find("inbound-messages") is not null) tcp.RequiredText("inbound-messages", "raft");

        var hostname = tcp.Text("hostname") ?? IPAddress.Any.ToString();
        var (port, publicPort) = (tcp.Count("port", 2552), tcp.Count("public-port", 0));
        var isUnreachable = tcp.Boolean(OnlyChosenPort, false) && (hostname, port) is ("127.0.0.1", 0);
        if (isUnreachable) publicPort = 1;   // Akka would treat port 0 as no port.
        var frameBytesMax = tcp.Bytes("maximum-frame-size", 128_000);
        if (frameBytesMax < MinimumFrameBytesMax)
            tcp.Refuse("maximum-frame-size", $"is {frameBytesMax} bytes; the minimum is {MinimumFrameBytesMax}.");

        return new TcpSettings
        {
            Hostname = hostname,
            Port = port,
            IsUnreachable = isUnreachable,
            PublicHostname = tcp.Text("public-hostname") ?? hostname,
            PublicPort = publicPort > 0 ? publicPort : null,
            FrameBytesMax = frameBytesMax,
            ConnectTimeout = TimeLimit(tcp, "connection-timeout", seconds: 15),
            Backlog = tcp.Count("backlog", 4096),
            IsLittleEndian = tcp.OneOf("byte-order", true, ("little-endian", true), ("big-endian", false)),
            UsesIPv6 = tcp.Boolean("dns-use-ipv6", false),
            UsesNoDelay = tcp.Boolean("tcp-nodelay", true),
            UsesKeepAlive = tcp.Boolean("tcp-keepalive", true),
            ReusesAddress = tcp.Text("tcp-reuse-addr") == "off-for-windows"
                ? !OperatingSystem.IsWindows()
                : tcp.Boolean("tcp-reuse-addr", false),
            SendBufferBytes = tcp.Bytes("send-buffer-size", 0),
            ReceiveBufferBytes = tcp.Bytes("receive-buffer-size", 0),
            Accepted = tcp.OneOf(
                "inbound-messages", InboundMessages.Any,
                ("raft", InboundMessages.Raft), ("replies", InboundMessages.Replies),
                ("any", InboundMessages.Any), ("unchecked", InboundMessages.Unchecked)),
            ChecksOrigin = tcp.Boolean("check-origin", true),
            ConnectionsMax = AtLeastOne(tcp, "connections-max", 5_000),
            ConnectionsPerHostMax = AtLeastOne(tcp, "connections-per-host-max", 2_500),
            HandshakesMax = AtLeastOne(tcp, "handshakes-max", 1_000),
            HandshakeTimeout = TimeLimit(tcp, "handshake-timeout", seconds: 1.5),
            UnsentBytesMax = tcp.LongBytes("unsent-bytes-max", 36 << 20),
            UnsentBytesTotalMax = tcp.LongBytes("unsent-bytes-total-max", 64 << 20),
            SendTimeout = TimeLimit(tcp, "send-timeout", seconds: 15),
            IncompleteFrameBytesMax = tcp.LongBytes("incomplete-frame-bytes-max", Math.Max(32 << 20, 8L * frameBytesMax)),
        };
    }

    /// <summary>
    /// The value for <see cref="SilenceTimeout"/>: slightly less than the heartbeat interval plus the
    /// acceptable pause. After that sum, Akka's failure detector closes the connection, and keeps the peer's
    /// state for days.
    /// </summary>
    /// <param name="system">The actor system's configuration.</param>
    public static TimeSpan SilenceTimeoutOf(Config system)
    {
        var detector = system.GetConfig("akka.remote.transport-failure-detector");
        return detector is null
            ? TimeSpan.MaxValue
            : 0.9 * (detector.GetTimeSpan("heartbeat-interval") + detector.GetTimeSpan("acceptable-heartbeat-pause"));
    }

    /// <summary>
    /// Whether the callbacks of an open connection run only RaftAkka's code, or may run the application's.
    /// </summary>
    /// <param name="isOwnProcess">Whether this is one of our executables.</param>
    public SocketWork WorkIn(bool isOwnProcess) =>
        Accepted == InboundMessages.Replies || (Accepted == InboundMessages.Raft && isOwnProcess)
            ? SocketWork.Own
            : SocketWork.Application;

    /// <summary>The rules for incoming messages; null if all are accepted.</summary>
    /// <param name="own">The address of the transport.</param>
    /// <param name="isForClients">Whether only clients may connect.</param>
    /// <param name="system">The actor system.</param>
    public InboundRules? RulesAt(Address own, bool isForClients, ActorSystem system)
    {
        if (Accepted == InboundMessages.Unchecked) return null;

        var group = system.Settings.Config.GetString("raft.group", "raft");
        return new InboundRules(OnlyRaft, ChecksOrigin, new Address($"akka.{own.Protocol}", own.System, own.Host, own.Port), group)
        {
            IsForClients = isForClients,
            OnlyReplies = Accepted == InboundMessages.Replies,
            ServerSystem = system.Settings.Config.GetString("raft.client.server-system", own.System),
            Hosted = RaftHost.Of(system).Groups,
        };
    }

    // As in all of Akka's sections, a bare number is in milliseconds. "infinite" becomes 24 days, which every
    // timer accepts.
    private static TimeSpan TimeLimit(SettingReader tcp, string key, double seconds) =>
        Spelling.IsSame(tcp.Text(key) ?? "", "infinite")
            ? TimeSpan.FromDays(24)
            : tcp.Duration(key, TimeSpan.FromSeconds(seconds), defaultUnit: "ms");

    private static int AtLeastOne(SettingReader tcp, string key, int usual)
    {
        var number = tcp.Count(key, usual);
        if (number < 1) tcp.Refuse(key, $"is {number}; the minimum is 1.");
        return number;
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
        try
        {
            connection.Bind(new IPEndPoint(own, 0));
        }
        catch (SocketException e) when (e.SocketErrorCode == SocketError.AddressNotAvailable)
        {
            return;   // The machine has lost that address. A client can connect from any other.
        }
    }
}
