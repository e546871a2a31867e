using RaftAkka.KeyValue.Data;

namespace RaftAkka.KeyValue.Wire;

/// <summary>A watch, from where the client has come.</summary>
/// <param name="Query">The changes to return.</param>
/// <param name="Cursor">The changes that the client has.</param>
/// <param name="IsCurrent">
/// Whether the state that answers has every revision that a client can know. If it does not have that of the cursor, the cluster was
/// restored from a backup, and the watch would wait forever.
/// </param>
internal readonly record struct WatchRequest(WatchQuery Query, WatchCursor Cursor, bool IsCurrent = false)
{
    /// <summary>Whether the watch has had an answer before, so that it may read the history's tail.</summary>
    public bool IsRunning { get; init; }
}

/// <summary>
/// The format of watches and of their answers, with numbers, keys and values as in <see cref="Request"/>. A cursor names the changes
/// that the client has: all up to a revision, and the first items of the next one. Three i64 are a key's create revision, mod
/// revision and version:
/// <code>
/// cursor  i64 revision (-1: the client only asks for the store's revision), u32 items of the next revision
/// watch   range as in <see cref="RangeCodec"/>, cursor, u8 flags (1: only puts, 2: only deletes, 4: with
///         previous entries, 8: the state is current, 16: the watch is running)
/// answer  the next cursor, u32 items; for each:
///         u8 1 (put), key, three i64, value
///         u8 2 (delete), key, i64 revision
///         u8 3 (the key of the change before this one, before that change), three i64, value
/// </code>
/// An item that belongs to a revision after the next cursor is held back by the client until the rest has come.
/// </summary>
internal static class WatchCodec
{
    public const byte Put = 1;
    public const byte Delete = 2;
    public const byte Previous = 3;

    private const int OnlyPuts = 1;
    private const int OnlyDeletes = 2;
    private const int WithPrevious = 4;
    private const int IsCurrent = 8;
    private const int IsRunning = 16;

    public static void Write(GrowingWriter writer, in WatchRequest watch)
    {
        var (query, cursor, isCurrent) = watch;
        RangeCodec.Write(writer, query.Keys);
        writer.I64(cursor.After);
        writer.U32(cursor.Skipped);
        writer.U8((byte)(
            (query.Only == ChangeKind.Put ? OnlyPuts : 0) + (query.Only == ChangeKind.Delete ? OnlyDeletes : 0)
            + (query.WithPrevious ? WithPrevious : 0) + (isCurrent ? IsCurrent : 0)
            + (watch.IsRunning ? IsRunning : 0)));
    }

    public static WatchRequest Read(ref ByteReader reader)
    {
        var keys = RangeCodec.ReadRange(ref reader);
        var cursor = ReadCursor(ref reader);
        var flags = reader.U8(max: OnlyDeletes + WithPrevious + IsCurrent + IsRunning);
        if ((flags & (OnlyPuts + OnlyDeletes)) == OnlyPuts + OnlyDeletes) reader.Fail();
        return new WatchRequest(
            new WatchQuery(keys)
            {
                Only = (flags & OnlyPuts) != 0 ? ChangeKind.Put : (flags & OnlyDeletes) != 0 ? ChangeKind.Delete : null,
                WithPrevious = (flags & WithPrevious) != 0,
            },
            cursor, (flags & IsCurrent) != 0) { IsRunning = (flags & IsRunning) != 0 };
    }

    public static WatchCursor ReadCursor(ref ByteReader reader)
    {
        var cursor = new WatchCursor(reader.I64(), (int)Math.Min(reader.U32(), int.MaxValue));
        if (cursor.After < -1) reader.Fail();
        return cursor;
    }
}
