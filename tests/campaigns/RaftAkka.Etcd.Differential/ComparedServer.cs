using System.ComponentModel;
using System.Diagnostics;
using Grpc.Core;
using Grpc.Net.Client;
using RaftAkka.Tool.Up;

namespace RaftAkka.Etcd.Differential;

/// <summary>A cluster of one process with an empty store, on free ports of the loopback interface.</summary>
internal sealed class ComparedServer(Process process, string directory, GrpcChannel channel)
    : IAsyncDisposable
{
    private static readonly TimeSpan StartMax = TimeSpan.FromSeconds(60);

    public string Name => Path.GetFileName(process.StartInfo.FileName);

    public HttpClient Http { get; } = new(new SocketsHttpHandler { UseProxy = false })
    {
        BaseAddress = new Uri($"http://{channel.Target}"),
    };

    public KV.KVClient Keys { get; } = new(channel);

    public Lease.LeaseClient Leases { get; } = new(channel);

    public Watch.WatchClient Watches { get; } = new(channel);

    public static Task<ComparedServer> StartEtcdAsync(CancellationToken stop) => StartAsync(
        (directory, client, peer) => new ProcessStartInfo("etcd",
        [
            "--name", "m1", "--data-dir", Path.Combine(directory, "data"),
            "--listen-client-urls", $"http://{client}", "--advertise-client-urls", $"http://{client}",
            "--listen-peer-urls", $"http://{peer}", "--initial-advertise-peer-urls", $"http://{peer}",
            "--initial-cluster", $"m1=http://{peer}", "--logger", "zap", "--log-level", "error",
        ]),
        stop);

    public static Task<ComparedServer> StartRaftAkkaAsync(CancellationToken stop) => StartAsync(
        (directory, client, peer) =>
        {
            File.WriteAllText(Path.Combine(directory, "n1.conf"), $$"""
                raft {
                  cluster-id = differential, id = n1, data-directory = data
                  members = [{ id = n1, address = "{{peer}}" }]
                }
                akka.loglevel = WARNING
                """);
            var executable = Environment.GetEnvironmentVariable("RAFTAKKA") is { Length: > 0 } given
                ? given
                : Path.Combine(AppContext.BaseDirectory, "RaftAkka.Tool");
            return new ProcessStartInfo(executable, ["node", "n1.conf", "--etcd", client]);
        },
        stop);

    public async ValueTask DisposeAsync()
    {
        channel.Dispose();
        Http.Dispose();
        if (!process.HasExited) process.Kill();
        await process.WaitForExitAsync();
        process.Dispose();
        Directory.Delete(directory, recursive: true);
    }

    private static Process Start(ProcessStartInfo start, string directory)
    {
        try
        {
            return Process.Start(start)!;
        }
        catch (Win32Exception)
        {
            Directory.Delete(directory, recursive: true);
            throw;
        }
    }

    private static async Task<ComparedServer> StartAsync(
        Func<string, string, string, ProcessStartInfo> describe, CancellationToken stop)
    {
        var directory = Directory.CreateTempSubdirectory("raftakka-differential-").FullName;
        var addresses = FreePorts.Find(2).Select(port => $"127.0.0.1:{port}").ToArray();
        var start = describe(directory, addresses[0], addresses[1]);
        start.WorkingDirectory = directory;
        var options = new GrpcChannelOptions
        {
            MaxReceiveMessageSize = null,
            InitialReconnectBackoff = TimeSpan.FromMilliseconds(100),
            MaxReconnectBackoff = TimeSpan.FromMilliseconds(500),
            HttpHandler = new SocketsHttpHandler { UseProxy = false },
            DisposeHttpClient = true,
        };
        var server = new ComparedServer(
            Start(start, directory), directory, GrpcChannel.ForAddress($"http://{addresses[0]}", options));
        try
        {
            var ready = new CallOptions(deadline: DateTime.UtcNow + StartMax, cancellationToken: stop);
            await server.Keys.RangeAsync(
                new RangeRequest { Key = ByteString.CopyFromUtf8("k") }, ready.WithWaitForReady());
            return server;
        }
        catch
        {
            await server.DisposeAsync();
            throw;
        }
    }
}
