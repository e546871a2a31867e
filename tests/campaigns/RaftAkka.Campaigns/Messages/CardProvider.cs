using System.Net;
using RaftAkka.Campaigns.Deploys;
using RaftAkka.Tool.Up;

namespace RaftAkka.Campaigns.Messages;

/// <summary>
/// A provider on loopback that takes 100 calls in any second, and answers each after 50 ms. It refuses the
/// others with the status 429. The path of a call is its idempotency key.
/// </summary>
internal sealed class CardProvider : IDisposable
{
    private const int PerSecond = 100;

    private static readonly TimeSpan Latency = TimeSpan.FromMilliseconds(50);

    private readonly HttpListener _listener = new();
    private readonly Queue<TimeSpan> _lastSecond = [];
    private readonly HashSet<string> _keys = [];
    private int _refused;
    private int _repeated;

    public CardProvider()
    {
        _listener.Prefixes.Add(Address);
        _listener.Start();
        _ = ServeAsync();
    }

    public string Address { get; } = $"http://127.0.0.1:{FreePorts.Find(1)[0]}/";

    public (int Refunded, int Refused, int Repeated) Counts
    {
        get
        {
            lock (_keys) return (_keys.Count, _refused, _repeated);
        }
    }

    public void Dispose() => _listener.Close();

    // It ends with the exception of the closed listener.
    private async Task ServeAsync()
    {
        while (true) _ = AnswerAsync(await _listener.GetContextAsync());
    }

    private async Task AnswerAsync(HttpListenerContext call)
    {
        var response = call.Response;
        if (TryTake(call.Request.RawUrl!))
        {
            await Task.Delay(Latency);
        }
        else
        {
            response.StatusCode = (int)HttpStatusCode.TooManyRequests;
            response.Headers["Retry-After"] = "1";
        }

        // Unlike Dispose, this keeps the connection for the next call.
        response.ContentLength64 = 0;
        response.Close();
    }

    private bool TryTake(string key)
    {
        lock (_keys)
        {
            var now = DeployClock.Now;
            while (_lastSecond.TryPeek(out var first) && (now - first).TotalSeconds >= 1)
                _lastSecond.Dequeue();
            if (_lastSecond.Count == PerSecond)
            {
                _refused++;
                return false;
            }

            _lastSecond.Enqueue(now);
            if (!_keys.Add(key)) _repeated++;
            return true;
        }
    }
}
