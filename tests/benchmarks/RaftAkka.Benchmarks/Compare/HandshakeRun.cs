using System.Diagnostics;
using System.Globalization;
using System.Net;
using System.Net.Sockets;
using Akka.Actor;
using Akka.Event;
using RaftAkka.Campaigns.Fleet;
using RaftAkka.Tls;

namespace RaftAkka.Benchmarks.Compare;

/// <summary>Clients that connect to one node with TLS and leave again.</summary>
internal static class HandshakeRun
{
    private const int Clients = 8;

    /// <summary>Measures for a time.</summary>
    /// <returns>A line with the handshakes per second, and what they cost the node.</returns>
    public static async Task<string> MeasureAsync(TimeSpan time)
    {
        using var fleet = await NodeFleet.StartWithTlsAsync();
        using var system = ActorSystem.Create("handshakes", "akka.loggers = []");
        var settings = fleet.ClientTls!;
        var client = new TlsHandshakes(settings, new TlsCredentialStore(settings, NoLogger.Instance, system.Scheduler));
        var node = IPEndPoint.Parse(fleet.Addresses[0]);
        using var process = Process.GetProcessById(fleet.Processes.First().Process);
        var (before, watch) = (process.TotalProcessorTime, Stopwatch.StartNew());

        var counts = await Task.WhenAll(Enumerable.Range(0, Clients).Select(async _ =>
        {
            var count = 0;
            for (; watch.Elapsed < time; count++)
            {
                using var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
                await socket.ConnectAsync(node);
                await using var stream = await client.ConnectAsync(socket, "127.0.0.1", CancellationToken.None);
            }
            return count;
        }));

        process.Refresh();
        var (cpu, all) = (process.TotalProcessorTime - before, counts.Sum());
        return string.Create(
            CultureInfo.InvariantCulture,
            $"TLS handshakes with one node: {all / watch.Elapsed.TotalSeconds:N0} per second, "
            + $"{cpu.TotalMicroseconds / all:N0} µs of its CPU each");
    }
}
