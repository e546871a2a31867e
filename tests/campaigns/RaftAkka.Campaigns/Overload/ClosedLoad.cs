using System.Net;

namespace RaftAkka.Campaigns.Overload;

/// <summary>Callers that each wait for a reply before their next call, and never retry.</summary>
internal static class ClosedLoad
{
    public const int Connections = 128;

    /// <param name="servers">The web servers.</param>
    /// <param name="next">Makes each call, or null at the end. It must be thread-safe.</param>
    /// <param name="callers">Their number.</param>
    public static async Task<ReplyCounts> RunAsync(IPEndPoint[] servers, Func<TicketCall?> next, int callers)
    {
        var counts = new ReplyCounts();
        await Task.WhenAll(Enumerable.Range(0, callers).Select(async caller =>
        {
            using var connection = new TicketConnection(servers[caller % servers.Length]);
            while (next() is { } call) counts.Add(await connection.SendAsync(call));
        }));
        return counts;
    }
}
