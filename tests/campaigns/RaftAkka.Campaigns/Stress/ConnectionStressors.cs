using System.Globalization;
using RaftAkka.Campaigns.Fleet;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Messages.Clients;
using RaftAkka.Testing.Network;

namespace RaftAkka.Campaigns.Stress;

/// <summary>Clients that ask for a large value thousands of times and read no answer.</summary>
internal sealed class SilentReaders() : Stressor("readers", "readers that take no replies")
{
    private const int ReadersAtOnce = 8;
    private const int QuestionsEach = 2_500;

    private static readonly TimeSpan Holding = TimeSpan.FromSeconds(2);

    public override Task PrepareAsync(StateFleet cluster) => cluster.Keys.PutAsync("large", new string('x', 1_000_000));

    public override async Task<string> RunAsync(StateFleet cluster, CancellationToken stop)
    {
        var asked = 0L;
        var (done, closed) = await RepeatAsync(ReadersAtOnce, async number =>
        {
            var (server, port) = StrangerTarget.Of(cluster, number);
            using var reader = await Stranger.WithHandshakeAsync(server, port);
            var session = await reader.BecomeClientAsync("bench");
            for (var question = 1; question <= QuestionsEach && !stop.IsCancellationRequested; question++)
            {
                await reader.AskAsync(session, question, "large").WaitAsync(stop);
                Interlocked.Increment(ref asked);
            }
            await Task.Delay(Holding, stop);
        }, stop);
        return string.Create(
            CultureInfo.InvariantCulture, $"{done + closed:N0} readers, {asked:N0} questions for 1 MB; {closed:N0} were closed");
    }
}

/// <summary>Clients that connect, introduce themselves and go.</summary>
internal sealed class Visitors() : Stressor("visitors", "connections that come and go")
{
    private const int VisitorsAtOnce = 16;

    public override async Task<string> RunAsync(StateFleet cluster, CancellationToken stop)
    {
        var (done, refused) = await RepeatAsync(VisitorsAtOnce, async number =>
        {
            var (server, port) = StrangerTarget.Of(cluster, number);
            using var visitor = await Stranger.WithHandshakeAsync(server, port);
            if (number % 2 == 0) await visitor.BecomeClientAsync("bench");
            await visitor.LeaveAsync();
        }, stop);
        return string.Create(CultureInfo.InvariantCulture, $"{done:N0} connections, {refused:N0} refused");
    }
}

/// <summary>More clients than a server takes, from many hosts; each has a connection and registers sessions.</summary>
internal sealed class ManyClients() : Stressor("clients", "many clients")
{
    private const int ClientsAtOnce = 6_000;
    private const int Hosts = 20;
    private const int ConnectingAtOnce = 16;

    public override async Task<string> RunAsync(StateFleet cluster, CancellationToken stop)
    {
        var clients = new Queue<Stranger>();
        var (most, registered) = (0, 0L);
        try
        {
            var (done, refused) = await RepeatAsync(ConnectingAtOnce, async number =>
            {
                var (server, port) = StrangerTarget.Of(cluster, number);
                var client = await Stranger.WithHandshakeAsync(server, port, $"127.0.1.{1 + number % Hosts}");
                Keep(clients, client, ref most);
                var session = await client.BecomeClientAsync("bench");
                var token = new SessionToken((ulong)number, (ulong)number);
                await client.TellAsync(session, RaftPayload.Of(new RegisterSession(1, token)));
                Interlocked.Increment(ref registered);
            }, stop);
            return string.Create(CultureInfo.InvariantCulture,
                $"{done:N0} clients, {registered:N0} sessions, {refused:N0} refused; {most:N0} connected at once");
        }
        finally
        {
            foreach (var client in clients) client.Dispose();
        }
    }

    // Each client above the limit replaces the oldest one.
    private static void Keep(Queue<Stranger> clients, Stranger client, ref int most)
    {
        lock (clients)
        {
            clients.Enqueue(client);
            if (clients.Count > ClientsAtOnce) clients.Dequeue().Dispose();
            most = Math.Max(most, clients.Count);
        }
    }
}

/// <summary>Which server the next stranger goes to, and which port it says it has.</summary>
internal static class StrangerTarget
{
    private const int PortsFrom = 1_000;
    private const int Ports = 60_000;

    public static (int Server, int Port) Of(StateFleet cluster, long number) =>
        At(cluster, (int)(number % cluster.Nodes.Count), number);

    /// <summary>The first server for all.</summary>
    public static (int Server, int Port) OfFirst(StateFleet cluster, long number) => At(cluster, 0, number);

    private static (int Server, int Port) At(StateFleet cluster, int node, long number)
    {
        var address = cluster.Nodes.Addresses[node];
        var port = int.Parse(address.AsSpan(address.LastIndexOf(':') + 1), CultureInfo.InvariantCulture);
        return (port, PortsFrom + (int)(number % Ports));
    }
}
