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
using RaftAkka.Persistence.Wire;
using static RaftAkka.JournalTesting.DirectJournal;

namespace RaftAkka.Persistence.Tests.Machine;

/// <summary>The bytes of each request and reply. A line never changes once it is released.</summary>
public sealed class RequestBytesTests
{
    private static readonly byte[] N = Name("n"), Data = [0xDD];
    private static readonly byte[] Edits =
        ReminderEdit.Encode([new(ReminderAction.Cancel, new("r", "k"), Limit: 0)]);
    private static readonly SnapshotRange Range = new(From: 1, To: 2, EarliestTicks: 3, LatestTicks: 4);
    private static readonly ReadPage Read = new(Source.Tag, N, After: 1, To: 2);

    private static readonly byte[] UnlessExists = ReminderEdit.Encode(
        [new(ReminderAction.ScheduleUnlessExists, new("r", "k") { Message = [1, 0] }, Limit: 0)]);

    private static readonly ClaimReminders Claim =
        new(N, NodeTime: 4, CountMax: 3, MinBackoff: 1, MaxBackoff: 2);

    private static readonly MessageEdit Beginning =
        new(MessageAction.Begin, new("r", "k") { Token = 1, Due = 2 })
        {
            Run = 3,
            Count = 2,
            Delay = 4,
            Error = "e",
            Pace = new("l", Concurrent: 5, Interval: 6) { RecipientTimeout = 7 },
        };

    private static readonly CopyReport Report = new(Place: "p", Selection: Data)
    {
        Time = 2,
        Version = 3,
        IsBuilt = true,
        Offset = 4,
        LagTicks = 5,
        PurgedThrough = 6,
        Failure = "f",
    };

    private static readonly ProjectionEffect[] Effects =
    [
        new EmitEvent(N, new byte[] { 1, 0, 0 }), new AddToTotal(N, -1.5m), new RecordSkip(N, 7, Data),
        new RecordFailure(Data),
    ];

