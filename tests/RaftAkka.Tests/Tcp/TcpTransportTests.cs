using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using Akka.Remote;
using Akka.Remote.Transport;
using Akka.TestKit;
using Google.Protobuf;
using RaftAkka.Tcp;
using RaftAkka.Testing;

namespace RaftAkka.Tests.Tcp;

[Needs(Need.RealTime | Need.Sockets)]
public sealed class TcpTransportTests() : PatientTestKit(
    """
    akka { loglevel = WARNING, stdout-loglevel = OFF }
    """)
{
    [Theory]
    [InlineData("little-endian")]
    [InlineData("big-endian")]
    public async Task Frames_arrive_in_order_in_both_directions_at_once(string order)
    {
        var (there, here) = (await ListenAsync($"byte-order = {order}"), await ListenAsync($"byte-order = {order}"));
        var (client, server) = await ConnectAsync(here, there);

        var bothWrite = Task.WhenAll(WriteAllAsync(client.Handle), WriteAllAsync(server.Handle));

        ExpectAll(client.Events);
        ExpectAll(server.Events);
        await bothWrite;
    }

    [Fact]
    public async Task A_disassociation_arrives_after_all_earlier_frames()
    {
        var (there, here) = (await ListenAsync(), await ListenAsync());
        var (client, server) = await ConnectAsync(here, there);
        var large = ByteString.CopyFrom(new byte[1_000_000]);
        Assert.All(Enumerable.Range(0, 20), _ =>
        {
            Assert.True(server.Handle.Write(large));
            Assert.True(client.Handle.Write(large));
        });

        client.Handle.Write(ByteString.CopyFromUtf8("farewell"));
        client.Handle.Disassociate("for the test", Sys.Log);

        Assert.False(client.Handle.Write(large));   // Nothing comes after it.
        Assert.All(Enumerable.Range(0, 20), _ => Assert.Equal(large, server.Events.ExpectMsg<InboundPayload>().Payload));
        Assert.Equal("farewell", server.Events.ExpectMsg<InboundPayload>().Payload.ToStringUtf8());
        server.Events.ExpectMsg<Disassociated>();
    }

    [Fact]
    public async Task A_peer_that_pauses_reading_blocks_no_sender_and_gets_all_frames()
    {
        var here = await ListenAsync();
        using var listenSocket = OpenListenSocket();
        var (handle, _, peer) = await DialAsync(here, listenSocket);
        using var other = peer;
        var payload = ByteString.CopyFrom(new byte[100_000]);

        // More than the kernel takes, and less than the connection keeps.
        const int Written = 220;
        Assert.All(Enumerable.Range(0, Written), _ => Assert.True(handle.Write(payload)));

        await peer.ReadAsync(Written * (100_000L + sizeof(int)));
        await AwaitConditionAsync(() => Task.FromResult(here.Transport.Unsent == 0), Patience.Limit);
    }

    [Fact]
    public async Task A_peer_that_never_reads_is_closed_at_the_limit_of_unsent_bytes()
    {
        var here = await ListenAsync("unsent-bytes-max = 1000000b");
        using var listenSocket = OpenListenSocket();
        var (handle, events, peer) = await DialAsync(here, listenSocket);
        using var other = peer;
        var payload = ByteString.CopyFrom(new byte[100_000]);

        handle.WriteUntilClosed(payload, here.Transport);

        events.ExpectMsg<Disassociated>();
        Assert.Equal(0, here.Transport.Unsent);
    }

    [Fact]
    public async Task At_the_total_limit_the_connection_with_the_most_unsent_bytes_is_closed()
    {
        var here = await ListenAsync("unsent-bytes-total-max = 1000000b");
        using var listenSocket = OpenListenSocket();
        var (few, fewEvents, fewPeer) = await DialAsync(here, listenSocket);
        var (many, manyEvents, manyPeer) = await DialAsync(here, listenSocket);
        using var first = fewPeer;
        using var second = manyPeer;
        var payload = ByteString.CopyFrom(new byte[100_000]);
        few.WriteUntilUnsent(payload, here.Transport, 300_000);

        many.WriteUntilClosed(payload, here.Transport);

        manyEvents.ExpectMsg<Disassociated>();
        Assert.True(few.Write(payload));
        fewEvents.ExpectNoMsg(TimeSpan.Zero);
    }

    [Fact]
    public async Task A_peer_that_reads_nothing_until_the_timeout_is_closed()
    {
        var here = await ListenAsync("send-timeout = 1 s");
        using var listenSocket = OpenListenSocket();
        var (handle, events, peer) = await DialAsync(here, listenSocket);
        using var other = peer;

        // The kernel takes some of it.
        handle.Flood();

        events.ExpectMsg<Disassociated>();
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_closed_connection_has_released_its_buffers(bool itself)
    {
        var here = await ListenAsync();
        using var stranger = await StrangerAsync(here);
        var (handle, events) = Accepted(here);
        await stranger.SendAsync(new byte[] { 100, 0, 0, 0, 1 });
        handle.Flood();
        var connection = (TcpConnection)handle;
        Assert.InRange(connection.Held, 1_000_000, long.MaxValue);

        if (itself) connection.Close(DisassociateInfo.Unknown);
        else stranger.Close();

        events.ExpectMsg<Disassociated>();
        await AwaitConditionAsync(() => Task.FromResult(connection.Held == 0), Patience.Limit);
    }

    [Fact]
    public async Task Connections_beyond_the_limit_are_closed_at_once()
    {
        var here = await ListenAsync("connections-per-host-max = 2");
        using var first = await StrangerAsync(here);
        using var second = await StrangerAsync(here);
        Sys.EventStream.Subscribe(TestActor, typeof(Warning));

        using var third = await StrangerAsync(here);

        Assert.Equal(0, await third.ReceiveAsync(new byte[1]));
        var warning = ExpectMsg<Warning>();
        Assert.Contains("connections-per-host-max", warning.ToString(), StringComparison.Ordinal);
        Accepted(here);
        var (gone, _) = Accepted(here);
        gone.Disassociate("for the test", Sys.Log);
        second.Close();
        await AwaitConditionAsync(() => Task.FromResult(here.Transport.Incoming < 2), Patience.Limit);
        using var fourth = await StrangerAsync(here);
        Accepted(here);
    }

    [Theory]
    [InlineData(-1)]
    [InlineData(1_310_721)]
    [InlineData(0x20544547)]   // "GET ": a browser.
    public async Task An_invalid_length_closes_only_its_own_connection_with_one_warning(int length)
    {
        var here = await ListenAsync();
        using var stranger = await StrangerAsync(here);
        var (_, events) = Accepted(here);
        Sys.EventStream.Subscribe(TestActor, typeof(LogEvent));
        var bytes = new byte[sizeof(int)];
        BinaryPrimitives.WriteInt32LittleEndian(bytes, length);

        await stranger.SendAsync(bytes);

        events.ExpectMsg<Disassociated>();
        var warning = ExpectMsg<Warning>();
        Assert.Contains($"a frame of {length} bytes", warning.ToString(), StringComparison.Ordinal);
        Assert.Null(warning.Cause);
        Assert.Equal(0, await stranger.ReceiveAsync(new byte[1]));
        ExpectNoMsg(TimeSpan.Zero);
        using var other = await StrangerAsync(here);
        Accepted(here);
    }

    [Fact]
    public async Task A_late_listener_learns_that_the_connection_is_closed()
    {
        var here = await ListenAsync();
        using var stranger = await StrangerAsync(here);
        var handle = here.Associations.ExpectMsg<InboundAssociation>().Association;

        await here.Transport.Shutdown();
        var events = CreateTestProbe();
        handle.ReadHandlerSource.SetResult(new ActorHandleEventListener(events));

        events.ExpectMsg<Disassociated>();
    }

    [Fact]
    public async Task A_refused_connection_fails_at_once_with_the_reason()
    {
        var here = await ListenAsync();
        Address nobody;
        using (var listenSocket = OpenListenSocket()) nobody = AddressOf(listenSocket);

        var refused = await Assert.ThrowsAsync<InvalidAssociationException>(() => here.Transport.Associate(nobody));

        Assert.Contains("refused", refused.Message, StringComparison.OrdinalIgnoreCase);
        Assert.Contains(nobody.ToString(), refused.Message, StringComparison.Ordinal);
        Assert.Null(refused.InnerException);   // With one, Akka shows a text of its own instead.
    }

    [Theory]
    [InlineData("no such name", 4051)]
    [InlineData("127.0.0.1", 70_000)]
    public async Task An_invalid_address_is_a_failed_association(string host, int port)
    {
        var here = await ListenAsync();

        await Assert.ThrowsAsync<InvalidAssociationException>(
            () => here.Transport.Associate(new Address("tcp", "raftakka", host, port)));
    }

    [Fact]
    public async Task A_connection_attempt_without_an_answer_times_out()
    {
        var here = await ListenAsync("connection-timeout = 100 ms");

        // The listener does not accept and its backlog is full, so the kernel drops new connections.
        using var listenSocket = OpenListenSocket(backlog: 0);
        var queued = new List<Socket>();
        for (var n = 0; n < 4; n++)
        {
            var one = new Socket(SocketType.Stream, ProtocolType.Tcp) { Blocking = false };
            queued.Add(one);
            try
            {
                one.Connect(listenSocket.LocalEndPoint!);
            }
            catch (SocketException)
            {
                // Under way.
            }
        }

        var late = await Assert.ThrowsAsync<InvalidAssociationException>(() => here.Transport.Associate(AddressOf(listenSocket)));

        Assert.Contains("no answer within 0.1 s", late.Message, StringComparison.Ordinal);
        foreach (var one in queued) one.Dispose();
    }

    [Fact]
    public async Task The_error_for_a_port_in_use_has_the_socket_error_inside()
    {
        using var listenSocket = OpenListenSocket();
        var port = ((IPEndPoint)listenSocket.LocalEndPoint!).Port;

        var failed = await Assert.ThrowsAsync<RemoteTransportException>(() => ListenAsync($"port = {port}"));

        var inside = Assert.IsType<SocketException>(failed.InnerException);
        Assert.Equal(SocketError.AddressAlreadyInUse, inside.SocketErrorCode);
    }

    [Fact]
    public async Task A_shutdown_closes_all_connections_and_frees_the_port()
    {
        var (there, here) = (await ListenAsync(), await ListenAsync());
        var (client, server) = await ConnectAsync(here, there);

        Assert.True(await there.Transport.Shutdown());

        client.Events.ExpectMsg<Disassociated>();
        server.Events.ExpectMsg<Disassociated>();
        Assert.False(server.Handle.Write(ByteString.CopyFromUtf8("late")));
        Assert.True(client.Handle.Write(ByteString.CopyFromUtf8("handshake")));   // Otherwise Akka would retry it.
        await Assert.ThrowsAsync<InvalidAssociationException>(() => there.Transport.Associate(here.Address));
        var again = await ListenAsync($"port = {there.Address.Port}");
        await ConnectAsync(here, again);
    }

    [Fact]
    public async Task A_shutdown_does_not_wait_for_a_peer_that_never_closes()
    {
        var here = await ListenAsync();
        using var stranger = await StrangerAsync(here);
        var (_, events) = Accepted(here);

        Assert.True(await here.Transport.Shutdown().WaitAsync(Patience.Limit));

        events.ExpectMsg<Disassociated>();
    }

    [TheoryOn(Systems.WithLoopbackRange)]
    [InlineData(true, "127.0.0.2")]
    [InlineData(false, "127.0.0.1")]   // The kernel's choice.
    public async Task Only_a_server_uses_its_listen_address_as_the_source(bool isServer, string source)
    {
        if (isServer) Hosts.RaftHost.Of(Sys).Groups["raft"].Node = TestActor;
        var here = await ListenAsync("hostname = \"127.0.0.2\"");
        using var listenSocket = OpenListenSocket();

        var (handle, _, peer) = await DialAsync(here, listenSocket);

        using var other = peer;
        var from = (IPEndPoint)peer.RemoteEndPoint!;
        Assert.Equal((IPAddress.Parse(source), handle.LocalAddress.Port), (from.Address, from.Port));
    }

    private async Task<(AssociationHandle Handle, TestProbe Events, Socket Peer)> DialAsync(Listening here, Socket listenSocket)
    {
        var connecting = here.Transport.Associate(AddressOf(listenSocket));
        var peer = await listenSocket.AcceptAsync();
        var handle = await connecting;
        return (handle, EventsOf(handle), peer);
    }

    private static Socket OpenListenSocket(int backlog = 10)
    {
        var listenSocket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        listenSocket.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        listenSocket.Listen(backlog);
        return listenSocket;
    }

    private static Address AddressOf(Socket listenSocket) =>
        new("tcp", "raftakka", "127.0.0.1", ((IPEndPoint)listenSocket.LocalEndPoint!).Port);

    private static async Task<Socket> StrangerAsync(Listening listening)
    {
        var stranger = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        await stranger.ConnectAsync(IPAddress.Loopback, listening.Address.Port!.Value);
        return stranger;
    }

    private static Task WriteAllAsync(AssociationHandle handle) => Task.Run(() =>
    {
        for (var n = 0; n < Count; n++) Assert.True(handle.Write(Payload(n)));
    });

    private static void ExpectAll(TestProbe events)
    {
        for (var n = 0; n < Count; n++) Assert.Equal(Payload(n), events.ExpectMsg<InboundPayload>().Payload);
    }

    private const int Count = 5_000;

    // Some frames have the maximum size.
    private static ByteString Payload(int n) => ByteString.CopyFrom(
        [.. BitConverter.GetBytes(n), .. new byte[n % 1_000 == 500 ? 1_310_716 : n % 300]]);

    private async Task<Listening> ListenAsync(string settings = "")
    {
        // Only a timeout that the test sets may end one of its waits.
        var never = $"{2 * Patience.Limit.TotalSeconds} s";
        var config = ConfigurationFactory.ParseString(
            $"hostname = \"127.0.0.1\"\nport = 0\nmaximum-frame-size = 1310720b\ninbound-messages = unchecked\n{settings}")
            .WithFallback($"connection-timeout = {never}, send-timeout = {never}");
        var transport = new TcpTransport(Sys, config);
        var (address, listener) = await transport.Listen();
        var associations = CreateTestProbe();
        listener.SetResult(new ActorAssociationEventListener(associations));
        _open.Add(transport);
        return new Listening(transport, address, associations);
    }

    private async Task<((AssociationHandle Handle, TestProbe Events) Client, (AssociationHandle Handle, TestProbe Events) Server)>
        ConnectAsync(Listening from, Listening to)
    {
        var handle = await from.Transport.Associate(to.Address);
        return ((handle, EventsOf(handle)), Accepted(to));
    }

    private (AssociationHandle Handle, TestProbe Events) Accepted(Listening at)
    {
        var handle = at.Associations.ExpectMsg<InboundAssociation>().Association;
        return (handle, EventsOf(handle));
    }

    // On a busy machine, a large frame is slow enough for the transport to add heartbeats.
    private TestProbe EventsOf(AssociationHandle handle)
    {
        var events = CreateTestProbe();
        events.IgnoreMessages<InboundPayload>(frame => frame.Payload.Span is [0x12, 2, 8, 3]);
        handle.ReadHandlerSource.SetResult(new ActorHandleEventListener(events));
        return events;
    }

    private readonly List<TcpTransport> _open = [];

    protected override void AfterAll()
    {
        foreach (var transport in _open) transport.Shutdown().Wait(Patience.Limit);
        base.AfterAll();
    }

    private sealed record Listening(TcpTransport Transport, Address Address, TestProbe Associations);
}
