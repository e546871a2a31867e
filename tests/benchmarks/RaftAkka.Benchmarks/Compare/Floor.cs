using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using RaftAkka.Log;
using RaftAkka.Testing.Disks;
using RaftAkka.Tool.Bench;

namespace RaftAkka.Benchmarks.Compare;

/// <summary>
/// The least that one operation costs on this machine: a round trip to a leader, one from there to a
/// follower, and for a write one <c>fdatasync</c>. Three threads pass the value over blocking sockets.
/// </summary>
internal static class Floor
{
    public const string Name = "floor";

    private const int FileBytes = 16 * 1024 * 1024;

    private static readonly TimeSpan Duration = TimeSpan.FromSeconds(2);

    public static async Task<BenchResult> MeasureAsync(bool syncs, BenchSettings settings)
    {
        using var folder = new TempFolder();
        using var disk = FileDisk.At(folder.Path);
        using var file = disk.Create("log");

        // As in our log, the blocks exist already, so that a sync has no metadata to write.
        for (var at = 0; at < FileBytes; at += 4096) file.Write(at, new byte[4096]);
        file.Sync();

        var (client, leader) = Connect();
        var (toFollower, follower) = Connect();
        var offset = 0;
        var calls = OnThread(() => Call(client, settings));
        await Task.WhenAll(
            ServeAsync(follower, settings.ValueBytes, Store),
            ServeAsync(leader, settings.ValueBytes, value => Ask(toFollower, value), next: toFollower),
            calls);
        return await calls;

        void Store(byte[] value)
        {
            if (!syncs) return;

            offset = (offset + value.Length) % (FileBytes - value.Length);
            file.Write(offset, value);
            file.Sync();
        }
    }

    private static BenchResult Call(NetworkStream leader, BenchSettings settings)
    {
        using var connection = leader;
        var (latencies, value) = (Measurements.Empty(), new byte[settings.ValueBytes]);
        var clock = Stopwatch.StartNew();
        for (var start = clock.Elapsed; start < Duration; start = clock.Elapsed)
        {
            Ask(leader, value);
            latencies.RecordValue((long)(clock.Elapsed - start).TotalMicroseconds);
        }

        return new BenchResult
        {
            Settings = settings,
            Elapsed = clock.Elapsed,
            Latencies = latencies,
            Failures = new Dictionary<BenchFailure, long>(),
            Reasons = new Dictionary<BenchFailure, string>(),
            WrongReads = 0,
            NeverBegun = 0,
            Seconds = [],
            Cpu = CpuReading.None,
            UnseenNodes = [],
            ReadBack = null,
        };
    }

    private static Task<bool> ServeAsync(
        NetworkStream caller, int bytes, Action<byte[]> handle, NetworkStream? next = null) => OnThread(() =>
    {
        // Also after a failure, so that the other threads end.
        using (caller) using (next)
        {
            var value = new byte[bytes];
            while (caller.ReadAtLeast(value, bytes, throwOnEndOfStream: false) == bytes)
            {
                handle(value);
                caller.Write(value);
            }

            return true;
        }
    });

    private static void Ask(NetworkStream server, byte[] value)
    {
        server.Write(value);
        server.ReadExactly(value);
    }

    private static Task<T> OnThread<T>(Func<T> work) => Task.Factory.StartNew(
        work, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    private static (NetworkStream Caller, NetworkStream Server) Connect()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        var caller = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        caller.Connect(listener.LocalEndpoint);
        var server = listener.AcceptSocket();
        server.NoDelay = true;
        return (new NetworkStream(caller, ownsSocket: true), new NetworkStream(server, ownsSocket: true));
    }
}
