using RaftAkka.Targets;
using static RaftAkka.Processes.S3.PlayedAnswer;

namespace RaftAkka.Processes.S3;

/// <summary>A listing is whole or refused, whatever the server answers.</summary>
[Needs(Need.Sockets | Need.Machine)]
public sealed class S3ListingTests
{
    private const string More = "<IsTruncated>true</IsTruncated>";
    private const string End = "<IsTruncated>false</IsTruncated>";
    private const string Token = "<NextContinuationToken>same</NextContinuationToken>";
    private const string A = "<Contents><Key>shop/a</Key></Contents>";
    private const string B = "<Contents><Key>shop/b</Key></Contents>";

    [SkippableTheory]
    [InlineData(More + A), InlineData(More + Token + A), InlineData(More + Token)]
    [InlineData(End + "<KeyCount>2</KeyCount>" + A)]
    public void A_server_whose_tokens_do_not_work_is_paged_by_marker(string everyPageByToken)
    {
        var names = List(request => Ok(Page(
            request.Has("list-type=2") ? everyPageByToken
            : request.Has("marker=shop%2Fa") ? End + B
            : More + A)));

        Assert.Equal(["a", "b"], names);
    }

    [SkippableFact]
    public void An_empty_page_is_not_the_end() =>
        Assert.Equal(["b"], List(request => Ok(Page(request.IsFirst ? More + Token : End + B))));

    [SkippableTheory]
    [InlineData(More), InlineData(More + A), InlineData(More + Token + A), InlineData(A)]
    [InlineData(End + "<CommonPrefixes><Prefix>shop/raft/</Prefix></CommonPrefixes>")]
    [InlineData(End + "<Contents><Key>shop%2Fa</Key></Contents>")]
    public void A_listing_that_may_be_incomplete_is_refused(string everyPage) =>
        Assert.Contains("may be incomplete", Refusal(_ => Ok(Page(everyPage))));

    [SkippableTheory, InlineData(""), InlineData("<html><body>Please sign in</body></html>")]
    public void An_answer_that_is_no_listing_is_no_empty_target(string body) =>
        Assert.Contains("may be incomplete", Refusal(_ => Ok(body)));

    [SkippableFact]
    public void A_body_that_is_cut_after_a_key_is_refused()
    {
        var lost = $"{B}</ListBucketResult>".Length;

        Assert.Contains("connection broke", Refusal(_ => Ok(Page(End + A + B)).WithoutLast(lost)));
        Assert.Contains("is cut", Refusal(_ => WithoutLength(200, Page(End + A + B)).WithoutLast(lost)));
    }

    private static string Page(string content) => $"<ListBucketResult>{content}</ListBucketResult>";

    private static string Refusal(Func<PlayedRequest, PlayedAnswer> play) =>
        Assert.Throws<BackupTargetException>(() => List(play)).Message;

    private static string[] List(Func<PlayedRequest, PlayedAnswer> play)
    {
        using var bucket = new PlayedBucket(play);
        using var target = LoopbackS3.Target(bucket.Port, "s3://backups/shop");
        return [.. target.List("", CancellationToken.None).Select(item => item.Name)];
    }
}
