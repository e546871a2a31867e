using System.Collections.Concurrent;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using Akka.Remote.Transport;
using RaftAkka.Access;
using RaftAkka.Dispatch;
using RaftAkka.Hosts;
using RaftAkka.Inbound;
using RaftAkka.Platform;
using RaftAkka.Telemetry;
using RaftAkka.Tls;
using RaftAkka.Wire;

namespace RaftAkka.Tcp;

/// <summary>
/// An Akka.Remote transport over plain TCP sockets. It replaces the DotNetty transport and has the same wire
/// format, so the two can talk to each other. The thread that gets a socket's event handles the message
/// (<see cref="SocketThreads"/>), runs the actors that it reaches and sends their output together (<see
/// cref="RunQueue"/>). With a secret or <c>raft.tls</c>, connections start with a mutual TLS handshake.
/// </summary>
/// <remarks>Akka.Remote creates it, by its name in <c>akka.remote.dot-netty.tcp.transport-class</c>.</remarks>
internal class TcpTransport : Transport, IDisposable
{
    // How long a half-closed connection waits for the other side to close.
    private static readonly TimeSpan LingerTimeout = TimeSpan.FromSeconds(1);

    // A live peer closes within milliseconds, so shutdown waits at most this long for a dead one.
    private static readonly TimeSpan DrainTimeout = TimeSpan.FromMilliseconds(200);

    private static readonly TimeSpan AcceptRetryDelay = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan AcceptWarningInterval = TimeSpan.FromMinutes(1);

    private readonly ConcurrentDictionary<TcpConnection, Socket> _connections = [];
    private readonly TaskCompletionSource<IAssociationEventListener> _listener = new();
    private readonly TaskCompletionSource _allClosed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TlsHandshakes? _tls;
    private readonly AccessRules? _access;
    private readonly bool _isForClients;
    private readonly ConnectionLimits _limits;
    private readonly FileReserve _files;
    private readonly ClaimedAddresses _claims;
    private readonly Dialer _dialer;
    private readonly Lock _checking = new();
    private InboundRules? _rules;
    private ICancelable? _checkTimer;
    private ICancelable? _expiryTimer;
    private TimeSpan _lastCheck;
    private long _unsent;
    private long _input;
    private Socket? _listenSocket;
    private IPAddress _listensOn = IPAddress.Any;
    private volatile bool _isShutDown;

    public TcpTransport(ActorSystem system, Config config)
        : this(system, config, TlsSettings.OfStarting(system.Settings.Config), isForClients: false)
    {
    }

    /// <param name="system">The actor system.</param>
    /// <param name="config">The transport's settings.</param>
    /// <param name="tls">The settings of TLS; null for none.</param>
    /// <param name="isForClients">Whether only clients may connect.</param>
    protected TcpTransport(ActorSystem system, Config config, TlsSettings? tls, bool isForClients)
    {
        LoggedSecrets.Prevent(system.Settings.Config);
        (System, Config, _isForClients) = (system, config, isForClients);
        Log = Logging.GetLogger(system, typeof(TcpTransport));
        _claims = RaftHost.Of(system).Claims;
        Settings = TcpSettings.From(config) with { SilenceTimeout = TcpSettings.SilenceTimeoutOf(system.Settings.Config) };
        Warnings = new RemoteWarnings(Log, () => system.Scheduler.MonotonicClock);
        _limits = new ConnectionLimits(Settings.ConnectionsMax, Settings.ConnectionsPerHostMax, Settings.HandshakesMax);
        _files = new FileReserve(LibC.OpenFilesMax, Warnings)
        {
            Displacing = socket => _connections.FirstOrDefault(one => one.Value == socket).Key?.Close(DisassociateInfo.Shutdown),
        };
        if (tls is not null)
            _tls = new TlsHandshakes(tls, RaftHost.Of(system).Certificates.Load(tls, isForClients, Log));
        _access = tls?.Access;
        var ofDials = new RemoteWarnings(Log, () => system.Scheduler.MonotonicClock);
        _dialer = new Dialer(Settings, _tls, RaftHost.Of(system).Dials, ofDials, AfterAsync);

        // The scheme is "tcp" with TLS, too, so that a server's address does not depend on encryption.
        SchemeIdentifier = "tcp";
        MaximumPayloadBytes = Settings.FrameBytesMax;
    }

    /// <summary>The interval at which the certificate's expiry is checked.</summary>
    public static TimeSpan ExpiryCheckInterval { get; } = TimeSpan.FromDays(1);

    /// <summary>The interval at which connections are checked for timeouts.</summary>
    public static TimeSpan CheckInterval { get; } = TimeSpan.FromMilliseconds(500);

    internal TcpSettings Settings { get; }

