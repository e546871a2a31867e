using System.Collections.Concurrent;
using System.Net.Sockets;

namespace RaftAkka.Campaigns.Deploys;

/// <summary>A request of the load, after its answer or failure.</summary>
/// <param name="Wallet">The wallet's id.</param>
/// <param name="Copy">The copy that the load balancer chose; null if none was ready.</param>
/// <param name="Began">The time of the machine's clock.</param>
/// <param name="Wait">The time until the answer or the failure.</param>
/// <param name="Failure">The kind of failure; null after an acknowledgement.</param>
internal sealed record DepositOutcome(
    string Wallet, int? Copy, TimeSpan Began, TimeSpan Wait, string? Failure);

/// <summary>Sends deposits to the wallets in turn, at a steady rate, without waiting for answers.</summary>
internal sealed class DepositLoad(ReadinessBalancer balancer)
{
    public static readonly string[] Wallets = [.. Enumerable.Range(0, 30).Select(number => $"w{number}")];

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(50);

    private readonly ConcurrentQueue<Task<DepositOutcome>> _sent = new();
    private readonly ConcurrentQueue<AcknowledgedDeposit> _acknowledged = new();
    private readonly ConcurrentDictionary<long, SentDeposit> _bodies = new();
    private volatile string[] _channels = [SentDeposit.NoChannel];
    private Task _sending = Task.CompletedTask;
    private volatile bool _isStopped;
    private long _requests;

    public AcknowledgedDeposit[] Acknowledged => [.. _acknowledged];

    /// <summary>All requests by their numbers.</summary>
    public IReadOnlyDictionary<long, SentDeposit> Bodies => _bodies;

    /// <summary>From now on, the requests to each wallet name these channels in turn.</summary>
    public void UseChannels(params string[] channels) => _channels = channels;

    public void Start()
    {
        _isStopped = false;
        _sending = Task.Run(SendAllAsync);
    }

    /// <summary>Stops sending, and waits for the requests since the start.</summary>
    public async Task<DepositOutcome[]> StopAsync()
    {
        _isStopped = true;
        await _sending;
        var outcomes = await Task.WhenAll(_sent);
        _sent.Clear();
        return outcomes;
    }

    /// <summary>Whether each wallet has acknowledged a request that was sent since that time.</summary>
    public bool HasServedAll(TimeSpan since) => !Wallets.Except(
        _sent.Where(request => request.IsCompleted).Select(request => request.Result)
            .Where(outcome => outcome.Failure is null && outcome.Began >= since)
            .Select(outcome => outcome.Wallet)).Any();

    // After a delay it catches up, as independent users would.
    private async Task SendAllAsync()
    {
        using var timer = new PeriodicTimer(Interval);
        var due = DeployClock.Now;
        while (await timer.WaitForNextTickAsync() && !_isStopped)
        {
            for (; due <= DeployClock.Now; due += Interval)
            {
                var request = _requests++;
                _sent.Enqueue(SendAsync(Wallets[request % Wallets.Length], request));
            }
        }
    }

    private async Task<DepositOutcome> SendAsync(string wallet, long request)
    {
        var began = DeployClock.Now;
        var copy = balancer.Choose();
        var failure = copy is null ? "no copy was ready" : await PostAsync(copy.Value, wallet, request);
        return new(wallet, copy, began, DeployClock.Now - began, failure);
    }

    // HttpClient repeats some requests on a closed connection, but none whose body it has begun to send.
    private async Task<string?> PostAsync(int copy, string wallet, long request)
    {
        var channels = _channels;
        var channel = channels[request / Wallets.Length % channels.Length];
        var body = new SentDeposit(wallet, request, Cents: 100 + request, "USD", channel);
        _bodies[request] = body;
        try
        {
            using var response = await balancer.Http.PostAsJsonAsync(balancer.UrlOf(copy, "/deposits"), body);
            if (!response.IsSuccessStatusCode) return $"HTTP {(int)response.StatusCode}";

            var receipt = await response.Content.ReadFromJsonAsync<Receipt>();
            _acknowledged.Enqueue(new(wallet, request, receipt!.Number));
            return null;
        }
        catch (HttpRequestException e)
        {
            return e.GetBaseException() is SocketException socket
                ? $"{socket.SocketErrorCode}"
                : $"{e.HttpRequestError}";
        }
        catch (OperationCanceledException)
        {
            return "no answer";
        }
    }

    private sealed record Receipt(int Number);
}
