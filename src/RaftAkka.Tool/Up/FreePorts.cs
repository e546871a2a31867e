using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using RaftAkka.Tcp;

namespace RaftAkka.Tool.Up;

/// <summary>Finds free ports of this machine.</summary>
internal static class FreePorts
{
    // Below the range of ephemeral ports (from 32768 on Linux, from 49152 elsewhere), so that no outgoing
    // connection takes the port of a killed node.
    private const int First = 15_000;
    private const int Last = 32_000;

    // A port that was found may not be bound yet, or its server may be down for a while. The UDP port of the
    // same number tells other searches so, also those of other processes, and is no obstacle for the server.
    private static readonly ConcurrentBag<Socket> Reservations = [];

    private static int _cursor = RandomNumberGenerator.GetInt32(Last - First);

    /// <summary>Finds different free ports, which no other search finds while this process lives.</summary>
    public static IReadOnlyList<int> Find(int count)
    {
        var found = new List<int>();
        for (var tries = 0; found.Count < count; tries++)
        {
            if (tries == 10_000)
                throw Cli.ToolException.Failed($"There are no {count} free ports between {First} and {Last}.");

            var port = First + Interlocked.Increment(ref _cursor) % (Last - First);
            if (TryReserve(port) && IsFree(port)) found.Add(port);
        }
        return found;
    }

    /// <summary>Returns false if a search has already taken the port.</summary>
    public static bool TryReserve(int port)
    {
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp);
        try
        {
            socket.Bind(new IPEndPoint(IPAddress.Loopback, port));
            Reservations.Add(socket);
            return true;
        }
        catch (SocketException)
        {
            socket.Dispose();
            return false;
        }
    }

    public static bool IsFree(int port)
    {
        try
        {
            ListenSocket.Probe(new IPEndPoint(IPAddress.Loopback, port));
            return true;
        }
        catch (SocketException)
        {
            return false;
        }
    }
}