    internal ILoggingAdapter Log { get; }

    internal RemoteWarnings Warnings { get; }

    internal ReadHandoffs Handoffs { get; } = new();

    internal FrameSplicer? Splicer { get; private set; }

    internal AddressAliases Aliases => RaftHost.Of(System).Aliases;

    internal HostLookups HostLookups { get; init; } = new(Dns.GetHostAddressesAsync);

    /// <summary>The number of incoming connections.</summary>
    internal int Incoming => _limits.Connections;

    /// <summary>The number of unsent bytes on all connections.</summary>
    internal long Unsent => Interlocked.Read(ref _unsent);

    internal bool HoldsTooMuchUnsent => Interlocked.Read(ref _unsent) > Settings.UnsentBytesTotalMax;

    internal bool HoldsTooMuchInput => Interlocked.Read(ref _input) > Settings.IncompleteFrameBytesMax;

    public override bool IsResponsibleFor(Address remote) => true;

    public override async Task<(Address, TaskCompletionSource<IAssociationEventListener>)> Listen()
    {
        if (Settings.Listens) _listenSocket = await ListenSocket.OpenAsync(Settings).ConfigureAwait(false);
        _ = SocketThreads.Shared;   // Create them now, while the process has free file descriptors.
        var place = (IPEndPoint?)_listenSocket?.LocalEndPoint;
        _listensOn = place?.Address ?? IPAddress.Any;
        var port = Settings.PublicPort ?? place!.Port;
        var own = new Address(SchemeIdentifier, System.Name, HostNames.InAddress(Settings.PublicHostname), port);
        _rules = Settings.RulesAt(own, _isForClients, System);
        Splicer = FrameSplicer.TryStart(System);
        _lastCheck = System.Scheduler.MonotonicClock;
        _checkTimer = System.Scheduler.RunOnPoolEvery(CheckInterval, CheckAllTimeouts, Log);
        if (_tls is not null)   // On the pool, as it reads files.
            _expiryTimer = System.Scheduler.RunOnPoolEvery(ExpiryCheckInterval, _tls.WarnOfExpiry, Log);

        // Connections that arrive before Akka has set the listener wait in the backlog.
        if (_listenSocket is not null) _ = AcceptAllAsync(_listenSocket);
        return (own, _listener);
    }

    public override async Task<AssociationHandle> Associate(Address remoteAddress)
    {
        var hasServer = RaftHost.Of(System).Groups.HasServer;
        var link = Handoffs.Add(remoteAddress, isIncoming: false, hasServer && _rules?.IsClient(remoteAddress) == true);

        // Bind to the listening address only if the other side treats this system as a server. Only then does
        // it check where the connection comes from.
        var source = hasServer || remoteAddress.System == System.Name ? _listensOn : IPAddress.Any;
        Socket? socket = null;
        try
        {
            ObjectDisposedException.ThrowIf(_isShutDown, this);
            (socket, var tls, var host) = await _dialer.ConnectAsync(remoteAddress, source).ConfigureAwait(false);
            var connection = Connect(socket, tls, remoteAddress, host, isIncoming: false);
            connection.Attach(link);
            return Settings.Listens ? connection : new RoamingConnection(connection);
        }
        catch (Exception e)
        {
            socket?.Dispose();
            Handoffs.Remove(link, wasUsed: false);
            Aliases.OnUnreachable(remoteAddress);
            throw _dialer.OnFailure(e, remoteAddress);
        }
    }

    public override async Task<bool> Shutdown()
    {
        System.EventStream.Publish(new TransportStopped());
        Dispose();
        foreach (var connection in _connections.Keys) connection.Disassociate(nameof(Shutdown), Log);
        if (_connections.IsEmpty) _allClosed.TrySetResult();

        // Wait briefly, so that live peers can read the disassociate message.
        await Task.WhenAny(_allClosed.Task, AfterAsync(DrainTimeout)).ConfigureAwait(false);
        foreach (var connection in _connections.Keys) connection.Close(DisassociateInfo.Shutdown);
        return true;
    }

    public override Task<bool> ManagementCommand(object message)
    {
        if (message is not ForceDisassociate { Address: var peer }) return Task.FromResult(false);

        foreach (var connection in _connections.Keys) connection.CloseIfOnlyRaftWith(peer);
        return Task.FromResult(true);
    }

    /// <summary>Stops accepting connections. <see cref="Shutdown"/> also closes the open ones.</summary>
    public void Dispose()
    {
        _isShutDown = true;
        _checkTimer?.Cancel();
        _expiryTimer?.Cancel();
        if (_listenSocket is not null) ListenSocket.Close(_listenSocket);
    }

