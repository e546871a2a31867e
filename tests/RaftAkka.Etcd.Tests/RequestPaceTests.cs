using System.Buffers;
using System.Collections.Concurrent;
using System.IO.Pipelines;
using RaftAkka.Etcd.Http;
using RaftAkka.Testing;

namespace RaftAkka.Etcd.Tests;

public sealed class RequestPaceTests
{
    private const int PrefaceBytes = 24;

    private static MemoryPool<byte> Blocks => MemoryPool<byte>.Shared;

    [Fact]
    public async Task A_burst_waits_until_the_pool_has_reached_its_first_requests()
    {
        byte[] request = [0, 0, 0, 1, 0, 0, 0, 0, 1];
        byte[] burst = [.. new byte[PrefaceBytes], .. Enumerable.Repeat(request, 500).SelectMany(one => one)];
        var pool = new BusyPool();
        using var memory = new ConnectionMemory(Blocks, _ => { });
        var reader = new RequestPace(pool).Apply(PipeReader.Create(new(burst)), memory);

        var first = await reader.ReadAsync();
        Assert.Equal((PrefaceBytes + (64 * request.Length), false), (first.Buffer.Length, first.IsCompleted));
        reader.AdvanceTo(first.Buffer.End);
        var next = reader.ReadAsync().AsTask();
        Assert.False(next.IsCompleted);

        pool.Queued.First()();

        var passed = (await next.WaitAsync(Within.Deadline)).Buffer.Length;
        Assert.InRange(passed / request.Length, 1, 32);
    }

    [Theory, InlineData(1, 3), InlineData(2, 40), InlineData(3, 5000), InlineData(4, 100_000)]
    public async Task Frames_pass_unchanged_and_each_request_counts_once(int seed, int partBytesMax)
    {
        var (random, sent, requests) = (new Random(seed), new List<byte>(new byte[PrefaceBytes]), 0);
        for (var frame = 0; frame < 1000; frame++)
        {
            var (length, type) = (random.Next(10) == 0 ? random.Next(600) : 0, (byte)random.Next(3));
            sent.AddRange([0, (byte)(length >> 8), (byte)length, type]);
            sent.AddRange(Enumerable.Repeat((byte)1, 5 + length));
            if (type == 1) requests++;
        }

        sent.Add(0);   // The input ends within a frame.
        using var memory = new ConnectionMemory(Blocks, _ => { }) { Streams = () => (10, 1990) };
        var pipe = new Pipe();
        var reader = new RequestPace(PipeScheduler.ThreadPool).Apply(pipe.Reader, memory);
        var received = new List<byte>();
        var reading = ReadAsync();
        for (var rest = sent.ToArray().AsMemory(); !rest.IsEmpty;)
        {
            var part = Math.Min(rest.Length, 1 + random.Next(partBytesMax));
            await pipe.Writer.WriteAsync(rest[..part]);
            rest = rest[part..];
        }

        await pipe.Writer.CompleteAsync();
        await reading.WaitAsync(Within.Deadline);

        memory.Update();
        Assert.Equal(sent, received);
        Assert.Equal(((2000 * 6) + (requests * 128)) * 1024, memory.Held);

        // As Kestrel does, it takes only a part of what it gets.
        async Task ReadAsync()
        {
            while (await reader.ReadAsync() is var read && !(read.IsCompleted && read.Buffer.IsEmpty))
            {
                var taken = read.Buffer.Slice(0, Math.Min(read.Buffer.Length, 1001));
                received.AddRange(taken.ToArray());
                reader.AdvanceTo(taken.End);
            }
        }
    }

    private sealed class BusyPool : PipeScheduler
    {
        public ConcurrentQueue<Action> Queued { get; } = new();

        public override void Schedule(Action<object?> action, object? state) =>
            Queued.Enqueue(() => action(state));
    }
}