    // The mark and the version; the kind and the source; the name; five numbers; the rest.
    private static readonly (JournalRequest Request, string Bytes)[] Requests =
    [
        (new WriteEvents(N, Known: 1, Data) { Required = 2, KnownOffset = 2 },
            "4A01 0100 016E 0102030000 DD"),
        (new DeleteEvents(N, To: 2) { KnownOffset = 2 }, "4A01 0200 016E 0002030000"),
        (new AdvanceId(N, To: 2), "4A01 0300 016E 0002000000"),
        (new StageChunk(N, Upload: 5, Index: 1, Data) { Known = 2, RemainingBytes = 3 },
            "4A01 0400 016E 0102030005 DD"),
        (new ProbeWrite(), "4A01 0400 00 0000000000"),
        (new StoreSnapshot(N, SequenceNr: 2, Ticks: 4, Data) { Chunks = 1, KnownOffset = 2, Upload = 5 },
            "4A01 0500 016E 0102030405 DD"),
        (new RemoveSnapshots(N, Range) { KnownOffset = 4 }, "4A01 0600 016E 0102030405"),
        (new ImportEvents(After: 1, LastOffset: 2, Data, new Gap(3, 4)), "4A02 0702 00 0102030400 DD"),
        (new EraseId(N), "4A02 0800 016E 0000000000"),
        (new ContinueErasing(N), "4A02 0800 016E 0100000000"),
        (new WriteWithReminders(N, Known: 1, Data, Edits) { Required = 2, KnownOffset = 2 },
            "4A02 0900 016E 0102030000 0F 020000 0172 016B 00 00000000000000 DD"),
        (new ChangeReminders(Edits), "4A02 0A00 00 0000000000 0F 020000 0172 016B 00 00000000000000"),
        (new ImportReminders(Edits), "4A02 0A02 00 0000000000 0F 020000 0172 016B 00 00000000000000"),
        (Claim with { IgnoresLeaderClock = true }, "4A02 0B00 016E 0102030401"),
        (new AdoptReminders(), "4A02 0B00 012F 0000000000"),
        (new EndImport(LastOffset: 1), "4A02 0C02 00 0100000000"),
        (new ImportProjections(new PairPage(Data)), "4A02 0D02 00 0000000000 DD"),
        (Read with { KnownOffset = 2 }, "4A01 1001 016E 0102030000"),
        (new PollPage(Source.Ids, N, After: 1), "4A01 1103 016E 0100000000"),
        (new Rewind(Source.Tag, N, From: 2, Count: 1), "4A01 1201 016E 0102000000"),
        (new FindSnapshot(N, Range, SnapshotExtras.LastOffsetAndEvents), "4A01 1300 016E 0102030402"),
        (new ReadChunk(N, SequenceNr: 2, Upload: 5, Index: 1), "4A01 1400 016E 0102000005"),
        (new PingJournal(), "4A01 1500 00 0000000000"),
        (new ReadGaps(N), "4A02 1600 016E 0000000000"),
        (new ListReminders(N, CountMax: 2, Data) { IsOfImport = true }, "4A02 1700 016E 0102000000 DD"),
        (new PollReminders(N, KnownFirst: 1), "4A02 1800 016E 0100000000"),
        (new ReadImported(Read), "4A02 1901 016E 0102000000"),
        (new ReadClaimed(N, [new(Time: 6, Serial: 7)]), "4A02 1A00 016E 0000000000 0607"),
        (new ExportProjections(Data), "4A02 1B02 00 0000000000 DD"),
        (new RegisterProjection(N, Data, Workers: 2), "4A02 2002 016E 0002000000 DD"),
        (new ClaimSlices(N, Worker: 3, Token: 5, Data), "4A02 2102 016E 0000030005 DD"),
        (new StoreOffset(N, Worker: 3, Token: 5, Offset: 2, Effects),
            "4A02 2202 016E 0002030005 00016E0301000000 01016E050F0000010100 02016E01DD07 030001DD00"),
        (new StoreOffset(N, Worker: 3, Token: 5, Offset: 9, [new SendMessages(N, 7, Fingerprint: 6, default)])
            {
                Handled = [new(4), new(7, Effects: 1, Slice: 8)],
            },
            "4A08 920102 016E 0009030005 05 0400 030108 05016E010607"),
        (new ResetProjection(N, AfterOffset: 2) { DropsRepeats = true }, "4A08 930102 016E 0002000000"),
        (new PauseProjection(N), "4A02 2302 016E 0001000000"),
        (new ResumeProjection(N), "4A02 2302 016E 0000000000"),
        (new ResetProjection(N, AfterOffset: 2), "4A02 2402 016E 0002000000"),
        (new RemoveProjection(N), "4A02 2502 016E 0000000000"),
        (new ReadProgress(N, Worker: 3), "4A02 2802 016E 0000030000"),
        (new ListProjections(Data, CountMax: 2), "4A02 2902 00 0002000000 DD"),
        (new ListTotals(N, Data, CountMax: 2), "4A02 2902 016E 0102000000 DD"),
        (new ListSkipped(N, Data, CountMax: 2), "4A02 2902 016E 0202000000 DD"),
        (new ReadSlices(N, Worker: 3, Token: 5, After: 2, WantedBytes: 1), "4A02 2A02 016E 0102030005"),
        (new PollSlices(N, Worker: 3, Token: 5, After: 2, WantedBytes: 1), "4A02 2B02 016E 0102030005"),
        (new AdoptRules(), "4A03 3000 00 0000000000"),
        (new StoreSnapshotAhead(new(N, SequenceNr: 2, Ticks: 4, Data) { Chunks = 1, Upload = 5 }, known: 6),
            "4A03 3300 016E 0102000405 06 DD"),
        (new SkipEvent(N, Offset: 2), "4A03 3102 016E 0002000000"),
        (new PollErases(After: 1), "4A03 3400 00 0100000000"),
        (new FindOldestReminder(N, Before: 1), "4A03 3200 016E 0100000000"),
        (new ChangeReminders(UnlessExists),
            "4A03 0A00 00 0000000000 11 050000 0172 016B 00 000000000000 020100"),
        (new StoreOffset(N, Worker: 3, Token: 5, Offset: 2, [new EditReminders(N, Data)]),
            "4A03 2202 016E 0002030005 04016E01DD00"),
        (new RegisterView(N, Selection: Data, Token: 5), "4A03 4002 016E 0000000005 DD"),
        (new EndSearch(N, Selection: Data, Token: 5), "4A03 4102 016E 0000000005 DD"),
        (new ReportCopy(N, Copy: N, Report, HasNewFolder: true),
            "4A03 4202 016E 0100000000 016E 0170 01DD 020301040506 0166"),
        (new ForgetCopy(N, Copy: Data), "4A03 4302 016E 0000000000 DD"),
        (new RemoveView(N, Selection: Data), "4A03 4402 016E 0000000000 DD"),
        (new ReleaseEvents(After: 1), "4A03 4502 00 0100000000"),
        (new BeginViewPurge(), "4A03 4602 00 0000000000"),
        (new DropNotices(Through: 2), "4A03 4702 00 0002000000"),
        (new ImportViews(new PairPage(Data), Token: 5), "4A03 4802 00 0000000005 DD"),
        (new ReadView(N, Selection: Data, new(Token: 5, BegunAt: 2, Offset: 3, Hash: 4), After: 1),
            "4A03 4902 016E 0102030405 DD"),
        (new FindDeleted(Selection: Data, new(N, After: 1, Counted: 2)), "4A03 4A02 016E 0102000000 DD"),
        (new SkipViewEvent(N, Offset: 1, CoversLater: true), "4A08 7C02 016E 0101000000"),
        (new DecideSkip(N, Offset: 1, Code: "c", SkipOutcome.Ordered), "4A08 7C02 016E 0100020000 63"),
        (new EndPurge(Revision: 1, Began: 2), "4A08 820100 00 0102000000"),
        (new ReadUnpurged(), "4A08 830100 00 0000000000"),
        (new ListMessagesOfErased(From: Data), "4A08 840100 00 0000000000 DD"),
        (new ListHolders(Through: 1), "4A08 8D0100 00 0100000000"),
        (new ReadSlices(N, 3, Token: 5, After: 2) { TakesNotices = true }, "4A02 2A02 016E 0002030105"),
        (new ImportProjections(new PairPage(Data)) { NeedsCatalog = true }, "4A08 0D02 00 0000000000 DD"),
        (new ListSkips(After: Data), "4A08 7D02 00 0000000000 DD"),
        (new ImportViews(new PairPage(Data), Token: 5) { HasSkips = true }, "4A08 4802 00 0000000005 DD"),
        (new ListViews(After: Data), "4A03 4B02 00 0000000000 DD"),
        (new ExportViews(After: Data), "4A03 4C02 00 0000000000 DD"),
        (new WriteEvents(N, Known: 1, Data) { CommandId = N }, "4A05 0100 016E 0100000000 016E DD"),
        (new WriteWithReminders(N, Known: 1, Data, Edits) { CommandId = N },
            "4A05 0900 016E 0100000000 0F 020000 0172 016B 00 00000000000000 016E DD"),
        (new ImportEvents(After: 1, LastOffset: 2, Data) { CommandIds = N },
            "4A05 0702 00 0102000000 016E DD"),
        (new ReadIdStatus(N, CommandIds: Data), "4A05 5000 016E 0000000000 DD"),
        (new ExportCommandIds(After: 1), "4A05 5102 00 0100000000"),
        (new StoreDecisions(N, Revision: 1, Highest: 2, Data) { KnownOffset = 3, Retention = 4 },
            "4A06 6000 016E 0102030400 DD"),
        (new ReadOutcomes(N, [new("k"), new("k", Expiry: 7)]), "4A06 6100 016E 0000000000 016B00 016B07"),
        (new ReadMessages(N, CountMax: 1), "4A06 6200 016E 0100000000"),
        (new ExportKeys(Owner: 1, From: Data), "4A06 6302 00 0100000000 DD"),
        (new ImportKeys(Data), "4A06 6402 00 0000000000 DD"),
        (new ImportKeysWithHashes(Data), "4A08 7B00 00 0000000000 DD"),
        (new ImportMarks(new PairPage(Data)), "4A08 7F02 00 0000000000 DD"),
        (new ExportMarks(After: Data), "4A08 800102 00 0000000000 DD"),
        (new ReadOutcomes(N, []) { WithNumbering = true }, "4A06 6100 016E 0100000000"),
        (new StoreDecisions(N, Revision: 1, Highest: 2, Data) { KnownOffset = 3, Retention = 4, Floor = 5 },
            "4A08 6000 016E 0102030405 DD"),
        (new ListMessages(N, Recipient: N, CountMax: 1, From: Data), "4A06 6500 016E 0100000000 016E DD"),
        (new ListClaimedOnce(N, Since: 1, Before: 2, From: Data), "4A06 6600 016E 0102000000 DD"),
        (new ListOverdue(DueBefore: 1, AttemptsMin: 2, Before: 3), "4A06 6E00 00 0102030000"),
        (new StoreDecisionsWithHeaders(new StoreDecisions(N, 1, 2, Data) { KnownOffset = 3, Retention = 4 }),
            "4A07 6000 016E 0102030400 DD"),
        (new StoreLargeDecision(new(N, 1, 2, (byte[])[7, 8, 0xDD, 7, 8, 7, 8]) { Retention = 4 }, [7, 8]),
            "4A08 7E00 016E 0102000400 020708 00 01DD 00 00"),
        (new AdoptHeaders(), "4A07 7000 00 0000000000"),
        (new ReadUseOfHeaders(), "4A07 7100 00 0000000000"),
        (new AdoptCatalog(), "4A08 7200 00 0000000000"),
        (new ChangeCatalog(CatalogEntry.Encode([new("n", Data)])) { Revision = 2, KeepsExisting = true },
            "4A08 7300 00 0301000000 016E 01DD 0000"),
        (new ChangeCatalog(CatalogEntry.Encode([new("n", Data) { Revision = 2, Offset = 3 }]))
            { IsImport = true, Clears = true }, "4A08 7300 00 0000010100 016E 01DD 0203"),
        (new ReadCatalog(After: N), "4A08 7400 016E 0000000000"),
        (new EraseWithRecipients(N, ["r", "s"]) { DropsMessages = true, IsAggregate = true },
            "4A08 7500 016E 0101000000 00 0172 0173"),
        (new StoreAndErase(new(N, 1, 2, Data) { KnownOffset = 3, Retention = 4 }, "r"),
            "4A08 7500 016E 0102030400 01 0172 DD"),
        (new StoreAndErase(new StoreLargeDecision(new(N, 1, 2, Data) { Retention = 4 }, [7]), "r"),
            "4A08 7500 016E 0102000400 02 0172 0107 01DD"),
        (new FindRecipients(N), "4A08 7500 016E 0000000000 03"),

        (new ChangeMessages(MessageEdit.Encode([Beginning]), NodeTime: 1) { IgnoresLeaderClock = true },
            "4A08 7600 00 0101000000 01 0172 016B 0102 030204 0165 01 016C050607"),
        (new PauseDeliveries(N, IsPaused: true), "4A08 7700 016E 0100000000"),
        (new ImportPauses(new(IsAll: true, ["c"], ["p"])), "4A08 7800 00 0000000000 01 010163 010170"),
        (new ListTroubled(N, After: Data), "4A08 7900 016E 0000000000 DD"),
        (new ReadDeliveries(N), "4A08 7A00 016E 0000000000"),
    ];

