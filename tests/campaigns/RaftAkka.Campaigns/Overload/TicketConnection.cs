using System.Buffers.Text;
using System.Net;
using System.Net.Sockets;
using System.Text;
using System.Text.Unicode;

namespace RaftAkka.Campaigns.Overload;

/// <summary>Takes a ticket with an idempotency key. Without a key, it queries their number.</summary>
internal readonly record struct TicketCall(long Id, long? Key);

/// <param name="Failure">Null after a success. Its kind is the part before the first colon.</param>
/// <param name="RetryAfter">Null if the caller should not retry.</param>
internal readonly record struct TicketReply(string? Failure, TimeSpan? RetryAfter = null);

/// <summary>
/// One HTTP/1.1 connection, with one request at a time. The generator shares its cores with the service, so
/// this does only the part of <see cref="HttpClient"/>'s work that it needs.
/// </summary>
internal sealed class TicketConnection(IPEndPoint server) : IDisposable
{
    // Longer than the service's own timeout of 30 s.
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(40);

    private readonly byte[] _buffer = new byte[2048];
    private Socket? _socket;

    public async ValueTask<TicketReply> SendAsync(TicketCall call)
    {
        using var timeout = new CancellationTokenSource(Timeout);
        try
        {
            if (_socket is null)
            {
                _socket = new(server.AddressFamily, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
                await _socket.ConnectAsync(server, timeout.Token);
            }

            await _socket.SendAsync(_buffer.AsMemory(0, Write(call)), timeout.Token);
            for (var length = 0; length < _buffer.Length;)
            {
                var received = await _socket.ReceiveAsync(_buffer.AsMemory(length), timeout.Token);
                if (received == 0) return Abort("Closed by the service");

                length += received;
                if (Parse(_buffer.AsSpan(0, length)) is { } reply) return reply;
            }

            return Abort($"Too long: {Encoding.UTF8.GetString(_buffer)}");
        }
        catch (SocketException e)
        {
            return Abort(e.Message);
        }
        catch (OperationCanceledException)
        {
            return Abort("No response in time");
        }
    }

    /// <returns>Null until the response is complete.</returns>
    public static TicketReply? Parse(ReadOnlySpan<byte> response)
    {
        var separator = "\r\n\r\n"u8;
        var headLength = response.IndexOf(separator);
        if (headLength < 0) return null;

        var head = response[..headLength];
        var body = response[(headLength + separator.Length)..];
        if (body.Length != NumberAfter("Content-Length: "u8, head)) return null;

        var status = NumberAfter("HTTP/1.1 "u8, head);
        if (status == (int)HttpStatusCode.OK) return new TicketReply(Failure: null);

        return new TicketReply(
            $"{status} {Encoding.UTF8.GetString(body)}",
            NumberAfter("Retry-After: "u8, head) is { } seconds ? TimeSpan.FromSeconds(seconds) : null);
    }

    public void Dispose() => _socket?.Dispose();

    private static int? NumberAfter(ReadOnlySpan<byte> label, ReadOnlySpan<byte> head) =>
        head.IndexOf(label) is >= 0 and var at
        && Utf8Parser.TryParse(head[(at + label.Length)..], out int number, out _)
            ? number
            : null;

    private int Write(TicketCall call)
    {
        const string Common = "HTTP/1.1\r\nHost: wallets\r\nContent-Length: 0\r\n";
        int length;
        _ = call.Key is { } key
            ? Utf8.TryWrite(
                _buffer, $"POST /tickets/{call.Id} {Common}Idempotency-Key: {key}\r\n\r\n", out length)
            : Utf8.TryWrite(_buffer, $"GET /tickets/{call.Id} {Common}\r\n", out length);
        return length;
    }

    private TicketReply Abort(string failure)
    {
        _socket?.Dispose();
        _socket = null;
        return new(failure);
    }
}
