using System.Text;
using RaftAkka.S3;
using RaftAkka.Targets;
using static RaftAkka.Processes.S3.PlayedAnswer;

namespace RaftAkka.Processes.S3;

/// <summary>A request that moves no byte is repeated soon, and a slow one is left alone.</summary>
public sealed class SilenceTests
{
    private const string Listing = "<ListBucketResult><IsTruncated>false</IsTruncated>"
        + "<Contents><Key>a</Key></Contents></ListBucketResult>";

    private static readonly CancellationToken Never = CancellationToken.None;
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    private readonly ManualClock _clock = new();

    [SkippableFact]
    [Needs(Need.Sockets | Need.Machine)]
    public void A_write_without_an_answer_is_sent_again_with_the_same_bytes()
    {
        using var bucket = new PlayedBucket(request => request.IsFirst ? Silence : Ok());
        using var target = Impatient(bucket);

        target.Put("a", [1, 2, 3], Never);

        Assert.Equal(bucket.Requests[0]["Content-MD5"], bucket.Requests[^1]["Content-MD5"]);
        Assert.Equal("3", bucket.Requests[^1]["Content-Length"]);
    }

    [SkippableFact]
    [Needs(Need.Sockets | Need.Machine)]
    public void A_listing_that_stalls_half_way_is_asked_for_again()
    {
        using var bucket = new PlayedBucket(request => StallsFirst(request, Ok(Listing)));
        using var target = Impatient(bucket);

        Assert.Equal([new("a")], target.List("", Never));
    }

    [SkippableFact]
    [Needs(Need.Sockets | Need.Machine)]
    public void A_download_that_stalls_half_way_continues()
    {
        using var bucket = new PlayedBucket(request => StallsFirst(request, Ok("half rest")));
        using var target = Impatient(bucket);

        Assert.Equal("half rest", Encoding.ASCII.GetString(target.Get("a", Never)));
    }

    [Fact]
    public async Task A_transfer_may_take_any_time_while_it_moves()
    {
        var watch = new SilenceWatch(3 * Second) { Clock = _clock };

        var wasCancelled = await watch.RunAsync((onProgress, token) =>
        {
            Repeat.Times(100, _ =>
            {
                _clock.Advance(2 * Second);
                onProgress();
            });
            return Task.FromResult(token.IsCancellationRequested);
        }, Never);

        Assert.False(wasCancelled);
        Assert.Equal(2 * Second, watch.Longest);
    }

    [Fact]
    public void The_limit_doubles_with_each_attempt_and_stays_high_for_a_while_after_a_slow_success()
    {
        var limits = new SilenceLimits(3 * Second) { Clock = _clock };
        Assert.Equal((3 * Second, 12 * Second), (limits.For(1, sentBytes: 0), limits.For(3, sentBytes: 0)));
        Assert.InRange(limits.For(1, S3Upload.FirstPartBytes), 7 * Second, 8 * Second);

        limits.OnSuccess(10 * Second);
        limits.OnSuccess(Second / 100);
        Assert.Equal(20 * Second, limits.For(1, sentBytes: 0));

        _clock.Advance(TimeSpan.FromMinutes(5));
        Assert.Equal(3 * Second, limits.For(1, sentBytes: 0));
    }

    private static PlayedAnswer StallsFirst(PlayedRequest request, PlayedAnswer answer) =>
        request.IsFirst ? answer.WithoutLast(5) with { Stalls = true } : answer;

    // A busy machine may cause further attempts, which get the same answer as the second.
    private static S3Target Impatient(PlayedBucket bucket) =>
        LoopbackS3.Target(bucket.Port, "s3://backups", silence: Second);
}
