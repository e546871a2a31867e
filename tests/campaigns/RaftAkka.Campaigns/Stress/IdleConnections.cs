using System.Globalization;
using System.Security.Cryptography.X509Certificates;
using RaftAkka.Campaigns.Fleet;
using RaftAkka.Testing.Network;

namespace RaftAkka.Campaigns.Stress;

/// <summary>
/// Connections with TLS to one server that send nothing but heartbeats, and as many as fit of others that never finish a handshake.
/// </summary>
internal sealed class IdleConnections() : Stressor("idle", "3,000 idle connections with TLS to n1")
{
    private const int Connections = 3_000;
    private const int ConnectingAtOnce = 8;
    private const int SilentAtOnce = 64;

    // A server accepts 2,500 connections with one certificate, and as many from one address.
    private const int Owners = 2;

    // A server closes a connection on which it hears nothing for 4.5 s.
    private static readonly TimeSpan HeartbeatInterval = TimeSpan.FromSeconds(1.5);

    private static readonly byte[] Heartbeat = AkkaFrames.Command(AkkaFrames.Heartbeat);

    private int _failedHandshakes;

    public override bool UsesTls => true;

    public override async Task<string> RunAsync(StateFleet cluster, CancellationToken stop)
    {
        var certificates = Enumerable.Range(1, Owners).Select(owner => cluster.Nodes.Certify($"client-{owner}")).ToArray();
        var idle = new List<Stranger>();
        try
        {
            var silent = BeSilentAsync(cluster, stop);
            var beating = BeatAsync(idle, stop);
            await ConnectAllAsync(cluster, certificates, idle, stop);
            var (lost, refused) = (await beating, await silent);
            return string.Create(CultureInfo.InvariantCulture,
                $"{idle.Count:N0} connections held, {lost:N0} lost; {_failedHandshakes:N0} failed handshakes; {refused:N0} without one");
        }
        finally
        {
            foreach (var connection in idle) connection.Dispose();
            foreach (var certificate in certificates) certificate.Dispose();
        }
    }

    private Task ConnectAllAsync(
        StateFleet cluster, X509Certificate2[] certificates, List<Stranger> idle, CancellationToken stop) =>
        Parallel.ForEachAsync(
            Enumerable.Range(0, Connections),
            new ParallelOptions { MaxDegreeOfParallelism = ConnectingAtOnce },
            async (number, _) =>
            {
                var (server, port) = StrangerTarget.OfFirst(cluster, number);
                var owner = number % Owners;
                while (!stop.IsCancellationRequested)
                {
                    try
                    {
                        var connection = await Stranger.WithHandshakeAsync(server, port, $"127.0.1.{1 + owner}", certificates[owner]);
                        lock (idle) idle.Add(connection);
                        return;
                    }
                    catch (IOException)
                    {
                        Interlocked.Increment(ref _failedHandshakes);   // On a busy machine, a handshake can exceed the server's timeout.
                    }
                }
            });

    /// <returns>How many connections the server has closed.</returns>
    private static async Task<int> BeatAsync(List<Stranger> idle, CancellationToken stop)
    {
        var lost = new HashSet<Stranger>();
        while (!stop.IsCancellationRequested)
        {
            Stranger[] all;
            lock (idle) all = [.. idle];
            foreach (var connection in all.Where(connection => !lost.Contains(connection)))
            {
                try
                {
                    await connection.SendAsync(Heartbeat);
                }
                catch (IOException)
                {
                    lost.Add(connection);
                }
            }

            await Task.Delay(HeartbeatInterval, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        return lost.Count;
    }

    /// <returns>How many connections the server has closed because they said nothing.</returns>
    private static async Task<long> BeSilentAsync(StateFleet cluster, CancellationToken stop)
    {
        var (done, refused) = await RepeatAsync(SilentAtOnce, async number =>
        {
            var (server, port) = StrangerTarget.OfFirst(cluster, number);
            using var silent = await Stranger.ConnectAsync(server, port, "127.0.1.9");
            await silent.ClosedAsync();
        }, stop);
        return done + refused;
    }
}
