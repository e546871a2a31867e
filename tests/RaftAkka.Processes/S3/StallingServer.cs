using System.Collections.Concurrent;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using System.Text;

namespace RaftAkka.Processes.S3;

/// <summary>An HTTP server that answers each request with its headers, and never sends the body.</summary>
internal sealed class StallingServer : IDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly ConcurrentQueue<TcpClient> _callers = [];
    private readonly byte[] _headers;
    private readonly TaskCompletionSource<string> _firstRequest =
        new(TaskCreationOptions.RunContinuationsAsynchronously);

    public StallingServer(HttpStatusCode status)
    {
        _headers = Encoding.ASCII.GetBytes(
            $"HTTP/1.1 {(int)status} {status}\r\nContent-Type: text/xml\r\nContent-Length: 500\r\n\r\n");
        _listener.Start();
        _ = AcceptAllAsync();
    }

    /// <summary>Turns TLS on.</summary>
    public X509Certificate2? Certificate { get; init; }

    public int Port => ((IPEndPoint)_listener.LocalEndpoint).Port;

    /// <summary>Waits until the first request has got its headers, and returns its first line.</summary>
    public Task<string> FirstRequestAsync() => _firstRequest.Task.WaitAsync(Patience.Limit);

    public void Dispose()
    {
        _listener.Dispose();
        foreach (var caller in _callers) caller.Dispose();
    }

    private static async Task<Stream> EncryptAsync(TcpClient caller, X509Certificate2 certificate)
    {
        var tls = new SslStream(caller.GetStream());
        await tls.AuthenticateAsServerAsync(certificate);
        return tls;
    }

    // The tasks end with an exception when their sockets close.
    private async Task AcceptAllAsync()
    {
        while (true) _ = AnswerAsync(await _listener.AcceptTcpClientAsync());
    }

    private async Task AnswerAsync(TcpClient caller)
    {
        _callers.Enqueue(caller);
        var stream = Certificate is null ? caller.GetStream() : await EncryptAsync(caller, Certificate);
        using var request = new StreamReader(stream, leaveOpen: true);
        List<string> head = [];
        while (await request.ReadLineAsync() is { Length: > 0 } line) head.Add(line);

        await stream.WriteAsync(_headers);
        _firstRequest.TrySetResult(head[0]);
    }
}
