using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;

namespace RaftAkka.Tool.Up;

/// <summary>Finds free ports of this machine.</summary>
internal static class FreePorts
{
    // Below the range of ephemeral ports (from 32768 on Linux, from 49152 elsewhere), so that no outgoing
    // connection takes the port of a killed node.
    private const int First = 15_000;
    private const int Last = 32_000;

    // Each search continues after the last one, because the ports that it found may not be bound yet.
    private static int _cursor = RandomNumberGenerator.GetInt32(Last - First);

    /// <summary>Finds different ports that are free at this moment.</summary>
    public static IReadOnlyList<int> Find(int count)
    {
        var found = new HashSet<int>();
        for (var tries = 0; found.Count < count; tries++)
        {
            if (tries == 10_000)
                throw Cli.ToolException.Failed($"There are no {count} free ports between {First} and {Last}.");

            var port = First + Interlocked.Increment(ref _cursor) % (Last - First);
            if (IsFree(port)) found.Add(port);
        }
        return [.. found];
    }

    public static bool IsFree(int port)
    {
        using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            socket.Bind(new IPEndPoint(IPAddress.Loopback, port));
            socket.Listen(1);
            return true;
        }
        catch (SocketException)
        {
            return false;
        }
    }
}
