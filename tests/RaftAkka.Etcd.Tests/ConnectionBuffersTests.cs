using System.Buffers;
using System.IO.Pipelines;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using RaftAkka.Etcd.Http;
using RaftAkka.Testing;

namespace RaftAkka.Etcd.Tests;

public sealed class ConnectionBuffersTests : IMemoryPoolFeature
{
    private const int KiB = 1024;

    public MemoryPool<byte> MemoryPool => MemoryPool<byte>.Shared;

    [Fact]
    public void This_version_of_Kestrel_shows_its_streams() => Assert.True(KestrelStreams.AreKnown);

    [Fact]
    public void A_stream_counts_unless_its_call_does()
    {
        var (total, streams) = (0L, (Open: 1, Pooled: 0));
        using var memory = new ConnectionMemory(MemoryPool, change => total += change);
        memory.Streams = () => streams;

        memory.OnHeaders();
        Assert.Equal((6 + 128) * KiB, Total());   // Its headers may have any size.
        memory.OnRequest(headBytes: 2 * KiB);
        memory.OnCallBegun();
        Assert.Equal(0, Total());
        var answer = memory.Rent(4 * KiB);
        memory.OnCallEnded();
        Assert.Equal((6 + 2 + 4) * KiB, total);
        answer.Dispose();
        streams = (0, 1);
        Assert.Equal((6 + 2) * KiB, Total());
        memory.Dispose();
        Assert.Equal(0, Total());

        long Total()
        {
            memory.Update();
            return total;
        }
    }

    [Fact]
    public async Task The_connection_that_holds_the_most_now_is_closed()
    {
        var closed = new TaskCompletionSource<string>();
        var buffers = new ConnectionBuffers(
            () => 1000 * KiB, (connection, text) => closed.SetResult($"{connection.ConnectionId}: {text}"));
        var (earlier, larger, smaller) = (Open("earlier"), Open("larger"), Open("smaller"));
        Keep(earlier, streams: 160);
        earlier.Streams = null;

        Keep(larger, streams: 100);
        Keep(smaller, streams: 60);
        Keep(smaller, streams: 70);

        Assert.StartsWith("larger: it holds 600 KiB", await closed.Task.WaitAsync(Within.Deadline));
        Assert.Equal([0, 0, 420 * KiB], [earlier.Held, larger.Held, smaller.Held]);

        static void Keep(ConnectionMemory memory, int streams)
        {
            memory.Streams = () => (streams, 0);
            memory.Update();
        }

        ConnectionMemory Open(string name)
        {
            var connection = new DefaultConnectionContext(name);
            connection.Features.Set<IMemoryPoolFeature>(this);
            _ = buffers.ServeAsync(connection, _ => new TaskCompletionSource().Task);
            return connection.Features.Get<ConnectionMemory>()!;
        }
    }

    [Theory, InlineData(1, 3), InlineData(2, 40), InlineData(3, 5000), InlineData(4, 100_000)]
    public async Task Paced_frames_pass_unchanged_and_each_request_counts_once(int seed, int partBytesMax)
    {
        var (random, sent, requests) = (new Random(seed), new List<byte>(new byte[24]), 0);
        for (var frame = 0; frame < 1000; frame++)
        {
            var (length, type) = (random.Next(10) == 0 ? random.Next(600) : 0, (byte)random.Next(3));
            sent.AddRange([0, (byte)(length >> 8), (byte)length, type]);
            sent.AddRange(Enumerable.Repeat((byte)1, 5 + length));
            if (type == 1) requests++;
        }

        sent.Add(0);   // The input ends within a frame.
        using var memory = new ConnectionMemory(MemoryPool, _ => { }) { Streams = () => (2000, 0) };
        var pipe = new Pipe();
        var (reader, received) = (new RequestPace().Apply(pipe.Reader, memory), new List<byte>());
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
        Assert.Equal(((2000 * 6) + (requests * 128)) * KiB, memory.Held);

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