    // The code, two numbers, and the rest; with the type of a command that can get the reply.
    private static readonly (JournalReply Reply, string Bytes, Type Command)[] Replies =
    [
        (Done.Instance, "", typeof(WriteEvents)),
        (new ChunkStaged(1), "000100", typeof(StageChunk)),
        (new RemindersChanged(2), "000002", typeof(ChangeReminders)),
        (new RemindersClaimed(First: 1, LeaderTime: 2, [new(6, 7)]), "000102 0607", typeof(ClaimReminders)),
        (new SlicesClaimed(After: 2, FollowsLoss: true), "000201", typeof(ClaimSlices)),
        (new DeleteContinues(2), "010200", typeof(DeleteEvents)),
        (new RemovalContinues(2), "010200", typeof(RemoveSnapshots)),
        (new EraseContinues(HasRemovedId: true), "010001", typeof(EraseId)),
        (new EraseContinues(HasRemovedId: true, Dropped: 2), "010201", typeof(EraseWithRecipients)),
        (new MessagePending("r", "k", MessageObstacle.Parked), "200400 0172 016B",
            typeof(EraseWithRecipients)),
        (new WriterConflict(1), "020100", typeof(WriteWithReminders)),
        (new IdOfAggregate(N, Highest: 2), "020201 6E", typeof(WriteEvents)),
        (new IdOfAggregate(N, Highest: 2), "020201 6E", typeof(StoreOffset)),
        (new ImportConflict(1), "020100", typeof(ImportEvents)),
        (new NumbersUsedUp(N), "020000 6E", typeof(StoreOffset)),
        (new ImportUnfinished(), "020000", typeof(ClaimReminders)),
        (new NotImporting(), "020000", typeof(ImportReminders)),
        (new TooManyProjections(), "020000", typeof(RegisterProjection)),
        (new UnknownOffset(), "020000", typeof(ResetProjection)),
        (new UploadGone(), "030000", typeof(StoreSnapshot)),
        (new NotOwner(), "030000", typeof(StoreOffset)),
        (new SlicesClaimed(1, FollowsLoss: false) { WantsList = true }, "000100 01", typeof(ClaimSlices)),
        (new StoredUnlisted(), "000100", typeof(StoreOffset)),
        (new ListMissing(), "2C0000", typeof(StoreOffset)),
        (new UnknownProjection(), "030000", typeof(PauseProjection)),
        (new HistoryLost(Survived: 1, LastOffset: 2), "040102", typeof(DeleteEvents)),
        (new HistoryErased(LastOffset: 2), "050002", typeof(WriteEvents)),
        (new UnknownRecipient("n"), "100000 6E", typeof(ChangeReminders)),
        (new TooManyReminders("n", 1), "110100 6E", typeof(WriteWithReminders)),
        (new NotPending(), "120000", typeof(SkipEvent)),
        (new NotReached(1), "130100", typeof(SkipEvent)),
        (new ViewRegistered(new(Token: 5, IsWhole: true)), "000501", typeof(RegisterView)),
        (new ReleaseContinues(After: 1), "010100", typeof(ReleaseEvents)),
        (new UnknownView(), "030000", typeof(RemoveView)),
        (new TooManyViews(), "140000", typeof(RegisterView)),
        (new SkipRefused(SkipObstacle.IsErase), "1E0100", typeof(SkipViewEvent)),
        (new ViewInUse(), "150000", typeof(RemoveView)),
        (new CommandAlreadyStored(), "160000", typeof(WriteEvents)),
        (new MessageNotPending(), "170000", typeof(StoreDecisions)),
        (new CatalogChanged(), "020000", typeof(ChangeCatalog)),
    ];

