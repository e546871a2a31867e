using System.Collections.Concurrent;
using System.Net;
using RaftAkka.Campaigns.Deploys;

namespace RaftAkka.Campaigns.Overload;

/// <summary>
/// Callers that arrive at a fixed rate, however slow the service is. After a failure with a Retry-After, a
/// caller retries with its key.
/// </summary>
internal sealed class OpenLoad(IPEndPoint[] servers, Func<TicketCall> next) : IDisposable
{
    private const int AttemptsMax = 3;

    // An instance lets 2,000 calls wait, so the load can exceed that limit.
    private const int ConnectionsPerServer = 3_000;

    private static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(5);

    // As a proxy with a limit of connections would answer.
    private static readonly TicketReply Unsent =
        new("Not sent, because all connections were busy", TimeSpan.FromSeconds(1));

    // A connection opens at its first use, so a stack opens as few as possible.
    private readonly ConcurrentStack<TicketConnection>[] _idle = Array.ConvertAll(
        servers,
        server => new ConcurrentStack<TicketConnection>(
            Enumerable.Range(0, ConnectionsPerServer).Select(_ => new TicketConnection(server))));

    // The service always names the same delay, so the first retry is due first.
    private readonly ConcurrentQueue<(TicketCall Call, int Attempt, TimeSpan Due)> _retries = new();
    private long _attempts;
    private int _callers;

    public ReplyCounts Counts { get; } = new();

    /// <summary>Starts so many callers a second. It returns late if the generator falls behind.</summary>
    public async Task OfferAsync(double rate, TimeSpan length)
    {
        var began = DeployClock.Now;
        var total = (long)(rate * length.TotalSeconds);
        using var timer = new PeriodicTimer(Tick);
        for (var started = 0L; started < total && await timer.WaitForNextTickAsync();)
        {
            SendDueRetries();
            var due = Math.Min(total, (long)(rate * (DeployClock.Now - began).TotalSeconds));
            for (; started < due; started++)
            {
                Interlocked.Increment(ref _callers);
                _ = SendAsync(next(), attempt: 1);
            }
        }
    }

    /// <summary>Waits until each caller has succeeded or given up.</summary>
    public async Task DrainAsync()
    {
        using var timer = new PeriodicTimer(Tick);
        while (Volatile.Read(ref _callers) > 0 && await timer.WaitForNextTickAsync()) SendDueRetries();
    }

    public void Dispose()
    {
        foreach (var connection in _idle.SelectMany(ofServer => ofServer)) connection.Dispose();
    }

    private void SendDueRetries()
    {
        var now = DeployClock.Now;
        while (_retries.TryPeek(out var retry) && retry.Due <= now && _retries.TryDequeue(out _))
            _ = SendAsync(retry.Call, retry.Attempt);
    }

    private async Task SendAsync(TicketCall call, int attempt)
    {
        var idle = _idle[_attempts++ % _idle.Length];
        var reply = Unsent;
        if (idle.TryPop(out var connection))
        {
            reply = await connection.SendAsync(call);
            idle.Push(connection);
        }

        Counts.Add(reply);
        if (reply.RetryAfter is { } delay && attempt < AttemptsMax)
            _retries.Enqueue((call, attempt + 1, DeployClock.Now + delay));
        else
            Interlocked.Decrement(ref _callers);
    }
}
