using System.Text;
using RaftAkka.Targets;
using static RaftAkka.Processes.S3.PlayedAnswer;

namespace RaftAkka.Processes.S3;

/// <summary>A download whose first answer ends half-way is whole or refused.</summary>
[Needs(Need.Sockets | Need.Machine)]
public sealed class S3DownloadTests
{
    private const string Whole = "half rest";
    private const string Version = "ETag: \"v-1\"";

    private static readonly PlayedAnswer Cut = Ok(Whole, Version).WithoutLast(5);
    private static readonly PlayedAnswer Rest = Of(206, " rest", Version, "Content-Range: bytes 4-8/9");

    [SkippableFact]
    public void A_server_that_ignores_the_range_repeats_no_bytes() =>
        Assert.Equal(Whole, Get(request => request.IsFirst ? Cut : Ok(Whole, Version)));

    [SkippableFact]
    public void A_body_without_a_length_does_not_end_where_it_is_cut() => Assert.Equal(Whole, Get(request =>
        request.IsFirst ? WithoutLength(200, "half", Version)
        : request.Method == "HEAD" ? Ok(Whole, Version).WithoutLast(Whole.Length)
        : Rest));

    [SkippableFact]
    public void A_part_is_not_taken_for_the_object() => Assert.Equal(Whole, Get(request =>
        request.IsFirst ? Of(206, "half", Version, "Content-Range: bytes 0-3/9") : Rest));

    [SkippableFact]
    public void A_later_range_than_the_one_asked_for_is_refused() =>
        Assert.Contains("other bytes", Refusal(Of(206, "rest", Version, "Content-Range: bytes 5-8/9")));

    [SkippableFact]
    public void The_rest_of_another_object_is_refused()
    {
        Assert.Contains("replaced", Refusal(Of(206, " more", "ETag: \"v-2\"", "Content-Range: bytes 4-8/9")));
        Assert.Contains("replaced", Refusal(Ok("a longer object")));
    }

    private static string Refusal(PlayedAnswer rest) =>
        Assert.Throws<BackupTargetException>(() => Get(request => request.IsFirst ? Cut : rest)).Message;

    private static string Get(Func<PlayedRequest, PlayedAnswer> play)
    {
        using var bucket = new PlayedBucket(play);
        using var target = LoopbackS3.Target(bucket.Port, "s3://backups/shop");
        return Encoding.ASCII.GetString(target.Get("raft/a", CancellationToken.None));
    }
}