    [Fact]
    public void Each_request_has_its_bytes_and_is_read_back_from_them() => Assert.All(Requests, golden =>
    {
        var decoded = RequestDecoder.Decode(Parse(golden.Bytes));

        Assert.Equal(Parse(golden.Bytes), golden.Request.Encode());
        Assert.IsType(golden.Request.GetType(), decoded);
        Assert.Equal(Parse(golden.Bytes), decoded.Encode());
    });

    [Fact]
    public void Each_reply_has_its_bytes_and_is_read_back_from_them() => Assert.All(Replies, golden =>
    {
        var command = (JournalCommand)Requests.First(one => one.Request.GetType() == golden.Command).Request;
        var decoded = ReplyCodec.Decode(command, Parse(golden.Bytes));

        Assert.Equal(Parse(golden.Bytes), ReplyCodec.Encode(golden.Reply));
        Assert.IsType(golden.Reply.GetType(), decoded);
        Assert.Equal(Parse(golden.Bytes), ReplyCodec.Encode(decoded));
    });

    [Fact]
    public void No_request_or_reply_lacks_its_line() => Assert.Empty(
        typeof(JournalRequest).Assembly.GetTypes()
            .Where(type => type.IsSubclassOf(typeof(JournalRequest))
                || type.IsSubclassOf(typeof(JournalReply)))
            .Where(type => !type.IsAbstract)
            .Except(Requests.Select(golden => golden.Request.GetType()))
            .Except(Replies.Select(golden => golden.Reply.GetType())));

    [Fact]
    public void An_unknown_code_is_no_success() =>
        Assert.Throws<InvalidDataException>(() => ReplyCodec.Decode(new DeleteEvents(N, 1), Parse("630000")));

    private static byte[] Parse(string hex) =>
        Convert.FromHexString(hex.Replace(" ", "", StringComparison.Ordinal));
}
