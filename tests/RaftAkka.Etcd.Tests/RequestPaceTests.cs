using System.Buffers;
using System.Collections.Concurrent;
using System.IO.Pipelines;
using RaftAkka.Etcd.Http;

namespace RaftAkka.Etcd.Tests;

public sealed class RequestPaceTests
{
    private const int PrefaceBytes = 24;

    private static readonly byte[] Request = [0, 0, 0, 1, 0, 0, 0, 0, 1];

    private static byte[] Burst =>
        [.. new byte[PrefaceBytes], .. Enumerable.Repeat(Request, 500).SelectMany(one => one)];

    [Fact]
    public async Task A_burst_waits_until_the_pool_has_reached_its_first_requests()
    {
        var queued = new ConcurrentQueue<Action>();
        var reader = new RequestPace(queued.Enqueue)
            .Apply(PipeReader.Create(new(Burst)), () => { }, () => Task.CompletedTask);

        var first = await reader.ReadAsync();
        Assert.Equal((PrefaceBytes + (64 * Request.Length), false), (first.Buffer.Length, first.IsCompleted));
        reader.AdvanceTo(first.Buffer.End);
        var next = reader.ReadAsync().AsTask();
        Assert.False(next.IsCompleted);

        queued.First()();

        var passed = (await next.WaitAsync(Patience.Limit)).Buffer.Length;
        Assert.InRange(passed / Request.Length, 1, 32);
    }

    [Fact]
    public async Task Further_requests_wait_until_Kestrel_has_taken_the_earlier_ones()
    {
        var reader = new RequestPace(work => work())
            .Apply(PipeReader.Create(new(Burst)), () => { }, () => Task.CompletedTask);

        var first = (await reader.ReadAsync()).Buffer;
        Assert.Equal(PrefaceBytes + (64 * Request.Length), first.Length);
        reader.AdvanceTo(first.GetPosition(first.Length - 1));

        Assert.Equal(1, (await reader.ReadAsync()).Buffer.Length);
    }

    [Theory, InlineData(1, 3), InlineData(2, 40), InlineData(3, 5000), InlineData(4, 100_000)]
    public async Task Frames_pass_unchanged_and_each_request_counts_once(int seed, int partBytesMax)
    {
        var (random, sent, requests) = (new Random(seed), new List<byte>(new byte[PrefaceBytes]), 0);
        for (var frame = 0; frame < 1000; frame++)
        {
            var (length, type) = (random.Next(10) == 0 ? random.Next(600) : 0, (byte)random.Next(3));
            sent.AddRange([0, (byte)(length >> 8), (byte)length, type, 1]);
            sent.AddRange([0, 0, (byte)((frame + 1) >> 8), (byte)(frame + 1)]);
            sent.AddRange(Enumerable.Repeat((byte)1, length));
            if (type == 1) requests++;
        }

        sent.Add(0);   // The input ends within a frame.
        var (pipe, counted) = (new Pipe(), 0);
        var reader = new RequestPace(RequestPace.QueueGlobally)
            .Apply(pipe.Reader, () => counted++, () => Task.CompletedTask);
        var received = new List<byte>();
        var reading = ReadAsync();
        for (var rest = sent.ToArray().AsMemory(); !rest.IsEmpty;)
        {
            var part = Math.Min(rest.Length, 1 + random.Next(partBytesMax));
            await pipe.Writer.WriteAsync(rest[..part]);
            rest = rest[part..];
        }

        await pipe.Writer.CompleteAsync();
        await reading.WaitAsync(Patience.Limit);

        Assert.Equal(sent, received);
        Assert.Equal(requests, counted);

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
}
