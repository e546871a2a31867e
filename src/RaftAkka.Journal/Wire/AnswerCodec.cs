using RaftAkka.Persistence.Catalog;
using RaftAkka.Persistence.Copying;
using RaftAkka.Persistence.Decisions;
using RaftAkka.Persistence.Erasing;
using RaftAkka.Persistence.Events;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Projections;
using RaftAkka.Persistence.Reminders;
using RaftAkka.Persistence.Snapshots;
using RaftAkka.Persistence.Views;

namespace RaftAkka.Persistence.Wire;

/// <summary>Converts the answers to queries to and from their frozen encoding. Null is empty.</summary>
internal static class AnswerCodec
{
    /// <summary>The decoded answer points into the buffer; it does not copy it.</summary>
    /// <exception cref="InvalidOperationException">A page is refused, because its id was erased.</exception>
    public static TAnswer Decode<TAnswer>(JournalQuery<TAnswer> query, ReadOnlyMemory<byte> bytes)
    {
        object? answer = (JournalQuery)query switch
        {
            JournalQuery<Page> => DecodePage(bytes),
            SliceQuery => bytes.IsEmpty ? null : SlicePageOf(DecodePage(bytes)),
            FindSnapshot => DecodeSnapshot(bytes),
            ReadChunk => bytes,
            Rewind => RewoundOf(ReplyFrame.Decode(bytes)),
            ReadGaps => DecodeGaps(bytes.Span),
            ReadIdStatus => DecodeStatus(bytes),
            ReadOutcomes => DecisionAnswers.DecodeStatus(bytes.Span),
            ReadMessages => DecisionAnswers.DecodeMessages(bytes.Span),
            ExportKeys => DecisionAnswers.DecodeKeyPage(bytes),
            ReadProgress => bytes.IsEmpty ? null : DecodeProgress(bytes.Span),
            JournalQuery<PairPage> => new PairPage(bytes),
            JournalQuery<List<StoredReminder>> => StoredReminder.ReadAll(bytes.Span),
            JournalQuery<MessagePage> => DecodeMessages(bytes),
            JournalQuery<OverdueList> => OverdueList.Decode(bytes.Span),
            ReadDeliveries => Deliveries.Decode(bytes.Span),
            PollReminders => new QueueStart(ReplyFrame.Decode(bytes).N1),
            PollErases => DecodeEraseNews(bytes.Span),
            ReadUnpurged => Unpurged.Decode(bytes.Span),
            ReadView => DecodeViewPage(bytes),
            FindDeleted => DecodeSearch(bytes),
            ReadCatalog => CatalogFrames.DecodePage(bytes),
            FindRecipients => EraseFrames.DecodeAnswer(bytes.Span),
            PingJournal => bytes.IsEmpty,
            ReadUseOfHeaders => bytes.Span is [1],
            _ => throw new ArgumentException($"{query.GetType().Name} has no answer.", nameof(query)),
        };
        return (TAnswer)answer!;
    }

    public static byte[] Encode(Page? page)
    {
        if (page is null) return [];

        using var fields = new Packer();
        return [.. WriteStart(fields, page).Written, .. page.Items.Span];
    }

    // Encoded as a Page, with Passed in the field DeletedTo.
    public static byte[] Encode(SlicePage? page) => page is null
        ? []
        : Encode(new Page(page.Reached, page.LastOffset, page.LastOffset, page.Passed, page.Items));

    // The offset is written with all bits inverted, so it is negative. No record begins with a negative
    // number, so a client can tell an answer with extras from the bare record that a server of 0.2.0 sends.
    public static byte[] Encode(FoundSnapshot found)
    {
        using var fields = new Packer();
        if (found.LastOffset is { } offset)
        {
            using var start = new Packer();
            var items = (found.Events?.Items ?? default).Span;
            if (found.Events is { } events) WriteStart(start, events);
            fields.Number(~offset).Number(start.Length + items.Length).Raw(start.Written).Raw(items);
        }

        found.Header?.WriteTo(fields);
        return [.. fields.Written, .. found.LastBytes.Span];
    }

    public static byte[] Encode(Rewound step) =>
        new ReplyFrame(step.IsFinished ? ReplyCode.Done : ReplyCode.More, step.After, step.Passed).Encode();

    public static byte[] Encode(Gaps gaps)
    {
        using var fields = new Packer();
        return gaps.WriteAll(
            fields.Number(gaps.ErasedAt).Number(gaps.LastOffset).Number(gaps.LastId)).ToArray();
    }

    public static byte[] Encode(IdStatus status)
    {
        using var fields = new Packer();
        return fields.Number(status.Highest).Bytes(status.StoredIds.Span).Raw(Encode(status.Gaps)).ToArray();
    }

    public static byte[] Encode(ProjectionProgress? progress)
    {
        if (progress is null) return [];

        using var fields = new Packer();
        fields.Number(progress.Offset).Number(progress.LastOffset).Number(progress.PendingTicks);
        return progress.Record.WriteTo(fields).ToArray();
    }

    public static byte[] Encode(PairPage pairs) => pairs.Bytes.ToArray();

    public static byte[] Encode(List<StoredReminder> reminders)
    {
        using var fields = new Packer();
        foreach (var reminder in reminders) reminder.WriteTo(fields);
        return fields.ToArray();
    }

