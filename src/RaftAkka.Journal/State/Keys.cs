using System.Buffers.Binary;
using RaftAkka.Persistence.Formats;

namespace RaftAkka.Persistence.State;

/// <summary>
/// The key layout of the state. A key is a letter and its parts; numbers are 8 bytes, big-endian.
/// Events are keyed by ascending offset, so the storage engine's compactions hardly ever rewrite them.
/// </summary>
/// <remarks>
/// <code>
/// !                   nothing, while an import is unfinished
/// #                   format, last offset, last id number, last upload, gaps (Counters)
/// $ A B F G J y       what it stores for aggregates                       (DecisionKeys)
/// C upload index      a chunk of a snapshot
/// D queue time serial the name of a reminder                              (ReminderTable)
/// E number sequence   the event's offset, then its tags
/// H number offset     the id's highest number that survived the gap up to there (Losses)
/// I id                the id's number, and what is left of deleted events (IdRecord)
/// K number command    nothing: the id has the events of the command with that id (CommandIdTable)
/// L offset            the id of the command whose last event that is
/// M ...               failing, parked, paced and paused messages          (StatusIndex)
/// N number            the id
/// O offset            the id, then the event                              (EventFields)
/// Pe                  the number of messages that projections have sent   (ProjectionMessages)
/// Pe length name ...  the events that a projection has ever handled       (HandledHistory)
/// Pk length name offset  a deleted event that a projection has yet to pass (ProjectionFeed)
/// Pn length name offset  the notice of an erase, until it has passed that
/// Pp name             a projection                                        (ProjectionRecord)
/// Ps length name length id sequence  an event that it has skipped         (SkipDetails)
/// Pt length name key  one of its totals                                   (Amounts)
/// Q queue             its counts, last serial, first place and lanes      (ReminderQueue)
/// R name              a reminder's serial, writer, body, trace, identity and status (StoredReminder)
/// S number sequence   a snapshot                                          (SnapshotHeader)
/// T length tag offset nothing
/// U upload            the time of its last chunk, their count, the id
/// V ...               what it stores for views                            (ViewKeys)
/// W number name       nothing: the id's write has scheduled that reminder
/// X number            how far the keys of an erased id are deleted        (Erasures)
/// Y hash              the offset of the last erase of the id with that hash (EraseMarks)
/// Z ...               the catalog of the application                      (CatalogTable)
/// f number            the projections that get no event of that unfinished erase (HiddenErases)
/// p                   since when erased data waits for a purge            (PurgeTable)
/// xm number           nothing: the messages of that erased id survive     (ReminderTable)
/// xr recipient        which of its rows an unfinished erase has removed   (ErasedRecipients)
/// r id                an erase that a restore repeats                     (RepeatedErases)
/// </code>
/// A method overwrites the key that the same instance returned before.
/// </remarks>
internal readonly ref struct Keys(Span<byte> buffer)
{
    /// <summary>A buffer size that fits any key.</summary>
    public const int Bytes = 1 + JournalLimits.IdBytesMax;

    /// <summary>The size of a buffer for keys without a name.</summary>
    public const int ShortBytes = 17;

    private readonly Span<byte> _buffer = buffer;

    public static ReadOnlySpan<byte> Counters => "#"u8;

    public static ReadOnlySpan<byte> Importing => "!"u8;

    public static ReadOnlySpan<byte> SentByProjections => "Pe"u8;

    /// <summary>The range of all keys of <see cref="Offset"/>.</summary>
    public static (byte[] From, byte[] Before) Events => ([(byte)'O'], [(byte)'P']);

    /// <summary>The last number in a key.</summary>
    public static long Position(ReadOnlySpan<byte> key) => BinaryPrimitives.ReadInt64BigEndian(key[^8..]);

    /// <summary>The first number in a key.</summary>
    public static long Owner(ReadOnlySpan<byte> key) => BinaryPrimitives.ReadInt64BigEndian(key[1..]);

    /// <summary>The next position. <c>long.MaxValue</c> wraps around to bytes that sort last.</summary>
    public static long After(long position) => unchecked(position + 1);

    /// <summary>The exclusive upper bound of the keys that continue a prefix with UTF-8 or a
    /// number.</summary>
    public static byte[] EndOf(ReadOnlySpan<byte> prefix) => [.. prefix, 0xFF];

    public static byte[] At(ReadOnlySpan<byte> prefix, long number) =>
        [.. prefix, .. new Keys(stackalloc byte[8]).Ending(0, number)];

    public static byte[] SurvivingMessages(long number) =>
        [.. "xm"u8, .. new Keys(new byte[8]).Ending(0, number)];

    public static byte[] Projection(ReadOnlySpan<byte> name) => [.. "Pp"u8, .. name];

    public static byte[] KeptFor(ReadOnlySpan<byte> name) => [.. "Pk"u8, (byte)name.Length, .. name];

    public static byte[] NoticesFor(ReadOnlySpan<byte> name) => [.. "Pn"u8, (byte)name.Length, .. name];

    public static byte[] Handled(ReadOnlySpan<byte> name) => [.. "Pe"u8, (byte)name.Length, .. name];

    public static byte[] Totals(ReadOnlySpan<byte> name) => [.. "Pt"u8, (byte)name.Length, .. name];

    public static byte[] Skipped(ReadOnlySpan<byte> name) => [.. "Ps"u8, (byte)name.Length, .. name];

    public static byte[] Skipped(ReadOnlySpan<byte> name, ReadOnlySpan<byte> id) =>
        [.. Skipped(name), (byte)(id.Length >> 8), (byte)id.Length, .. id];

    public static byte[] Skipped(ReadOnlySpan<byte> name, ReadOnlySpan<byte> id, long sequenceNr) =>
        [.. Skipped(name, id), .. new Keys(new byte[8]).Ending(0, sequenceNr)];

    public ReadOnlySpan<byte> Chunk(long upload, long index) => Of('C', upload, index);

    public ReadOnlySpan<byte> Sequence(long number, long sequenceNr) => Of('E', number, sequenceNr);

    public ReadOnlySpan<byte> Survivor(long number, long resumed) => Of('H', number, resumed);

    public ReadOnlySpan<byte> Number(long number) => Of('N', number);

    public ReadOnlySpan<byte> Offset(long offset) => Of('O', offset);

    public ReadOnlySpan<byte> Snapshot(long number, long sequenceNr) => Of('S', number, sequenceNr);

    public ReadOnlySpan<byte> Upload(long upload) => Of('U', upload);

    public ReadOnlySpan<byte> Erasure(long number) => Of('X', number);

    public ReadOnlySpan<byte> CommandAt(long offset) => Of('L', offset);

    public ReadOnlySpan<byte> Command(long number, scoped ReadOnlySpan<byte> commandId)
    {
        var start = Of('K', number).Length;
        commandId.CopyTo(_buffer[start..]);
        return _buffer[..(start + commandId.Length)];
    }

    public ReadOnlySpan<byte> Id(scoped ReadOnlySpan<byte> id)
    {
        _buffer[0] = (byte)'I';
        id.CopyTo(_buffer[1..]);
        return _buffer[..(1 + id.Length)];
    }

    public ReadOnlySpan<byte> Tag(scoped ReadOnlySpan<byte> tag, long offset)
    {
        _buffer[0] = (byte)'T';
        BinaryPrimitives.WriteUInt16BigEndian(_buffer[1..], (ushort)tag.Length);
        tag.CopyTo(_buffer[3..]);
        return Ending(3 + tag.Length, offset);
    }

    private ReadOnlySpan<byte> Of(char letter, long number)
    {
        _buffer[0] = (byte)letter;
        return Ending(1, number);
    }

    private ReadOnlySpan<byte> Of(char letter, long first, long second) =>
        Ending(Of(letter, first).Length, second);

    private ReadOnlySpan<byte> Ending(int at, long number)
    {
        BinaryPrimitives.WriteInt64BigEndian(_buffer[at..], number);
        return _buffer[..(at + 8)];
    }
}
