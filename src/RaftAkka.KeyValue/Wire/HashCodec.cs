namespace RaftAkka.KeyValue.Wire;

/// <summary>
/// The format of the answer to a hash query: i64 revision of the store, u32 hash, i64 revision of the last
/// compaction by etcd's rules or -1.
/// </summary>
internal static class HashCodec
{
    public static byte[] Write(long revision, uint hash, long compactedAt)
    {
        var writer = Reply.BeginGrowing(revision);
        writer.U32(unchecked((int)hash));
        writer.I64(compactedAt);
        return writer.Done();
    }

    public static (long Revision, uint Hash, long CompactRevision)? Read(ReadOnlyMemory<byte> bytes)
    {
        var reader = ReplyReader.Body(bytes);
        var answer = (reader.I64(), reader.U32(), reader.I64());
        return reader.EndsHere ? answer : null;
    }
}
