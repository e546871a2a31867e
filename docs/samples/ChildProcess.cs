using System.Diagnostics;
using System.Net;
using System.Net.Sockets;

namespace Samples;

/// <summary>This program, started again with other arguments. Disposing it kills it.</summary>
internal sealed class ChildProcess(params string[] arguments) : IDisposable
{
    public const string Answer = "answer: ";

    public static readonly TimeSpan Timeout = TimeSpan.FromMinutes(2);

    private readonly Process _process = Process.Start(
        new ProcessStartInfo("dotnet", [typeof(ChildProcess).Assembly.Location, .. arguments])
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

    public async Task<string> AskAsync(string request)
    {
        using var limit = new CancellationTokenSource(Timeout);
        await _process.StandardInput.WriteLineAsync(request);
        while (await _process.StandardOutput.ReadLineAsync(limit.Token) is { } line)
        {
            if (line.StartsWith(Answer)) return line[Answer.Length..];
        }

        throw new InvalidOperationException($"A process has ended without an answer to '{request}'");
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
