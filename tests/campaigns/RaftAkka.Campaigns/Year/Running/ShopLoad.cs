using System.Collections.Concurrent;
using System.Net;
using RaftAkka.Campaigns.Deploys;
using RaftAkka.Campaigns.Year.Checking;

namespace RaftAkka.Campaigns.Year.Running;

/// <param name="Sent">When it was sent.</param>
/// <param name="Request">Its method and path.</param>
/// <param name="Instance">The index of the machine that it went to; null if none was ready.</param>
/// <param name="Took">The time until its answer.</param>
/// <param name="Status">Null if there was no answer.</param>
/// <param name="Failure">Its instance and answer; null if it has succeeded.</param>
internal sealed record ShopAnswer(
    DateTime Sent, string Request, int? Instance, TimeSpan Took, HttpStatusCode? Status, string? Failure);

/// <summary>
/// The users. Three times a second, one of them places an order, mostly pays it, and lists the newest orders.
/// Nobody repeats a request.
/// </summary>
internal sealed class ShopLoad(ReadinessBalancer balancer, OrderBook book, Random random) : IAsyncDisposable
{
    private const int VisitsPerSecond = 3;

    private readonly ConcurrentQueue<ShopAnswer> _answers = new();
    private PeriodicTimer? _timer;
    private Task _visits = Task.CompletedTask;

    /// <summary>The names on new orders.</summary>
    public string[] Customers { get; set; } = ["ann", "bob", "cleo"];

    public DateTime Resumed { get; private set; }

    /// <summary>The answers since the load was last resumed.</summary>
    public ShopAnswer[] Answers => [.. _answers];

    public void Resume()
    {
        _answers.Clear();
        Resumed = DateTime.UtcNow;
        _timer = new PeriodicTimer(TimeSpan.FromSeconds(1.0 / VisitsPerSecond));
        _visits = RunAsync(_timer);
    }

    /// <summary>Waits for the answers to the requests that are under way.</summary>
    public Task PauseAsync()
    {
        _timer?.Dispose();
        return _visits;
    }

    /// <summary>Waits until so many requests in a row have succeeded, all sent from now on.</summary>
    public Task AwaitSuccessesAsync(int count)
    {
        var now = DateTime.UtcNow;
        return Transcript.UntilAsync($"{count} requests in a row have succeeded", () =>
            Answers.Reverse().TakeWhile(one => one.Failure is null).Count(one => one.Sent > now) >= count);
    }

    /// <summary>Returns the status; null if there was no answer.</summary>
    public async Task<HttpStatusCode?> SendAsync(HttpMethod method, string path, object? body = null)
    {
        var sent = DateTime.UtcNow;
        var chosen = balancer.Choose();
        if (chosen is not { } instance) return Note(null, "no instance is ready");

        using var request = new HttpRequestMessage(method, balancer.UrlOf(instance, path));
        if (body is not null) request.Content = JsonContent.Create(body);
        try
        {
            using var response = await balancer.Http.SendAsync(request);
            var text = await response.Content.ReadAsStringAsync();
            var failure = $"shop{instance + 1}: {(int)response.StatusCode} {text}";
            return Note(response.StatusCode, response.IsSuccessStatusCode ? null : failure);
        }
        catch (Exception e) when (e is HttpRequestException or OperationCanceledException)
        {
            return Note(null, $"shop{instance + 1}: {e.Message}");
        }

        HttpStatusCode? Note(HttpStatusCode? status, string? failure)
        {
            _answers.Enqueue(new(sent, $"{method} {path}", chosen, DateTime.UtcNow - sent, status, failure));
            return status;
        }
    }

    public async ValueTask DisposeAsync() => await PauseAsync();

    private async Task RunAsync(PeriodicTimer timer)
    {
        List<Task> visits = [];
        while (await timer.WaitForNextTickAsync())
        {
            var customer = random.GetItems(Customers, 1)[0];
            var order = book.Add(amount: random.Next(1, 1000), customer, DateTime.UtcNow);
            visits.Add(VisitAsync(order, pays: random.Next(5) > 0));
        }

        await Task.WhenAll(visits);
    }

    private async Task VisitAsync(BookedOrder order, bool pays)
    {
        var details = new { order.Customer, Items = new[] { "tea", order.Id } };
        await WriteAsync(order.Placing, HttpMethod.Put, $"/orders/{order.Id}?amount={order.Amount}", details);
        if (pays && order.Placing.Acknowledged is not null)
        {
            order.Payment = new BookedRequest(DateTime.UtcNow);
            await WriteAsync(order.Payment, HttpMethod.Post, $"/orders/{order.Id}/pay", body: null);
        }

        await SendAsync(HttpMethod.Get, "/orders");
    }

    private async Task WriteAsync(BookedRequest request, HttpMethod method, string path, object? body)
    {
        var status = await SendAsync(method, path, body);
        if (status == HttpStatusCode.OK) request.Acknowledge(DateTime.UtcNow);
        else if (status < HttpStatusCode.InternalServerError) request.Effect = RequestEffect.Absent;
    }
}
