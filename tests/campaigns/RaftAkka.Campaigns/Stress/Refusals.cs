using System.Net.Sockets;
using RaftAkka.Client;

namespace RaftAkka.Campaigns.Stress;

/// <summary>How a server may react to excessive requests: refuse them, or close the connection.</summary>
internal static class Refusals
{
    public static bool Are(Exception failure) =>
        failure is RaftClientException or SocketException or IOException or ObjectDisposedException or OperationCanceledException;
}
