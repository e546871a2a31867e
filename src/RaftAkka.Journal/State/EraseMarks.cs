using System.Security.Cryptography;
using RaftAkka.Persistence.Formats;
using RaftAkka.Protocol.Engines;

namespace RaftAkka.Persistence.State;

/// <summary>What remains of an erased id. An id that was never erased has the default value.</summary>
/// <param name="Offset">The offset of its last erase.</param>
/// <param name="Erases">
/// How often it was erased. An erase before feature level 7 changes neither this nor the next two parameters.
/// </param>
/// <param name="Revision">Its last <see cref="AggregateHead.Revision"/>; 0 for a plain actor.</param>
/// <param name="SequenceNr">The number of its aggregate's last event; 0 for a plain actor.</param>
internal readonly record struct EraseMark(
    long Offset, long Erases = 0, long Revision = 0, long SequenceNr = 0)
{
    /// <summary>
    /// Whether its erases have found no event, as for an actor that stores only snapshots. Such erases do not
    /// count in <see cref="Erases"/>. The mark is stored in the long form, with zeros.
    /// </summary>
    public bool HadNoEvents { get; init; }

    public static EraseMark Decode(ReadOnlySpan<byte> stored)
    {
        var fields = new Unpacker(stored);
        var offset = fields.Number();
        if (!fields.HasMore) return new(offset);

        var erases = fields.Number();
        return new(offset, erases, fields.Number(), fields.Number()) { HadNoEvents = erases == 0 };
    }

    public Packer WriteTo(Packer fields) => Erases > 0 || HadNoEvents
        ? fields.Number(Offset).Number(Erases).Number(Revision).Number(SequenceNr)
        : fields.Number(Offset);
}

/// <summary>Stores each <see cref="EraseMark"/> under a hash of its id.</summary>
internal static class EraseMarks
{
    public const int HashBytes = 8;

    /// <summary>The offset of an id's last erase; 0 if there was none.</summary>
    public static long OffsetOf(IStateReader view, ReadOnlySpan<byte> id) => Find(view, id).Offset;

    public static EraseMark Find(IStateReader view, ReadOnlySpan<byte> id) =>
        view.Find(KeyOf(id)) is { } stored ? EraseMark.Decode(stored) : default;

    /// <summary>Scans the marks in the order of their hashes, after a given hash.</summary>
    public static IStateCursor ScanAfter(IStateReader view, ReadOnlySpan<byte> hash) =>
        view.Scan([.. KeyOfHash(hash), 0], "Z"u8);

    public static byte[] HashOf(ReadOnlySpan<byte> id) => SHA256.HashData(id)[..HashBytes];

    public static byte[] KeyOfHash(ReadOnlySpan<byte> hash) => [(byte)'Y', .. hash];

    public static void Put(IStateWriter state, ReadOnlySpan<byte> id, EraseMark mark)
    {
        using var value = new Packer();
        state.Put(KeyOf(id), mark.WriteTo(value).Written);
    }

    private static byte[] KeyOf(ReadOnlySpan<byte> id) => KeyOfHash(HashOf(id));
}
