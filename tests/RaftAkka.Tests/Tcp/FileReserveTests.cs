using System.Net;
using System.Net.Sockets;
using RaftAkka.Tcp;
using RaftAkka.Testing;

namespace RaftAkka.Tests.Tcp;

[Needs(Need.Sockets)]
public sealed class FileReserveTests : IDisposable
{
    private static readonly IPAddress Ann = IPAddress.Parse("10.0.0.1");
    private static readonly IPAddress Bea = IPAddress.Parse("10.0.0.2");

    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly List<Socket> _sockets = [];
    private readonly FileReserve _files;
    private long _limit;

    public FileReserveTests()
    {
        _files = new FileReserve(() => _limit, warnings: null);
        _listener.Start();
    }

    [FactOn(Systems.Unix)]
    public void A_client_gets_no_descriptor_of_the_last_quarter()
    {
        var socket = Accept();

        _limit = 2 * socket.Handle;
        Assert.Null(_files.RefusalOf(socket));

        _limit = PutsIntoReserve(socket);
        Assert.Contains($"its limit of {_limit} open files", _files.RefusalOf(socket));
        Assert.Contains("ulimit -n", _files.RefusalOf(socket));
    }

    [FactOn(Systems.Unix)]
    public void Nobody_gets_the_very_last_descriptors()
    {
        var socket = Accept();
        _limit = socket.Handle + 1;

        Assert.Contains("open files", _files.TryAddGuest(socket, Ann));
    }

    [FactOn(Systems.Unix)]
    public void A_flood_from_one_host_displaces_only_its_own_connections_without_a_handshake()
    {
        var (ofBea, kept, idle) = (AddGuest(Bea), AddGuest(Ann), AddGuest(Ann));
        _files.Keep(kept);

        var last = Enumerable.Range(0, 100).Select(_ => AddGuest(Ann)).ToList()[^1];

        Assert.Equal([false, false, true, false], new[] { ofBea, kept, idle, last }.Select(HasEnded));
    }

    public void Dispose()
    {
        _sockets.ForEach(socket => socket.Dispose());
        _listener.Dispose();
    }

    // Other tests open files meanwhile, so the limit follows each socket's number.
    private static long PutsIntoReserve(Socket socket) => socket.Handle + (socket.Handle / 5);

    private static bool HasEnded(Socket socket) => socket.SafeHandle.IsClosed;

    private Socket AddGuest(IPAddress host)
    {
        var socket = Accept();
        _limit = PutsIntoReserve(socket);
        Assert.Null(_files.TryAddGuest(socket, host));
        return socket;
    }

    private Socket Accept()
    {
        _sockets.Add(new Socket(SocketType.Stream, ProtocolType.Tcp));
        _sockets[^1].Connect(_listener.LocalEndpoint);
        _sockets.Add(_listener.AcceptSocket());
        return _sockets[^1];
    }
}