    public static byte[] Encode(MessagePage page)
    {
        using var fields = new Packer();
        return fields.Bytes(page.Next).Raw(Encode(page.Messages)).ToArray();
    }

    public static byte[] Encode(QueueStart start) => new ReplyFrame(ReplyCode.Done, start.First).Encode();

    // The revision is packed into the verdict's field, because 0.8.0 treats an unknown verdict as a valid
    // file.
    public static byte[] Encode(ViewPage page)
    {
        using var fields = new Packer();
        fields.Number((page.SkipRevision << 4) + (long)page.Verdict);
        fields.Number(page.Reached).Number(page.LastOffset);
        return [.. fields.Number(page.PurgeThrough).Written, .. page.Items.Span];
    }

    public static byte[] Encode(DeletedSearch search)
    {
        using var fields = new Packer();
        var (id, after, counted) = search.Place;
        return fields.Number((long)search.Outcome).Bytes(id.Span).Number(after).Number(counted).ToArray();
    }

    public static byte[] Encode(EraseNews news)
    {
        using var fields = new Packer();
        fields.Number(news.LastOffset).Number(news.Fingerprints is null ? 0 : 1);
        foreach (var fingerprint in news.Fingerprints ?? []) fields.Number(fingerprint);
        return fields.ToArray();
    }

    private static MessagePage DecodeMessages(ReadOnlyMemory<byte> bytes)
    {
        var fields = new Unpacker(bytes.Span);
        var next = fields.Bytes().ToArray();
        return new MessagePage(StoredReminder.ReadAll(fields.RestOf(bytes).Span), next);
    }

    private static EraseNews DecodeEraseNews(ReadOnlySpan<byte> bytes)
    {
        var fields = new Unpacker(bytes);
        var lastOffset = fields.Number();
        if (fields.Number(1) == 0) return new EraseNews(lastOffset, Fingerprints: null);

        var fingerprints = new List<ushort>();
        while (fields.HasMore) fingerprints.Add((ushort)fields.Number(ushort.MaxValue));
        return new EraseNews(lastOffset, fingerprints);
    }

    private static DeletedSearch DecodeSearch(ReadOnlyMemory<byte> bytes)
    {
        var fields = new Unpacker(bytes.Span);
        var outcome = (SearchOutcome)fields.Number();
        return new(outcome, new SearchPlace(fields.BytesOf(bytes), fields.Number(), fields.Number()));
    }

    private static ViewPage DecodeViewPage(ReadOnlyMemory<byte> bytes)
    {
        var fields = new Unpacker(bytes.Span);
        var (revision, verdict) = Math.DivRem(fields.Number(), 1 << 4);
        return new(
            (FileVerdict)verdict, fields.Number(), fields.Number(), fields.Number(), fields.RestOf(bytes))
        {
            SkipRevision = revision,
        };
    }

    private static Packer WriteStart(Packer fields, Page page) =>
        fields.Number(page.Reached).Number(page.Head).Number(page.LastOffset).Number(page.DeletedTo);

    private static Page DecodePage(ReadOnlyMemory<byte> bytes)
    {
        if (bytes.IsEmpty)
            throw new InvalidOperationException(
                "The id was erased after this reader had read a part of it. Read it again from its start.",
                new IdErasedException());

        var fields = new Unpacker(bytes.Span);
        return new(fields.Number(), fields.Number(), fields.Number(), fields.Number(), fields.RestOf(bytes));
    }

    private static SlicePage SlicePageOf(Page page) =>
        new(page.Reached, page.LastOffset, Passed: page.DeletedTo, page.Items);

    private static Rewound RewoundOf(ReplyFrame frame) =>
        new(After: frame.N1, Passed: frame.N2, IsFinished: frame.Code == ReplyCode.Done);

    private static FoundSnapshot DecodeSnapshot(ReadOnlyMemory<byte> bytes)
    {
        var fields = new Unpacker(bytes.Span);
        if (!fields.HasMore || ~fields.SignedNumber() is not (>= 0 and var offset))
            return FoundSnapshot.Of(bytes);

        var events = fields.BytesOf(bytes);
        return FoundSnapshot.Of(fields.RestOf(bytes)) with
        {
            LastOffset = offset,
            Events = events.IsEmpty ? null : DecodePage(events),
        };
    }

    private static IdStatus DecodeStatus(ReadOnlyMemory<byte> bytes)
    {
        var fields = new Unpacker(bytes.Span);
        return new IdStatus(fields.Number(), fields.BytesOf(bytes), DecodeGaps(fields.Rest));
    }

    public static Gaps DecodeGaps(ReadOnlySpan<byte> bytes)
    {
        var fields = new Unpacker(bytes);
        var erasedAt = fields.Number();
        return Gaps.Read(fields.Number(), fields.Number(), fields) with { ErasedAt = erasedAt };
    }

    private static ProjectionProgress DecodeProgress(ReadOnlySpan<byte> bytes)
    {
        var fields = new Unpacker(bytes);
        var (offset, lastOffset, ticks) = (fields.Number(), fields.Number(), fields.Number());
        return new(ProjectionRecord.Decode(fields.Rest), offset, lastOffset, ticks);
    }
}
