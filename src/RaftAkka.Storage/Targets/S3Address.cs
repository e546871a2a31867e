namespace RaftAkka.Targets;

/// <summary>The parts of <c>s3://bucket/prefix?option=value&amp;option=value</c>.</summary>
/// <param name="Bucket">The bucket's name.</param>
/// <param name="Prefix">The start of each key: empty, or a name followed by <c>/</c>.</param>
internal sealed record S3Address(string Bucket, string Prefix)
{
    public const string Scheme = "s3://";

    /// <summary>The options, for a message.</summary>
    public const string Options =
        "sse=AES256, sse=aws:kms or sse=aws:kms:dsse; with KMS also kms-key=ID; and path-style=on or off";

    /// <summary>The encryption that writes ask for, by S3's name; null for the bucket's default.</summary>
    public string? Encryption { get; private init; }

    /// <summary>The id, alias or ARN of the key in KMS; null for the server's choice.</summary>
    public string? KmsKey { get; private init; }

    /// <summary>Whether the bucket is in the path, not the host name; null if the endpoint decides.</summary>
    public bool? UsesPathStyle { get; private init; }

    /// <returns>Null if the text is no such address, as with a password or an unknown option.</returns>
    public static S3Address? Parse(string text)
    {
        if (!text.StartsWith(Scheme, StringComparison.Ordinal)) return null;

        var pathAndQuery = text[Scheme.Length..].Split('?', 2);
        var path = pathAndQuery[0].TrimEnd('/');
        if (!ObjectNames.IsValid(path)) return null;

        var parts = path.Split('/', 2);
        var address = new S3Address(parts[0], parts is [_, var prefix] ? prefix + "/" : "");
        foreach (var option in pathAndQuery is [_, var query] ? query.Split('&') : [])
            address = address?.With(Uri.UnescapeDataString(option));

        return address is { KmsKey: not null, Encryption: null or "AES256" } ? null : address;
    }

    /// <summary>The place of the objects, which the options do not change.</summary>
    public override string ToString() => $"{Scheme}{Bucket}/{Prefix}".TrimEnd('/');

    private static bool IsKmsKey(string text) =>
        text.Length > 0 && text.All(c => char.IsAsciiLetterOrDigit(c) || ":/-_.".Contains(c));

    private S3Address? With(string option) => option.Split('=', 2) switch
    {
        ["sse", ("AES256" or "aws:kms" or "aws:kms:dsse") and var method] when Encryption is null =>
            this with { Encryption = method },
        ["kms-key", var key] when KmsKey is null && IsKmsKey(key) => this with { KmsKey = key },
        ["path-style", "on" or "true"] when UsesPathStyle is null => this with { UsesPathStyle = true },
        ["path-style", "off" or "false"] when UsesPathStyle is null => this with { UsesPathStyle = false },
        _ => null,
    };
}
