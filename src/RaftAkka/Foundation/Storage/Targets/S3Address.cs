namespace RaftAkka.Targets;

/// <summary>The parts of <c>s3://bucket/prefix</c>.</summary>
/// <param name="Bucket">The bucket's name.</param>
/// <param name="Prefix">The start of each key: empty, or a name followed by <c>/</c>.</param>
internal sealed record S3Address(string Bucket, string Prefix)
{
    public const string Scheme = "s3://";

    /// <returns>Null if the text is no such address. One with a password or a query is none.</returns>
    public static S3Address? Parse(string text)
    {
        if (!text.StartsWith(Scheme, StringComparison.Ordinal)) return null;

        var path = text[Scheme.Length..].TrimEnd('/');
        if (!ObjectNames.IsValid(path)) return null;

        var parts = path.Split('/', 2);
        return new S3Address(parts[0], parts is [_, var prefix] ? prefix + "/" : "");
    }

    public override string ToString() => $"{Scheme}{Bucket}/{Prefix}".TrimEnd('/');
}
