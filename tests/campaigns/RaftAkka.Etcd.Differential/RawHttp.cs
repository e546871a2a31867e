using System.Net;
using System.Net.Sockets;
using System.Text;
using System.Text.Json.Nodes;

namespace RaftAkka.Etcd.Differential;

/// <summary>Sends the exact bytes of an HTTP/1 request, and describes the answer.</summary>
internal static class RawHttp
{
    public static string Post(string path, string body) =>
        Request($"POST {path}", $"Content-Length: {Encoding.UTF8.GetByteCount(body)}\r\n", body);

    public static string Request(string line, string headers = "", string body = "") =>
        $"{line} HTTP/1.1\r\nHost: tests\r\nConnection: close\r\n{headers}\r\n{body}";

    /// <summary>Returns the status, and for a success the body without the facts about the server.</summary>
    /// <param name="server">The server.</param>
    /// <param name="request">The request, after which the server must close the connection.</param>
    /// <param name="closesOwnSide">Whether to end the sending side at once, as netcat does.</param>
    public static async Task<string> AskAsync(
        ComparedServer server, string request, bool closesOwnSide = false)
    {
        using var timeout = new CancellationTokenSource(ServerPair.WaitMax);
        using var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
        await socket.ConnectAsync(IPAddress.Loopback, server.Http.BaseAddress!.Port, timeout.Token);
        using var reader = new StreamReader(new NetworkStream(socket));
        await socket.SendAsync(Encoding.UTF8.GetBytes(request), timeout.Token);
        if (closesOwnSide) socket.Shutdown(SocketShutdown.Send);
        try
        {
            return Describe(await reader.ReadToEndAsync(timeout.Token));
        }
        catch (Exception failure) when (failure is IOException or OperationCanceledException)
        {
            return failure.Message;
        }
    }

    private static string Describe(string answer)
    {
        if (answer.Split("\r\n\r\n", 2) is not [var head, var body]) return "no answer";

        var status = head.Split(' ')[1];
        if (status == "100") return Describe(body);
        if (status != "200") return status;
        if (head.Contains("Transfer-Encoding: chunked", StringComparison.OrdinalIgnoreCase))
            body = string.Concat(body.Split("\r\n").Where((_, line) => line % 2 == 1));
        var lines = body.Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(Comparable);
        return $"200 {string.Join(' ', lines.Order(StringComparer.Ordinal))}";
    }

    private static string Comparable(string line)
    {
        if (!line.StartsWith('{')) return line;

        var json = JsonNode.Parse(line)!.AsObject();
        if (json.ContainsKey("etcdserver") && json.ContainsKey("etcdcluster")) return "versions";
        if (json["reason"]?.ToString() == "") json.Remove("reason");
        var answer = json["result"] ?? json;
        if (answer["header"] is { } header) answer["header"] = header["revision"]?.DeepClone();
        return json.ToJsonString();
    }
}
