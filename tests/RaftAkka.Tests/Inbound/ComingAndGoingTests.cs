using System.Net;
using System.Net.Sockets;
using Akka.Actor;
using Akka.Configuration;
using RaftAkka.Testing.Network;
using RaftAkka.Tests.Support;

namespace RaftAkka.Tests.Inbound;

/// <summary>Closed connections leak almost no memory, in this transport or in Akka.</summary>
[Collection(Alone.Name)]
[Needs(Need.RealTime | Need.Sockets | Need.Machine)]
public sealed class ComingAndGoingTests() : PatientTestKit(ConfigurationFactory.ParseString(
    """
    akka {
      loglevel = OFF
      stdout-loglevel = OFF
      remote.dot-netty.tcp { hostname = "127.0.0.1", port = 0 }
    }
    """).WithFallback(ReferenceConfig.Node))
{
    private const int Count = 2_000;

    // Far below a buffer, and below an actor of Akka's with its mailbox.
    private const int BytesKeptMax = 1_500;

    public enum Leaving
    {
        WithoutAWord,
        WithADisassociate,
    }

    [Theory]
    [InlineData(Leaving.WithoutAWord)]
    [InlineData(Leaving.WithADisassociate)]
    [Needs(Need.LongRun)]
    public async Task A_closed_connection_leaks_almost_no_memory(Leaving leaving)
    {
        await ManyComeAndGoAsync(first: 0, count: 100, leaving);   // Warms up, so that one-time allocations do not count.
        var before = await LiveBytesAsync();

        await ManyComeAndGoAsync(first: 100, Count, leaving);

        // A thread may briefly keep the last connection alive.
        await AwaitAssertAsync(
            async () => Assert.InRange((await LiveBytesAsync() - before) / Count, long.MinValue, BytesKeptMax), Patience.Limit);
    }

    private async Task ManyComeAndGoAsync(int first, int count, Leaving leaving)
    {
        for (var n = first; n < first + count; n++) await ComeAndGoAsync(n, leaving);
    }

    private async Task ComeAndGoAsync(int n, Leaving leaving)
    {
        using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        await socket.ConnectAsync(IPAddress.Loopback, ((ExtendedActorSystem)Sys).Provider.DefaultAddress.Port!.Value);
        var handshake = AkkaFrames.HandshakeOf($"client-{n}", "127.0.0.1", 10_000 + n, (ulong)n);
        await socket.SendAsync(AkkaFrames.OnTheWire(handshake));
        await ReadAsync(socket);   // The answer: Akka has made its actors.
        if (leaving == Leaving.WithADisassociate)
            await socket.SendAsync(AkkaFrames.OnTheWire(AkkaFrames.Command(AkkaFrames.Disassociate)));
        socket.Shutdown(SocketShutdown.Send);
        while (await ReadAsync(socket) > 0)
        {
        }
    }

    private static async Task<int> ReadAsync(Socket socket)
    {
        try
        {
            return await socket.ReceiveAsync(new byte[1_024]);
        }
        catch (SocketException)
        {
            return 0;
        }
    }

    // Akka's actors stop after the socket has closed.
    private async Task<long> LiveBytesAsync()
    {
        var manager = await Sys.ActorSelection("/system/endpointManager").ResolveOne(Patience.Limit);
        await AwaitConditionAsync(
            () => Task.FromResult(!((ActorRefWithCell)manager).Children.Any()), Patience.Limit);
        return GC.GetTotalMemory(forceFullCollection: true);
    }
}
