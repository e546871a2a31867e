using System.Buffers;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using RaftAkka.Etcd.Http;

namespace RaftAkka.Etcd.Tests;

public sealed class StreamChargesTests : IDisposable
{
    private const int StreamBytes = 6 * 1024;

    private readonly ConnectionMemory _memory = new(MemoryPool<byte>.Shared, _ => { });
    private readonly StreamCharges _charges;

    public StreamChargesTests() => _charges = new(_memory, endedBytesMax: 50 * StreamBytes);

    public void Dispose() => _memory.Dispose();

    [Fact]
    public void A_connection_pays_for_the_most_calls_that_it_has_had_open_at_once()
    {
        Burst(calls: 10);
        Burst(calls: 30);
        Burst(calls: 20);

        Assert.Equal(30 * StreamBytes, _memory.Held);
    }

    [Fact]
    public void A_later_call_does_not_replace_an_unfinished_request()
    {
        Burst(calls: 10, areFinished: false);
        Burst(calls: 10, areFinished: false);

        Assert.Equal(30 * StreamBytes, _memory.Held);
    }

    [Fact]
    public void The_charge_for_ended_calls_has_a_limit()
    {
        Burst(calls: 200, areFinished: false);

        Assert.Equal(50 * StreamBytes, _memory.Held);
    }

    [Fact]
    public void A_burst_is_nearly_forgotten_after_a_minute()
    {
        Burst(calls: 40);

        for (var second = 0; second < 60; second++) _charges.Fade();

        Assert.InRange(_memory.Held, 0, StreamBytes);
    }

    private void Burst(int calls, bool areFinished = true)
    {
        var context = new DefaultHttpContext();
        context.Features.Set<IHttpRequestTrailersFeature>(new NoTrailers(areFinished));
        for (var call = 0; call < calls; call++)
        {
            _charges.OnHeaders();
            _charges.OnCallBegun(context);
        }

        for (var call = 0; call < calls; call++) _charges.OnCallEnded(context, headBytes: 0);
    }

    private sealed record NoTrailers(bool Available) : IHttpRequestTrailersFeature
    {
        public IHeaderDictionary Trailers { get; } = new HeaderDictionary();
    }
}
