using RaftAkka.Persistence.Copying;
using RaftAkka.Persistence.Decisions;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Reminders;

namespace RaftAkka.Persistence.Wire;

/// <summary>Converts the answers to the aggregates' queries to and from their frozen bytes.</summary>
internal static class DecisionAnswers
{
    // Encodes HasOnlySnapshots. A status ends with its gaps, so no field can be appended. An id without
    // events cannot have an entity's key, so this list can serve as the flag. A client of 0.8.0 that has
    // asked for no keys ignores it.
    private static readonly UsedKey?[] OnlySnapshotsMark = [new(Fingerprint: null, Outcome: null)];

    private enum KeyCode
    {
        Unused = 0,
        OfEntity = 1,
        WithoutOutcome = 2,
        WithOutcome = 3,
        DoneBeforeErase = 4,
        RefusedBeforeErase = 5,
    }

    public static byte[] Encode(DecisionStatus status)
    {
        using var fields = new Packer();
        if (status.Numbering != Numbering.Plain) Write(fields, status.Numbering);
        fields.Number(status.Revision).Number(status.Highest).Number(status.ExpiredThrough);
        var keys = status.HasOnlySnapshots ? OnlySnapshotsMark : status.Keys;
        fields.Number(keys.Count);
        foreach (var key in keys) Write(fields, key);
        return fields.Raw(AnswerCodec.Encode(status.Gaps)).ToArray();
    }

    public static DecisionStatus DecodeStatus(ReadOnlySpan<byte> bytes)
    {
        var fields = new Unpacker(bytes);
        var numbering = new Unpacker(bytes).SignedNumber() < 0 ? ReadNumbering(ref fields) : Numbering.Plain;
        var (revision, highest, expired) = (fields.Number(), fields.Number(), fields.Number());
        var keys = new UsedKey?[fields.Number(JournalLimits.DecisionsMax)];
        for (var at = 0; at < keys.Length; at++) keys[at] = ReadKey(ref fields);
        var gaps = AnswerCodec.DecodeGaps(fields.Rest);
        var status = new DecisionStatus(revision, highest, expired, keys, gaps) { Numbering = numbering };
        return highest == 0 && keys.SequenceEqual(OnlySnapshotsMark)
            ? status with { Keys = [], HasOnlySnapshots = true }
            : status;
    }

    public static byte[] Encode(List<StoredReminder> messages)
    {
        using var fields = new Packer();
        foreach (var message in messages) message.WriteTo(fields).Bytes(message.Trace);
        return fields.ToArray();
    }

    public static List<StoredReminder> DecodeMessages(ReadOnlySpan<byte> bytes)
    {
        var all = new List<StoredReminder>();
        for (var fields = new Unpacker(bytes); fields.HasMore;)
            all.Add(StoredReminder.Read(ref fields) with { Trace = fields.Bytes().ToArray() });
        return all;
    }

    public static byte[] Encode(KeyPage page)
    {
        using var fields = new Packer();
        return [.. fields.Number(page.Next.Owner).Bytes(page.Next.From.Span).Written, .. page.Groups.Span];
    }

    public static KeyPage DecodeKeyPage(ReadOnlyMemory<byte> bytes)
    {
        var fields = new Unpacker(bytes.Span);
        return new KeyPage(new ExportKeys(fields.Number(), fields.BytesOf(bytes)), fields.RestOf(bytes));
    }

    // A revision is never negative, so the inverted count tells a client that a numbering precedes the
    // status.
    private static void Write(Packer fields, Numbering numbering)
    {
        fields.Number(~numbering.Erases).Number(numbering.Skipped.Count);
        foreach (var (after, through) in numbering.Skipped) fields.Number(after).Number(through);
    }

    private static Numbering ReadNumbering(ref Unpacker fields)
    {
        var (erases, skipped) = (~fields.SignedNumber(), new List<SkippedNumbers>());
        for (var count = fields.Number(); count > 0; count--)
            skipped.Add(new(fields.Number(), fields.Number()));
        return new Numbering(erases, skipped);
    }

    private static Packer Write(Packer fields, UsedKey? key) => key switch
    {
        null => fields.Number((long)KeyCode.Unused),
        { WasRefused: true } => fields.Number((long)KeyCode.RefusedBeforeErase),
        { IsErased: true } => fields.Number((long)KeyCode.DoneBeforeErase),
        { Fingerprint: null } => fields.Number((long)KeyCode.OfEntity),
        { Outcome: null } => fields.Number((long)KeyCode.WithoutOutcome).Bytes(key.Fingerprint),
        _ => fields.Number((long)KeyCode.WithOutcome).Bytes(key.Fingerprint).Bytes(key.Outcome),
    };

    private static UsedKey? ReadKey(ref Unpacker fields) =>
        (KeyCode)fields.Number((long)KeyCode.RefusedBeforeErase) switch
        {
            KeyCode.Unused => null,
            KeyCode.OfEntity => new UsedKey(Fingerprint: null, Outcome: null),
            KeyCode.DoneBeforeErase => UsedKey.DoneBeforeErase,
            KeyCode.RefusedBeforeErase => UsedKey.RefusedBeforeErase,
            KeyCode.WithoutOutcome => new UsedKey(fields.Bytes().ToArray(), Outcome: null),
            _ => new UsedKey(fields.Bytes().ToArray(), fields.Bytes().ToArray()),
        };
}
