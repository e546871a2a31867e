using System.Net;
using System.Net.Sockets;

namespace RaftAkka.Campaigns.Counting;

/// <summary>Stands for an outside service that a handler calls. It answers by closing.</summary>
internal sealed class SlowService : IDisposable
{
    // Long enough that each stop meets handlers that have not sent their command yet.
    private static readonly TimeSpan Delay = TimeSpan.FromMilliseconds(300);

    private readonly TcpListener _listener = new(IPAddress.Loopback, port: 0);

    public SlowService()
    {
        _listener.Start();
        _ = AcceptAsync();
    }

    /// <summary>The variable that tells a copy its address.</summary>
    public string Variable => $"SlowService={_listener.LocalEndpoint}";

    public void Dispose() => _listener.Dispose();

    private static async Task AnswerAsync(Socket caller)
    {
        using (caller) await Task.Delay(Delay);
    }

    // It ends with an exception when the listener closes.
    private async Task AcceptAsync()
    {
        while (true) _ = AnswerAsync(await _listener.AcceptSocketAsync());
    }
}
