using RaftAkka.Persistence.Formats;

namespace RaftAkka.Persistence.Wire;

/// <summary>The kinds of requests in bytes. The numbers are part of the format.</summary>
internal enum FrameKind
{
    Write = 1,
    DeleteEvents = 2,
    Advance = 3,
    Stage = 4,
    StoreSnapshot = 5,
    RemoveSnapshots = 6,
    ImportEvents = 7,
    Erase = 8,
    WriteWithReminders = 9,
    ChangeReminders = 10,
    ClaimReminders = 11,
    EndImport = 12,
    ImportProjections = 13,

    Read = 16,
    Poll = 17,
    Rewind = 18,
    FindSnapshot = 19,
    ReadChunk = 20,
    Ping = 21,
    ReadGaps = 22,
    ListReminders = 23,
    PollReminders = 24,
    ReadImported = 25,
    ReadClaimed = 26,
    ExportProjections = 27,

    RegisterProjection = 32,
    ClaimSlices = 33,
    StoreOffset = 34,
    PauseProjection = 35,
    ResetProjection = 36,
    RemoveProjection = 37,
    ReadProgress = 40,
    ListStored = 41,
    ReadSlices = 42,
    PollSlices = 43,

    AdoptRules = 48,
    SkipEvent = 49,
    FindOldestReminder = 50,
    StoreSnapshotAhead = 51,
    PollErases = 52,

    RegisterView = 64,
    EndSearch = 65,
    ReportCopy = 66,
    ForgetCopy = 67,
    RemoveView = 68,
    ReleaseEvents = 69,
    BeginViewPurge = 70,
    DropNotices = 71,
    ImportViews = 72,
    ReadView = 73,
    FindDeleted = 74,
    ListViews = 75,
    ExportViews = 76,

    ReadIdStatus = 80,
    ExportCommandIds = 81,

    StoreDecisions = 96,
    ReadOutcomes = 97,
    ReadMessages = 98,
    ExportKeys = 99,
    ImportKeys = 100,
    ListMessages = 101,
    ListClaimedOnce = 102,
    ListOverdue = 110,

    AdoptHeaders = 112,
    ReadUseOfHeaders = 113,

    AdoptCatalog = 114,
    ChangeCatalog = 115,
    ReadCatalog = 116,
    EraseWithRecipients = 117,

    ChangeMessages = 118,
    PauseDeliveries = 119,
    ImportPauses = 120,
    ListTroubled = 121,
    ReadDeliveries = 122,
    ImportKeysWithHashes = 123,

    SkipViewEvent = 124,
    ListSkips = 125,
    StoreLargeDecision = 126,
    ImportMarks = 127,
    ExportMarks = 128,

    EndPurge = 130,
    ReadUnpurged = 131,
    ListMessagesOfErased = 132,
    ListHolders = 141,

    StoreListedOffset = 146,
    ResetWithoutRepeats = 147,
}