    /// <summary>Call when a connection has closed.</summary>
    internal void Forget(TcpConnection connection)
    {
        if (_connections.TryRemove(connection, out _) && connection.IsIncoming)
            _limits.Remove(connection.Host, connection.Identity, connection.HasHandshake);
        if (connection.Origin is { } origin) _claims.Release(origin, connection);
        if (!_isShutDown && connection is { IsIncoming: false, HasHandshake: false })
            _dialer.OnNoAnswer(connection.RemoteAddress, connection.OwnReason);
        if (!_isShutDown) connection.Detach();
        if (_isShutDown && _connections.IsEmpty) _allClosed.TrySetResult();
    }

    /// <summary>Call when a connection's first frame has arrived.</summary>
    /// <returns>Why the connection must close; null if it may continue.</returns>
    internal string? OnHandshake(TcpConnection connection)
    {
        _dialer.OnAnswer(connection is { IsIncoming: true, Origin: { } peer } ? peer : connection.RemoteAddress);
        if (!connection.IsIncoming) return null;

        _limits.OnHandshake(connection.Host);
        if (_connections.TryGetValue(connection, out var socket))
        {
            // Clients may use a little of the file descriptor reserve, so that 'raftakka status' still works
            // when another port has used up the other descriptors.
            var isPeer = !_isForClients && (connection.Origin is not { } from || _rules!.IsPeer(from));
            if (!isPeer && _files.RefusalOf(socket, share: 0.25) is { } full) return $"is a client, but {full}";
            _files.Keep(socket);
        }

        if (_tls is not { TellsIdentity: true } || connection.Origin is not { } origin || _rules!.IsServer(origin))
            return null;

        var refusal = _claims.TryClaim(origin, connection, connection.Identity, connection.Host);
        if (!_connections.ContainsKey(connection)) _claims.Release(origin, connection);   // It has closed meanwhile.
        return refusal;
    }

    /// <summary>Adds to the count of unsent bytes on all connections.</summary>
    internal void CountUnsent(long change) => Interlocked.Add(ref _unsent, change);

    /// <summary>Adds to the count of bytes in receive buffers.</summary>
    internal void CountInput(long change) => Interlocked.Add(ref _input, change);

    /// <summary>
    /// Frees memory: closes one connection of the certificate or host with the most unsent bytes.
    /// </summary>
    internal void CloseSlowestReader() =>
        ConnectionLimits.Worst(_connections.Keys, one => one.Unsent, one => one.StalledChecks)?.CloseAsSlowReader();

    /// <summary>
    /// Frees memory: closes one connection of the certificate or host with the most bytes in incomplete
    /// frames.
    /// </summary>
    internal void CloseMostIncomplete() =>
        ConnectionLimits.Worst(_connections.Keys, one => one.Input, one => one.SilentChecks)?.CloseAsIncomplete();

    /// <summary>Closes a half-closed connection after the linger timeout, unless the other side closes first.</summary>
    internal void CloseAfterLinger(TcpConnection connection)
    {
        try
        {
            System.Scheduler.RunAfter(LingerTimeout, () => connection.Close(DisassociateInfo.Unknown));
        }
        catch (SchedulerException)
        {
            connection.Close(DisassociateInfo.Unknown);   // The actor system is terminating.
        }
    }

    private async Task AcceptAllAsync(Socket listenSocket)
    {
        var listener = await _listener.Task.ConfigureAwait(false);
        var quietUntil = TimeSpan.Zero;
        while (!_isShutDown)
        {
            Socket? socket = null;
            try
            {
                socket = await listenSocket.AcceptAsync().ConfigureAwait(false);
                Admit(socket, listener);
            }
            catch (Exception e)
            {
                socket?.Dispose();
                if (_isShutDown) return;

                // Either the caller closed before it was accepted, or the process has no free file
                // descriptor. The latter lasts until one is free, so wait before the next attempt.
                if (System.Scheduler.MonotonicClock >= quietUntil)
                {
                    Log.Warning(LogId.TransportFailed, "{0}", FileReserve.AcceptFailure(e));
                    quietUntil = System.Scheduler.MonotonicClock + AcceptWarningInterval;
                }

                await AfterAsync(AcceptRetryDelay).ConfigureAwait(false);
            }
        }
    }

    private void Admit(Socket socket, IAssociationEventListener listener)
    {
        var caller = (IPEndPoint)socket.RemoteEndPoint!;
        var host = CallerHost.Of(caller.Address);
        if ((_files.TryAddGuest(socket, host) ?? _limits.TryAdd(host)) is { } full)
        {
            socket.Dispose();
            Warnings.Warn(host, $"A connection from {caller} was refused: {full}.");
            return;
        }

        // The accept loop does not wait for the TLS handshake.
        if (_tls is null) Announce(socket, tls: null, host, caller, listener);
        else _ = AdmitAfterHandshakeAsync(_tls, socket, host, caller, listener);
    }

