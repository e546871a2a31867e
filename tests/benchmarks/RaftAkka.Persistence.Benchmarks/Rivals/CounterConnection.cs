using System.Buffers.Text;
using System.Net;
using System.Net.Sockets;
using System.Text;

namespace RaftAkka.Persistence.Benchmarks.Rivals;

/// <summary>
/// One HTTP connection to the counters. The load shares its cores with the servers, and the CPU time of
/// <see cref="HttpClient"/> would move each ratio towards 1. So this reads only the service's own answer.
/// </summary>
internal sealed class CounterConnection : IDisposable
{
    private readonly Socket _socket =
        new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };

    private readonly byte[] _buffer = new byte[1024];

    public Task OpenAsync(IPEndPoint address) => _socket.ConnectAsync(address);

    public Task<int> AddAsync(int counter, string key) => SendAsync(
        $"POST /counters/c{counter} HTTP/1.1\r\nHost: localhost\r\nContent-Length: 0\r\n"
        + $"Idempotency-Key: {key}\r\n\r\n");

    public Task<int> ReadAsync(int counter) =>
        SendAsync($"GET /counters/c{counter} HTTP/1.1\r\nHost: localhost\r\n\r\n");

    public void Dispose() => _socket.Dispose();

    private static int TotalIn(ReadOnlySpan<byte> answer) =>
        answer.StartsWith("HTTP/1.1 200"u8)
        && Utf8Parser.TryParse(answer[(answer.LastIndexOf((byte)':') + 1)..], out int total, out _)
            ? total
            : throw new InvalidOperationException($"A request has failed: {Encoding.UTF8.GetString(answer)}");

    // JSON comes in chunks, of which the last is empty.
    private static bool IsDecided(ReadOnlySpan<byte> answer) =>
        answer.EndsWith("\r\n0\r\n\r\n"u8) || (answer.Length >= 12 && !answer.StartsWith("HTTP/1.1 200"u8));

    private async Task<int> SendAsync(string request)
    {
        await _socket.SendAsync(_buffer.AsMemory(0, Encoding.ASCII.GetBytes(request, _buffer)));
        var length = 0;
        while (!IsDecided(_buffer.AsSpan(0, length)))
        {
            var received = await _socket.ReceiveAsync(_buffer.AsMemory(length));
            length += received > 0 ? received : throw new IOException("The service has closed a connection.");
        }

        return TotalIn(_buffer.AsSpan(0, length));
    }
}