/// <summary>
/// The frozen bytes of every request: <c>J</c>, the format's version, kind, source, name, five numbers, the
/// edits of reminders for the kinds that have them, the command ids of events at level 4, and data up to the
/// end. The meaning of the numbers depends on the kind, so only <see cref="RequestEncoder"/> and
/// <see cref="RequestDecoder"/> use them.
/// </summary>
internal readonly record struct RequestFrame(FrameKind Kind, Source Source, ReadOnlyMemory<byte> Name)
{
    /// <summary>Newer clients recognize an old server by this text in its error message.</summary>
    public const string UnknownFormat = "the request has format";

    /// <summary>
    /// The highest feature level of a request. No request has level 3, which servers report for the layout
    /// of their files.
    /// </summary>
    public const byte FeatureLevelMax = 7;

    /// <summary>The level of release 0.8.0, the oldest supported peer.</summary>
    public const byte FeatureLevelMin = 6;

    public const byte LevelOfHeaders = 6;

    /// <summary>The level of everything that release 0.9.0 adds.</summary>
    public const byte LevelOfCatalog = 7;

    private const byte LevelOfCommandIds = 4;
    private const byte LevelOfDecisions = 5;
    private const byte Mark = (byte)'J';

    // The format's version at feature level 0. Each level adds 1, so older servers ask for an upgrade.
    private const byte Version = 1;

    /// <summary>The level of its kind, or a higher one that its content needs.</summary>
    public byte Level
    {
        get => CommandIds is null ? Math.Max(field, LevelOf(Kind)) : LevelOfCommandIds;
        init;
    }

    public long N1 { get; init; }

    public long N2 { get; init; }

    public long N3 { get; init; }

    public long N4 { get; init; }

    public long N5 { get; init; }

    public ReadOnlyMemory<byte> Edits { get; init; }

    public ReadOnlyMemory<byte>? CommandIds { get; init; }

    public ReadOnlyMemory<byte> Data { get; init; }

    /// <summary>Whether bytes claim to be a request to a journal.</summary>
    public static bool IsOfJournal(ReadOnlySpan<byte> bytes) => bytes is [Mark, ..];

    /// <summary>Whether bytes claim to be a query that the machine answers from memory.</summary>
    public static bool IsFromMemory(ReadOnlySpan<byte> bytes) =>
        bytes is [Mark, _, var kind, ..] && (FrameKind)kind
            is FrameKind.Poll or FrameKind.Ping or FrameKind.PollReminders or FrameKind.PollSlices
                or FrameKind.PollErases;

    /// <summary>Whether bytes claim to be a poll for reminders, whose claims need the leader.</summary>
    public static bool IsReminderPoll(ReadOnlySpan<byte> bytes) =>
        bytes is [Mark, _, (byte)FrameKind.PollReminders, ..];

    /// <summary>Whether bytes claim to be a query for the status of an id.</summary>
    public static bool IsIdStatus(ReadOnlySpan<byte> bytes) =>
        bytes is [Mark, _, (byte)FrameKind.ReadIdStatus, ..];

    /// <summary>Whether bytes claim to be a write whose work is bounded by their length.</summary>
    public static bool IsPlainWrite(ReadOnlySpan<byte> bytes) =>
        bytes is [Mark, _, (byte)FrameKind.Write or (byte)FrameKind.StoreDecisions, ..];

    /// <summary>The feature level of a request; 0 for other bytes.</summary>
    public static byte FeatureLevelOf(ReadOnlySpan<byte> bytes) =>
        bytes is [Mark, >= Version and <= Version + FeatureLevelMax and var version, ..]
            ? (byte)(version - Version)
            : default;

    /// <exception cref="InvalidDataException">The bytes are not a valid request.</exception>
    public static RequestFrame Decode(ReadOnlyMemory<byte> bytes)
    {
        if (bytes.Span is not [Mark, var version, ..])
            throw new InvalidDataException(
                "this cluster stores a journal of Akka.Persistence, and the request is not for a journal");

        if (version is < Version or > Version + FeatureLevelMax)
            throw new InvalidDataException(
                $"{UnknownFormat} {version}, and this server knows {Version + FeatureLevelMax}: "
                + "upgrade the servers");

        var fields = new Unpacker(bytes.Span[2..]);
        var kind = (FrameKind)fields.Number(byte.MaxValue);
        var source = (Source)fields.Number((long)Source.Ids);
        var level = (byte)(version - Version);
        var hasIds = level == LevelOfCommandIds && MayHaveCommandIds(kind);
        var hasLevel = level == LevelOf(kind) || (level == 2 && HasContentLevel(kind)) || hasIds
            || (level, kind) is (LevelOfHeaders or LevelOfCatalog, FrameKind.StoreDecisions)
            || (level, kind) is (LevelOfCatalog, FrameKind.ImportViews or FrameKind.ImportProjections)
            || (level, kind, source) is (LevelOfCatalog, FrameKind.ChangeReminders, Source.All);

        // Newer clients also match this error text, to recognize a server that lacks a query.
        if (!Enum.IsDefined(kind) || !Fits(kind, source) || !hasLevel)
            throw new InvalidDataException($"the request has the unknown kind {(int)kind}.{(int)source}");

        var nameMax = source == Source.Tag ? JournalLimits.TagBytesMax : JournalLimits.IdBytesMax;
        return new RequestFrame(kind, source, fields.BytesOf(bytes, nameMax))
        {
            Level = level,
            N1 = fields.Number(),
            N2 = fields.Number(),
            N3 = fields.Number(),
            N4 = fields.Number(),
            N5 = fields.Number(),
            Edits = HasEdits(kind) ? fields.BytesOf(bytes, JournalLimits.WriteBytesMax) : default,
            CommandIds = hasIds
                ? fields.BytesOf(bytes, JournalLimits.WriteBytesMax)
                : default(ReadOnlyMemory<byte>?),
            Data = fields.RestOf(bytes),
        };
    }

    public byte[] Encode()
    {
        using var head = new Packer();
        head.Raw([Mark, (byte)(Version + Level)]);
        head.Number((long)Kind).Number((long)Source).Bytes(Name.Span);
        head.Number(N1).Number(N2).Number(N3).Number(N4).Number(N5);
        if (HasEdits(Kind)) head.Bytes(Edits.Span);
        if (CommandIds is { } ids) head.Bytes(ids.Span);
        return [.. head.Written, .. Data.Span];
    }

    private static bool HasEdits(FrameKind kind) =>
        kind is FrameKind.WriteWithReminders or FrameKind.ChangeReminders;

    private static bool MayHaveCommandIds(FrameKind kind) =>
        kind is FrameKind.Write or FrameKind.WriteWithReminders or FrameKind.ImportEvents;

    private static bool HasContentLevel(FrameKind kind) => HasEdits(kind) || kind == FrameKind.StoreOffset;

    private static byte LevelOf(FrameKind kind) => kind switch
    {
        <= FrameKind.RemoveSnapshots or (>= FrameKind.Read and <= FrameKind.Ping) => 0,
        <= FrameKind.PollSlices => 1,
        <= FrameKind.ExportViews => 2,
        <= FrameKind.ExportCommandIds => LevelOfCommandIds,
        < FrameKind.AdoptHeaders => LevelOfDecisions,
        < FrameKind.AdoptCatalog => LevelOfHeaders,
        _ => LevelOfCatalog,
    };

    private static bool Fits(FrameKind kind, Source source) => kind switch
    {
        FrameKind.Read or FrameKind.ReadImported or FrameKind.Poll => true,
        FrameKind.ImportEvents or FrameKind.EndImport or FrameKind.SkipEvent => source == Source.All,
        FrameKind.ImportProjections or FrameKind.ExportProjections => source == Source.All,
        FrameKind.ExportCommandIds or FrameKind.ExportKeys or FrameKind.ImportKeys => source == Source.All,
        FrameKind.ImportMarks or FrameKind.ExportMarks => source == Source.All,
        FrameKind.ChangeReminders => source is Source.Id or Source.All,
        >= FrameKind.RegisterProjection and <= FrameKind.PollSlices => source == Source.All,
        >= FrameKind.RegisterView and <= FrameKind.ExportViews => source == Source.All,
        FrameKind.SkipViewEvent or FrameKind.ListSkips => source == Source.All,
        FrameKind.StoreListedOffset or FrameKind.ResetWithoutRepeats => source == Source.All,
        FrameKind.Rewind => source is Source.Tag or Source.All,
        _ => source == Source.Id,
    };
}