    private async Task AdmitAfterHandshakeAsync(
        TlsHandshakes tls, Socket socket, IPAddress host, IPEndPoint caller, IAssociationEventListener listener)
    {
        using var timeout = new CancellationTokenSource(Settings.HandshakeTimeout);
        SslStream stream;
        try
        {
            Settings.Prepare(socket);   // First, or Nagle's algorithm delays the handshake.
            stream = await tls.AcceptAsync(socket, timeout.Token).ConfigureAwait(false);
        }
        catch (Exception e)
        {
            var why = e is OperationCanceledException
                ? $"no TLS handshake within {Settings.HandshakeTimeout.TotalSeconds:0.#} s"
                : e.Message;
            socket.Dispose();
            _limits.Remove(host, identity: null, hadHandshake: false);
            if (!_isShutDown) Warnings.Warn(host, $"The connection from {caller} was closed: {why}.");
            return;
        }

        try
        {
            Announce(socket, stream, host, caller, listener);
        }
        catch (Exception e)
        {
            Log.Error(LogId.TransportFailed, e, "The connection from {0} was closed after an internal error.", caller);
        }
    }

    private void Announce(Socket socket, SslStream? tls, IPAddress host, IPEndPoint caller, IAssociationEventListener listener)
    {
        TcpConnection connection;
        try
        {
            if (tls is null) Settings.Prepare(socket);
            var address = new Address(SchemeIdentifier, System.Name, HostNames.InAddress(caller.Address.ToString()), caller.Port);
            connection = Connect(socket, tls, address, host, isIncoming: true);
        }
        catch
        {
            socket.Dispose();
            _limits.Remove(host, identity: null, hadHandshake: false);
            throw;
        }

        listener.Notify(new InboundAssociation(connection));
    }

    private void CheckAllTimeouts()
    {
        // Checks are queued on the thread pool, like the sockets' work. After a pause they arrive in a burst,
        // so run only the first one.
        lock (_checking)
        {
            var now = System.Scheduler.MonotonicClock;
            if (now - _lastCheck < CheckInterval / 2) return;

            _lastCheck = now;
            if (!_isForClients) Splicer?.Expire();   // A server's two transports share the messages.
            foreach (var connection in _connections.Keys) connection.CheckTimeouts();
            if (!Settings.Listens)
                foreach (var (connection, socket) in _connections) RoamingConnection.CloseIfLeftBehind(connection, socket);
        }
    }

    internal Task AfterAsync(TimeSpan time) => System.Scheduler.AfterAsync(time);

    private TcpConnection Connect(Socket socket, SslStream? tls, Address remote, IPAddress host, bool isIncoming)
    {
        var port = ((IPEndPoint)socket.LocalEndPoint!).Port;
        var local = new Address(SchemeIdentifier, System.Name, HostNames.InAddress(Settings.Hostname), port);
        var caller = isIncoming ? ((IPEndPoint)socket.RemoteEndPoint!).Address : null;
        var certificate = tls?.RemoteCertificate as X509Certificate2;
        var grant = certificate is null ? null : _access?.GrantOf(certificate);
        var isNamed = grant is not null && _tls!.TellsIdentity;
        var identity = isNamed ? grant!.Certificate : host.ToString();
        var access = new AccessCheck(identity, grant, _isForClients) { Certificate = certificate };
        var gate = _rules is null
            ? null
            : new InboundGate(_rules, caller, access, _tls is { ChecksHost: true } ? certificate : null);
        var watch = tls is SocketTlsStream stream ? stream.Encrypted.Watch : SocketWatch.TryCreate(socket);
        watch?.Work = Settings.WorkIn(OwnProcess.IsDeclared);
        ByteChannel channel = tls is not null ? new TlsChannel(socket, tls)
            : watch is not null ? new WatchedChannel(watch)
            : new PlainChannel(socket);
        var connection = new TcpConnection(channel, local, remote, host, this, gate)
        {
            Identity = identity, IsIncoming = isIncoming,
        };
        var isOneTooMany = isIncoming && _limits.Exceeds(identity);
        _connections[connection] = socket;
        if (isOneTooMany) connection.CloseAsOneTooMany();
        if (tls is SocketTlsStream { Peer: { } peer })
            RaftHost.Of(System).Connections.Add(new(
                peer, () => _connections.ContainsKey(connection), connection.WarnAndClose, isIncoming && !Settings.OnlyRaft));
        if (_isShutDown) connection.Close(DisassociateInfo.Shutdown);
        return connection;
    }
}
