using RaftAkka.Persistence.Decisions;
using RaftAkka.Persistence.Erasing;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Reminders;

namespace RaftAkka.Persistence.Wire;

/// <summary>
/// The frozen bytes of the erases of feature level 7. They share one frame kind, and the first byte of their
/// data tells them apart.
/// </summary>
internal static class EraseFrames
{
    private const byte OfErase = 0, OfDecisions = 1, OfLargeDecision = 2, OfQuery = 3;

    public static RequestFrame? Encode(JournalRequest request) => request switch
    {
        EraseWithRecipients erase => new(FrameKind.EraseWithRecipients, Source.Id, erase.Id)
        {
            N1 = erase.DropsMessages ? 1 : 0,
            N2 = erase.IsAggregate ? 1 : 0,
            Data = (byte[])[OfErase, .. EncodeNames(erase.Recipients)],
        },
        StoreAndErase write =>
            DecisionFrames.FrameOf(write) with { Kind = FrameKind.EraseWithRecipients, Data = DataOf(write) },
        FindRecipients find =>
            new(FrameKind.EraseWithRecipients, Source.Id, find.Id) { Data = (byte[])[OfQuery] },
        _ => null,
    };

    public static JournalRequest? Decode(in RequestFrame frame) =>
        frame.Kind != FrameKind.EraseWithRecipients ? null : frame.Data.Span switch
        {
            [OfErase, .. var names] => new EraseWithRecipients(frame.Name, DecodeNames(names))
            {
                DropsMessages = frame.N1 > 0,
                IsAggregate = frame.N2 > 0,
            },
            [OfDecisions or OfLargeDecision, ..] => WriteOf(frame),
            [OfQuery] => new FindRecipients(frame.Name),
            _ => null,
        };

    public static byte[] EncodeAnswer(List<string>? recipients) =>
        recipients is null ? [] : [1, .. EncodeNames(recipients)];

    public static List<string>? DecodeAnswer(ReadOnlySpan<byte> bytes)
    {
        if (bytes.IsEmpty) return null;

        var recipients = new List<string>();
        for (var fields = new Unpacker(bytes[1..]); fields.HasMore;) recipients.Add(fields.Text());
        return recipients;
    }

    public static ReplyFrame FrameOf(MessagePending pending) => new(
        ReplyCode.MessagePending, (long)pending.Obstacle,
        Data: EncodeNames([pending.Recipient, pending.Key]));

    public static MessagePending PendingOf(ReplyFrame frame)
    {
        var fields = new Unpacker(frame.Data.GetValueOrDefault().Span);
        return new(fields.Text(), fields.Text(), (MessageObstacle)frame.N1);
    }

    private static byte[] DataOf(StoreAndErase write) => write.Headers is { } headers
        ? [OfLargeDecision, .. EncodeNames([write.Recipient]),
            .. RepeatedHeaders.Pack(write.Decisions.Span, headers)]
        : [OfDecisions, .. EncodeNames([write.Recipient]), .. write.Decisions.Span];

    private static StoreAndErase WriteOf(in RequestFrame frame)
    {
        var fields = new Unpacker(frame.Data.Span);
        var isLarge = fields.Number() == OfLargeDecision;
        var recipient = StoredReminder.Text(ref fields, JournalLimits.ReminderNameBytesMax);
        var rest = frame with { Data = fields.RestOf(frame.Data) };
        return new(isLarge ? DecisionFrames.LargeWriteOf(rest) : DecisionFrames.WriteOf(rest), recipient);
    }

    private static byte[] EncodeNames(IEnumerable<string> names)
    {
        using var fields = new Packer();
        foreach (var name in names) fields.Text(name);
        return fields.ToArray();
    }

    private static List<string> DecodeNames(ReadOnlySpan<byte> bytes)
    {
        var names = new List<string>();
        for (var fields = new Unpacker(bytes); fields.HasMore;)
        {
            if (names.Count == EraseWithRecipients.RecipientsMax)
                throw new InvalidDataException($"an erase has at most {names.Count} recipients");
            names.Add(StoredReminder.Text(ref fields, JournalLimits.ReminderNameBytesMax));
        }

        return names;
    }
}
