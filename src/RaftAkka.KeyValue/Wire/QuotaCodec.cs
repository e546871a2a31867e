namespace RaftAkka.KeyValue.Wire;

/// <summary>
/// The format of the answer to a quota query: i64 revision of the store, i64 bytes that count towards the
/// limit, i64 limit or -1.
/// </summary>
internal static class QuotaCodec
{
    public static byte[] Write(long revision, (long Used, long? Limit) quota)
    {
        var writer = Reply.BeginGrowing(revision);
        writer.I64(quota.Used);
        writer.I64(quota.Limit ?? -1);
        return writer.Done();
    }

    /// <returns>Null if the server's release does not know the query.</returns>
    public static (long Used, long? Limit)? Read(ReadOnlyMemory<byte> bytes)
    {
        if (ReplyReader.Status(bytes) != ReplyStatus.Done) return null;

        var reader = ReplyReader.Body(bytes);
        var (_, used, limit) = (reader.I64(), reader.I64(), reader.I64());
        return reader.EndsHere ? (used, limit < 0 ? null : limit) : null;
    }
}
