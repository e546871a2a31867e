using RaftAkka.KeyValue.Data;

namespace RaftAkka.KeyValue.Wire;

/// <summary>
/// The format of ranges and range queries, with numbers and keys as in <see cref="Request"/>:
/// <code>
/// range  u8 kind (0: one key, 1: from a key on, 2: between two keys), the first key, and for kind 2 the end
/// query  range, i64 revision, u32 limit, u8 sort, u8 flags (1: descending, 2: keys only, 4: count only, 8: filters follow),
///        if so i64 minimum and maximum create revision, i64 minimum and maximum mod revision
/// </code>
/// </summary>
internal static class RangeCodec
{
    private const int Descending = 1;
    private const int KeysOnly = 2;
    private const int CountOnly = 4;
    private const int HasFilters = 8;

    public static void Write(GrowingWriter writer, KeyRange range)
    {
        writer.U8(range.IsKey ? (byte)0 : range.End is null ? (byte)1 : (byte)2);
        writer.Key(range.First.Span);
        if (!range.IsKey && range.End is { } end) writer.Key(end.Span);
    }

    public static KeyRange ReadRange(ref ByteReader reader)
    {
        var kind = reader.U8(max: 2);
        ReadOnlyMemory<byte> first = reader.Key().ToArray();
        return kind switch
        {
            0 => KeyRange.Key(first),
            1 => KeyRange.From(first),
            _ => KeyRange.Between(first, reader.Key().ToArray()),
        };
    }

    public static void Write(GrowingWriter writer, RangeQuery query)
    {
        Write(writer, query.Keys);
        writer.I64(query.Revision);
        writer.U32(query.Limit);
        writer.U8((byte)query.SortBy);
        writer.U8((byte)(
            (query.Descending ? Descending : 0) + (query.KeysOnly ? KeysOnly : 0) + (query.CountOnly ? CountOnly : 0)
            + (query.HasFilters ? HasFilters : 0)));
        if (!query.HasFilters) return;

        writer.I64(query.MinCreateRevision);
        writer.I64(query.MaxCreateRevision);
        writer.I64(query.MinModRevision);
        writer.I64(query.MaxModRevision);
    }

    public static RangeQuery ReadQuery(ref ByteReader reader)
    {
        // Initializers run in their written order, which must be the order of the fields on the wire.
        var query = new RangeQuery(ReadRange(ref reader))
        {
            Revision = reader.I64(),
            Limit = (int)Math.Clamp(reader.U32(), 1, KeyValueLimits.PageEntriesMax),
            SortBy = (RangeSort)reader.U8(max: (int)RangeSort.Value),
        };
        var flags = reader.U8(max: Descending + KeysOnly + CountOnly + HasFilters);
        query = query with
        {
            Descending = (flags & Descending) != 0, KeysOnly = (flags & KeysOnly) != 0, CountOnly = (flags & CountOnly) != 0,
        };
        return (flags & HasFilters) == 0 ? query : query with
        {
            MinCreateRevision = reader.I64(), MaxCreateRevision = reader.I64(),
            MinModRevision = reader.I64(), MaxModRevision = reader.I64(),
        };
    }
}
