using System.Text;
using RaftAkka.KeyValue.Storage;

namespace RaftAkka.KeyValue.Wire;

/// <summary>
/// A compare-and-set in the <see cref="RecordTable"/>, of feature level 2. After the head of a <see
/// cref="Request"/> come the name as a key, the i64 expected version, a flag, and if it is set, the value.
/// The reply has the store's i64 revision, a flag whether the version was as expected, and the whole table.
/// </summary>
/// <param name="Name">The record's name, of up to 255 characters of Latin-1.</param>
/// <param name="Expected">The record's version; 0 if it must not exist.</param>
/// <param name="Value">The new value; null deletes the record.</param>
internal sealed record RecordChange(string Name, long Expected, byte[]? Value)
{
    /// <summary>Only reads the table, because no record has this version.</summary>
    public static readonly RecordChange None = new("", -1, null);

    /// <summary>The query for the table's version, which its reply has in place of a revision.</summary>
    public static readonly byte[] VersionQuery = [Request.RecordsVersion, (byte)RequestKind.RecordsVersion];

    /// <returns>Null unless the bytes are exactly one valid change.</returns>
    public static RecordChange? Decode(ReadOnlySpan<byte> bytes)
    {
        if (bytes is not [Request.RecordsVersion, (byte)RequestKind.ChangeRecord, .. var body]) return null;

        var reader = new ByteReader(body);
        var change = new RecordChange(
            Encoding.Latin1.GetString(reader.Key()), reader.I64(),
            reader.Flag() ? reader.Value().ToArray() : null);
        return reader.EndsHere && change.Name.Length <= byte.MaxValue ? change : null;
    }

    /// <summary>Reads a reply that is no refusal.</summary>
    public static (bool IsApplied, RecordTable Table) ReadReply(ReadOnlyMemory<byte> reply)
    {
        const int FlagOffset = 10;
        using var table = new MemoryStream(reply[(FlagOffset + 1)..].ToArray());
        return (reply.Span[FlagOffset] == 1, RecordTable.Read(table));
    }

    public byte[] Encode()
    {
        var writer = new GrowingWriter();
        writer.U8(Request.RecordsVersion);
        writer.U8((byte)RequestKind.ChangeRecord);
        writer.Key(Encoding.Latin1.GetBytes(Name));
        writer.I64(Expected);
        writer.Flag(Value is not null);
        if (Value is not null) writer.Value(Value);
        return writer.Done();
    }

    /// <returns>The reply.</returns>
    public byte[] ApplyTo(KeyValueState state)
    {
        var isAsExpected = Expected == (state.Records.Find(Name)?.Version ?? 0);
        if (isAsExpected)
        {
            var changed = state.Records.With(Name, Value);
            if (!changed.IsWithinLimits) return Reply.Refused(ReplyStatus.ValueOutOfLimits);

            state.OpenForEtcd();
            state.Records = changed;
        }

        using var reply = new MemoryStream();
        reply.Write([.. Reply.Revision(state.Revision), isAsExpected ? (byte)1 : (byte)0]);
        state.Records.WriteTo(reply);
        return reply.ToArray();
    }
}
