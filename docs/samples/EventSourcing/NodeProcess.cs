using System.Diagnostics;
using System.Net;
using System.Net.Sockets;

namespace Ledger;

/// <summary>This program, started again as a <see cref="Node"/>. Disposing it kills it.</summary>
internal sealed class NodeProcess(string server, string data, string[] addresses) : IDisposable
{
    public const string Answer = "answer: ";

    private readonly Process _process = Process.Start(
        new ProcessStartInfo(
            "dotnet",
            [typeof(Node).Assembly.Location, "node", server, Path.Combine(data, server), .. addresses])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
        })!;

    /// <summary>
    /// Addresses with free ports below those that the system gives to outgoing connections.
    /// </summary>
    public static string[] FindAddresses(int count) =>
    [
        .. Enumerable.Range(Random.Shared.Next(15_000, 31_000), 1000)
            .Select(port => new IPEndPoint(IPAddress.Loopback, port)).Where(IsFree).Take(count)
            .Select(address => $"{address}"),
    ];

    public async Task<int> AskAsync(string request)
    {
        await _process.StandardInput.WriteLineAsync(request);
        while (await _process.StandardOutput.ReadLineAsync() is { } line)
        {
            if (line.StartsWith(Answer)) return int.Parse(line[Answer.Length..]);
        }

        throw new InvalidOperationException($"{server} has ended without an answer to '{request}'");
    }

    public void Kill()
    {
        _process.Kill();
        _process.WaitForExit();
    }

    public void Dispose()
    {
        Kill();
        _process.Dispose();
    }

    private static bool IsFree(IPEndPoint address)
    {
        using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            socket.Bind(address);
            socket.Listen();
            return true;
        }
        catch (SocketException)
        {
            return false;
        }
    }
}
