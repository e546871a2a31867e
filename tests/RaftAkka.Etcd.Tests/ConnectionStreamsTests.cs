using RaftAkka.Etcd.Http;

namespace RaftAkka.Etcd.Tests;

public sealed class ConnectionStreamsTests
{
    private const int KiB = 1024;
    private const int StreamBytes = (6 + 2) * KiB;

    private readonly ConnectionStreams _streams;
    private long _bytes;
    private int _last = -1;

    public ConnectionStreamsTests() => _streams = new(change => _bytes += change) { IsReading = true };

    [Fact]
    public void A_stream_counts_unless_its_call_does()
    {
        _streams.OnHeaders(1);
        Assert.Equal((6 + 128) * KiB, _bytes);   // Its headers may have any size.
        _streams.OnRequest(1, headBytes: 2 * KiB);
        _streams.OnCallBegun();
        Assert.Equal(0, _bytes);
        _streams.OnCallEnded();
        Assert.Equal(StreamBytes, _bytes);
    }

    [Fact]
    public void A_request_that_never_reaches_the_endpoint_counts_until_a_later_answer_is_sent()
    {
        _streams.OnHeaders(_last += 2);
        _streams.OnFinished(_last);

        Wait(seconds: 600);
        Assert.Equal((6 + 128) * KiB, _bytes);

        Answer(1, areFinished: true);
        Wait(seconds: 21);
        Assert.Equal(0, _bytes);
    }

    [Fact]
    public void Trailers_are_no_further_request()
    {
        _streams.OnHeaders(1);
        _streams.OnRequest(1, headBytes: 2 * KiB);

        _streams.OnHeaders(1);

        Assert.Equal(StreamBytes, _bytes);
    }

    [Fact]
    public void Unfinished_requests_count_until_the_client_finishes_them_or_their_time_is_over()
    {
        var answered = Answer(500, areFinished: false);
        Wait(seconds: 6);
        Assert.Equal(500 * StreamBytes, _bytes);

        foreach (var stream in answered[..300]) _streams.OnFinished(stream);
        _streams.OnInput();
        Assert.Equal((200 + 100) * StreamBytes, _bytes);

        Wait(seconds: 1);
        Assert.Equal(100 * StreamBytes, _bytes);
    }

    [Fact]
    public void Nothing_expires_while_Kestrel_does_not_read()
    {
        Answer(500, areFinished: false);
        _streams.IsReading = false;

        Wait(seconds: 600);

        Assert.Equal(500 * StreamBytes, _bytes);
    }

    [Fact]
    public void After_a_burst_only_the_streams_that_the_client_reuses_stay_in_the_pool()
    {
        Answer(500, areFinished: true);
        Assert.Equal(500 * StreamBytes, _bytes);

        for (var second = 0; second < 14; second++)
        {
            _streams.OnInput();
            Assert.Equal(100 * StreamBytes, _bytes);
            Answer(3, areFinished: true);
            Wait(seconds: 1);
        }

        Assert.Equal(3 * StreamBytes, _bytes);
        Wait(seconds: 7);
        Assert.Equal(0, _bytes);
    }

    private int[] Answer(int requests, bool areFinished)
    {
        int[] streams = [.. Enumerable.Range(0, requests).Select(_ => _last += 2)];
        foreach (var stream in streams)
        {
            _streams.OnHeaders(stream);
            if (areFinished) _streams.OnFinished(stream);
            _streams.OnRequest(stream, headBytes: 2 * KiB);
            _streams.OnAnswered(stream);
        }

        return streams;
    }

    private void Wait(int seconds)
    {
        for (var second = 0; second < seconds; second++) _streams.OnHeartbeat();
    }
}
