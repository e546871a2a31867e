using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using System.Text;

namespace RaftAkka.Processes.S3;

/// <summary>An S3 server whose answers a test writes. Each request has a connection of its own.</summary>
internal sealed class PlayedBucket : IDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly ConcurrentQueue<TcpClient> _callers = [];
    private readonly ConcurrentQueue<PlayedRequest> _requests = [];
    private readonly Func<PlayedRequest, PlayedAnswer> _play;

    public PlayedBucket(Func<PlayedRequest, PlayedAnswer> play)
    {
        LoopbackS3.RequireIsolation();
        _play = play;
        _listener.Start();
        _ = AcceptAllAsync();
    }

    public int Port => ((IPEndPoint)_listener.LocalEndpoint).Port;

    public IReadOnlyList<PlayedRequest> Requests => [.. _requests];

    public void Dispose()
    {
        _listener.Dispose();
        foreach (var caller in _callers) caller.Dispose();
    }

    // The tasks end with an exception when their sockets close.
    private async Task AcceptAllAsync()
    {
        while (true) _ = AnswerAsync(await _listener.AcceptTcpClientAsync());
    }

    private async Task AnswerAsync(TcpClient caller)
    {
        _callers.Enqueue(caller);
        var stream = caller.GetStream();
        using var reader = new StreamReader(stream, Encoding.Latin1, leaveOpen: true);
        List<string> head = [];
        while (await reader.ReadLineAsync() is { Length: > 0 } line) head.Add(line);

        // On a busy machine, a client may give up before it has sent anything.
        if (head is []) return;

        var request = new PlayedRequest(head);
        if (request["Expect"] is not null)
            await stream.WriteAsync("HTTP/1.1 100 Continue\r\n\r\n"u8.ToArray());
        if (int.TryParse(request["Content-Length"], out var length) && length > 0)
            await reader.ReadBlockAsync(new char[length]);

        PlayedAnswer answer;
        lock (_requests)
        {
            answer = _play(request with { IsFirst = _requests.IsEmpty });
            _requests.Enqueue(request);
        }

        await stream.WriteAsync(Encoding.ASCII.GetBytes(answer.Text));
        if (!answer.Stalls) caller.Dispose();
    }
}

/// <summary>The request line and the headers.</summary>
internal sealed record PlayedRequest(IReadOnlyList<string> Head)
{
    public bool IsFirst { get; init; }

    public string Method => Head[0].Split(' ')[0];

    public string? this[string header] => Head
        .FirstOrDefault(line => line.StartsWith($"{header}: ", StringComparison.OrdinalIgnoreCase))
        ?[(header.Length + 2)..];

    /// <summary>Whether the path or the query has a text.</summary>
    public bool Has(string text) => Head[0].Contains(text, StringComparison.Ordinal);
}

/// <summary>The bytes of an answer, after which the server closes the connection, unless it stalls.</summary>
internal sealed record PlayedAnswer(string Text, bool Stalls = false)
{
    public static readonly PlayedAnswer Silence = new("", Stalls: true);

    public static PlayedAnswer Ok(string body = "", params string[] headers) => Of(200, body, headers);

    public static PlayedAnswer Of(int status, string body, params string[] headers) =>
        WithoutLength(status, body, [$"Content-Length: {body.Length}", .. headers]);

    public static PlayedAnswer WithoutLength(int status, string body, params string[] headers) =>
        new(string.Join("\r\n", [$"HTTP/1.1 {status} Played", "Connection: close", .. headers, "", body]));

    public PlayedAnswer WithoutLast(int bytes) => this with { Text = Text[..^bytes] };
}
