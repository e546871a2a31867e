using System.Net.Sockets;
using Akka.Remote.Transport;
using Google.Protobuf;
using RaftAkka.Tcp;

namespace RaftAkka.Tests.Tcp;

/// <summary>Writes and reads large amounts of data on a connection.</summary>
internal static class Traffic
{
    /// <summary>Writes more than the kernel takes.</summary>
    public static void Flood(this AssociationHandle handle)
    {
        for (var n = 0; n < 200; n++) handle.Write(ByteString.CopyFrom(new byte[100_000]));
    }

    public static void WriteUntilUnsent(this AssociationHandle handle, ByteString payload, TcpTransport from, long bytes)
    {
        while (from.Unsent < bytes) handle.Write(payload);
    }

    public static void WriteUntilClosed(this AssociationHandle handle, ByteString payload, TcpTransport from)
    {
        while (handle.Write(payload)) Assert.InRange(from.Unsent, 0, 1_200_000);
    }

    public static async Task ReadAsync(this Socket peer, long bytes)
    {
        var buffer = new byte[1 << 20];
        while (bytes > 0) bytes -= await peer.ReceiveAsync(buffer.AsMemory(0, (int)Math.Min(bytes, buffer.Length)));
    }
}
