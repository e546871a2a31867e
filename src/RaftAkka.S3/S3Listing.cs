using Amazon.S3.Model;

namespace RaftAkka.S3;

/// <summary>
/// Collects all keys with a prefix, page by page. A restore takes what a listing lacks as never written, so
/// a listing ends only where the server says that it has ended.
/// </summary>
internal sealed class S3Listing(S3Calls calls, string bucket, string prefix, CancellationToken cancellation)
{
    // A bucket with versions answers with empty pages while it passes over deleted objects.
    private const int EmptyPagesMax = 10_000;

    private string What => $"list {prefix}*";

    /// <exception cref="Targets.BackupTargetException">The listing failed, or may be incomplete.</exception>
    public IReadOnlyCollection<string> Keys()
    {
        var (keys, doubt) = Collect(PageByToken);

        // Some servers know only the first version of the request, and answer the second without a token.
        if (doubt is not null) (keys, doubt) = Collect(PageByMarker);

        return doubt is null ? keys : throw calls.Failure(
            What, $"the listing may be incomplete, because {doubt}. Check the endpoint and any proxy.");
    }

    private (HashSet<string> Keys, string? Doubt) Collect(Func<string?, Page> pageAt)
    {
        HashSet<string> keys = [];
        HashSet<string> positions = [];
        string? position = null;
        for (var emptyPages = 0; emptyPages < EmptyPagesMax;)
        {
            var page = pageAt(position);
            if (DoubtAbout(page, keys) is { } doubt) return (keys, doubt);

            keys.UnionWith(page.Keys);
            if (page.IsTruncated == false) return (keys, null);

            position = page.Next;
            if (string.IsNullOrEmpty(position)) return (keys, "the server does not say where it continues");
            if (!positions.Add(position)) return (keys, "the server repeats a page");

            emptyPages = page.Keys.Count == 0 ? emptyPages + 1 : 0;
        }

        return (keys, $"the server has sent {EmptyPagesMax} empty pages in a row");
    }

    private string? DoubtAbout(Page page, HashSet<string> earlier) => page switch
    {
        { IsTruncated: null } => "the answer does not say whether more follows",
        { OmitsKeys: true } => "the answer leaves out keys",
        _ when !page.Keys.All(key => key.StartsWith(prefix, StringComparison.Ordinal)) =>
            "the answer has keys that were not asked for",
        _ when page.Keys.Count > 0 && page.Keys.All(earlier.Contains) => "the server repeats a page",
        _ => null,
    };

    private Page PageByToken(string? position)
    {
        var page = calls.Run(
            What,
            (s3, token) => s3.ListObjectsV2Async(
                new() { BucketName = bucket, Prefix = prefix, ContinuationToken = position }, token),
            cancellation);
        var keys = KeysOf(page.S3Objects);
        var omitsKeys = page.CommonPrefixes is [_, ..] || page.KeyCount > keys.Count;
        return new Page(keys, page.IsTruncated, page.NextContinuationToken, omitsKeys);
    }

    // If the answer has no marker, the SDK supplies the last key.
    private Page PageByMarker(string? position)
    {
        var page = calls.Run(
            What,
            (s3, token) => s3.ListObjectsAsync(
                new ListObjectsRequest { BucketName = bucket, Prefix = prefix, Marker = position }, token),
            cancellation);
        var omitsKeys = page.CommonPrefixes is [_, ..];
        return new Page(KeysOf(page.S3Objects), page.IsTruncated, page.NextMarker, omitsKeys);
    }

    private static List<string> KeysOf(List<S3Object>? objects) =>
        [.. (objects ?? []).Select(item => item.Key ?? "")];

    private sealed record Page(List<string> Keys, bool? IsTruncated, string? Next, bool OmitsKeys);
}
