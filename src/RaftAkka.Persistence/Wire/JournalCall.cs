namespace RaftAkka.Persistence.Wire;

/// <summary>The kinds of requests. The numbers are part of the format.</summary>
internal enum CallKind
{
    /// <summary>
    /// Stores the events in the data, if the id's highest number is at most <c>From</c>, and at least
    /// <c>To</c>.
    /// </summary>
    Write = 1,

    /// <summary>Deletes the first events up to <c>To</c>.</summary>
    DeleteEvents = 2,

    /// <summary>Raises the id's highest sequence number to <c>To</c>.</summary>
    Advance = 3,

    /// <summary>
    /// Stores the data as chunk <c>From</c> of an upload; chunk 0 begins a new upload. <c>Earliest</c> may
    /// announce the snapshot's bytes from here on, so that the leader refuses it before it fills a disk.
    /// </summary>
    Stage = 4,

    /// <summary>
    /// Stores snapshot <c>To</c> of time <c>Latest</c>: the upload's chunks, then the data.
    /// </summary>
    SaveSnapshot = 5,

    /// <summary>Deletes the first snapshots within the bounds.</summary>
    DeleteSnapshots = 6,

    /// <summary>Removes the id if <c>From</c> is 0. Then deletes some keys of a removed id.</summary>
    Erase = 8,

    /// <summary>
    /// Raises the last offset from <c>From</c> to <c>To</c>, and closes the journal to applications. An item
    /// of the data is an offset and a record; with offset 0, it only raises its id's highest number. A gap
    /// follows them, from <c>Earliest</c> to <c>Latest</c>, unless that is 0.
    /// </summary>
    Import = 7,

    /// <summary>Opens the journal to applications again, if its last offset is <c>From</c>.</summary>
    EndImport = 12,

    /// <summary>Only in bytes: a <see cref="Write"/> that has <see cref="JournalCall.Reminders"/>.</summary>
    WriteWithReminders = 9,

    /// <summary>Applies the <see cref="JournalCall.Reminders"/>.</summary>
    ChangeReminders = 10,

    /// <summary>
    /// Claims up to <c>Earliest</c> reminders of the named queue that are due by the log's time and by
    /// <c>Latest</c>; in a test, with <c>Upload</c> 1, by that alone. Each then waits for a back-off that
    /// doubles from <c>From</c> to <c>To</c>. The result has the queue's first time, the log's time, and the
    /// new places for <see cref="ReadClaimed"/>. It has no messages, because sessions keep results.
    /// </summary>
    ClaimReminders = 11,

    /// <summary>
    /// Stores the keys and values in the data, which <see cref="ExportProjections"/> has read.
    /// </summary>
    ImportProjections = 13,

    /// <summary>Reads a page of the source, after position <c>From</c> and up to <c>To</c>.</summary>
    Read = 16,

    /// <summary>Waits for the source's events after offset <c>From</c>, or ids after that position.</summary>
    Poll = 17,

    /// <summary>Steps back over <c>From</c> events of the source, beginning at offset <c>To</c>.</summary>
    Rewind = 18,

    /// <summary>
    /// Reads the newest snapshot within the bounds. With an <c>Upload</c>, the answer is a
    /// <see cref="LoadedSnapshot"/>.
    /// </summary>
    LoadSnapshot = 19,

    /// <summary>Reads chunk <c>From</c> of snapshot <c>To</c>, if that is still the upload.</summary>
    ReadChunk = 20,

    /// <summary>Reads nothing.</summary>
    Ping = 21,

    /// <summary>Reads the <see cref="Wire.Gaps"/>, with the last erase of the named id.</summary>
    Gaps = 22,

    /// <summary>As <see cref="Read"/>, but also while an import is unfinished.</summary>
    ReadImported = 25,

    /// <summary>
    /// Reads up to <c>To</c> reminders whose names begin with the name, and follow the data. With
    /// <c>From</c> 1, also while an import is unfinished.
    /// </summary>
    ListReminders = 23,

    /// <summary>Waits until the first time of the named queue of reminders is not <c>From</c>.</summary>
    PollReminders = 24,

    /// <summary>Reads the reminders that are still at the places in the data, in the named queue.</summary>
    ReadClaimed = 26,

    /// <summary>Reads a page of the keys and values of all projections, after the key in the data.</summary>
    ExportProjections = 27,

    /// <summary>Adds the named projection of the tag in the data, or gives it <c>To</c> workers.</summary>
    RegisterProjection = 32,

    /// <summary>
    /// Makes the token <c>Upload</c> the owner of worker <c>Earliest</c>, if the data is the projection's
    /// tag. The result has the offset to continue after, and a count of 1 after a loss. In a pause, it only
    /// ends the last claim, and so confirms that the worker has stopped.
    /// </summary>
    ClaimSlices = 33,

    /// <summary>
    /// For that owner, stores the offset <c>To</c> with the data's <see cref="ProjectionEffect"/>s.
    /// </summary>
    StoreOffset = 34,

    /// <summary>Pauses the named projection, or resumes it if <c>To</c> is 0.</summary>
    PauseProjection = 35,

    /// <summary>Lets the named projection begin again after offset <c>To</c>.</summary>
    ResetProjection = 36,

    /// <summary>Removes the named projection.</summary>
    RemoveProjection = 37,

    /// <summary>Reads the progress of worker <c>Earliest</c>, or of all if there is no such worker.</summary>
    ReadProjection = 40,

    /// <summary>
    /// Reads up to <c>To</c> pairs from the key in the data on: what the <see cref="EffectType"/> <c>From</c>
    /// has stored for the named projection, or without a name the projections.
    /// </summary>
    ListProjection = 41,

    /// <summary>
    /// Reads up to <c>From</c> bytes of an owner's events after offset <c>To</c>. Others get no bytes.
    /// </summary>
    ReadSlices = 42,

    /// <summary>As <see cref="ReadSlices"/>, but waits for events.</summary>
    PollSlices = 43,
}

/// <summary>What a request concerns. The numbers are part of the format.</summary>
internal enum Source
{
    /// <summary>One persistence id. Positions are sequence numbers.</summary>
    Id = 0,

    /// <summary>The events with one tag. Positions are offsets.</summary>
    Tag = 1,

    /// <summary>All events. Positions are offsets.</summary>
    All = 2,

    /// <summary>The persistence ids. Positions count them in the order of their first write.</summary>
    Ids = 3,
}

/// <summary>
/// A command or query. Its bytes are <c>J</c>, the format's version, the members in their order, and the
/// data up to the end. <see cref="CallKind"/> says what the members mean.
/// </summary>
internal readonly ref struct JournalCall(CallKind kind, ReadOnlySpan<byte> name)
{
    /// <summary>The highest feature level that this version knows.</summary>
    public const byte FeatureLevelMax = 1;

    private const byte Mark = (byte)'J';

    // The format's version at feature level 0. Each level adds 1, so older servers ask for an upgrade.
    private const byte Version = 1;

    public CallKind Kind { get; } = kind;

    public Source Source { get; init; }

    /// <summary>The persistence id or the tag.</summary>
    public ReadOnlySpan<byte> Name { get; } = name;

    public long From { get; init; }

    public long To { get; init; }

    /// <summary>The lower bound of a snapshot's time, in ticks.</summary>
    public long Earliest { get; init; }

    /// <summary>The upper bound of a snapshot's time, in ticks.</summary>
    public long Latest { get; init; }

    /// <summary>The number that the servers gave to the chunks of one snapshot; 0 for none.</summary>
    public long Upload { get; init; }

    /// <summary>The <see cref="ReminderEdit"/>s. Only the bytes of kinds for them have this member.</summary>
    public ReadOnlySpan<byte> Reminders { get; init; }

    public ReadOnlySpan<byte> Data { get; init; }

    public bool IsCommand => Kind < CallKind.Read || ChangesProjection;

    public bool ChangesProjection => Kind is >= CallKind.RegisterProjection and <= CallKind.RemoveProjection;

    /// <summary>Whether it is a health check: a chunk without data, which no version stores.</summary>
    public bool IsWriteProbe => Kind == CallKind.Stage && Data.IsEmpty;

    /// <summary>Whether bytes claim to be a query that the machine answers from memory.</summary>
    public static bool IsFromMemory(ReadOnlySpan<byte> bytes) =>
        bytes is [Mark, _, var kind, ..]
        && (CallKind)kind is CallKind.Poll or CallKind.Ping or CallKind.PollReminders or CallKind.PollSlices;

    /// <summary>The feature level of a request's kind; 0 for other bytes.</summary>
    public static byte FeatureLevelOf(ReadOnlySpan<byte> bytes) =>
        bytes is [Mark, _, var kind, ..] && Enum.IsDefined((CallKind)kind)
            ? LevelOf((CallKind)kind)
            : default;

    /// <summary>Decodes all but the events of a write.</summary>
    /// <exception cref="InvalidDataException">The bytes are no request.</exception>
    public static JournalCall Decode(ReadOnlySpan<byte> bytes)
    {
        if (bytes is not [Mark, var version, ..])
            throw new InvalidDataException(
                "this cluster stores a journal of Akka.Persistence, and the request is not for a journal");
        if (version is < Version or > Version + FeatureLevelMax)
            throw new InvalidDataException(
                $"the request has format {version}, and this server knows {Version + FeatureLevelMax}: "
                + "upgrade the servers");

        var fields = new Unpacker(bytes[2..]);
        var kind = (CallKind)fields.Number(sbyte.MaxValue);
        var source = (Source)fields.Number((long)Source.Ids);
        if (!Enum.IsDefined(kind) || !Fits(kind, source) || version != Version + LevelOf(kind))
            throw new InvalidDataException($"the request has the unknown kind {(int)kind}.{(int)source}");

        var name = fields.Bytes(source == Source.Tag ? JournalLimits.TagBytesMax : JournalLimits.IdBytesMax);
        return new JournalCall(kind == CallKind.WriteWithReminders ? CallKind.Write : kind, name)
        {
            Source = source,
            From = fields.Number(),
            To = fields.Number(),
            Earliest = fields.Number(),
            Latest = fields.Number(),
            Upload = fields.Number(),
            Reminders = HasReminders(kind) ? fields.Bytes(JournalLimits.WriteBytesMax) : [],
            Data = fields.Rest,
        };
    }

    /// <summary>Decodes a command, and checks all of it.</summary>
    /// <exception cref="InvalidDataException">The bytes are no valid command.</exception>
    public static JournalCall DecodeCommand(ReadOnlySpan<byte> bytes)
    {
        var request = Decode(bytes);
        var dataMax = request.Kind switch
        {
            CallKind.Write => JournalLimits.WriteBytesMax - request.Reminders.Length,
            CallKind.ImportProjections => JournalLimits.WriteBytesMax,
            CallKind.RegisterProjection or CallKind.ClaimSlices => JournalLimits.TagBytesMax,
            CallKind.Import or CallKind.StoreOffset =>
                JournalLimits.WriteBytesMax + JournalLimits.ChunkBytesMax,
            CallKind.Stage or CallKind.SaveSnapshot => JournalLimits.ChunkBytesMax,
            _ when request.IsCommand => 0,
            _ => throw new InvalidDataException($"{request.Kind} is a query, not a command"),
        };
        if (request.Data.Length > dataMax)
            throw new InvalidDataException(
                $"the data has {request.Data.Length} bytes; the limit is {dataMax}");
        if (request.Kind == CallKind.Write) CheckEvents(request);
        if (request.Kind == CallKind.Import) CheckImport(request);
        if (request.ChangesProjection) ProjectionEffect.Check(request);
        if (request.Kind == CallKind.ImportProjections) ProjectionPairs.Decode(request.Data);
        if (!request.Reminders.IsEmpty) ReminderEdit.AllOf(request);
        return request;
    }

    public byte[] Encode()
    {
        using var head = new Packer();
        var kind = Kind == CallKind.Write && !Reminders.IsEmpty ? CallKind.WriteWithReminders : Kind;
        head.Raw([Mark, (byte)(Version + LevelOf(kind))]);
        head.Number((long)kind).Number((long)Source).Bytes(Name);
        head.Number(From).Number(To).Number(Earliest).Number(Latest).Number(Upload);
        if (HasReminders(kind)) head.Bytes(Reminders);
        return [.. head.Written, .. Data];
    }

    private static bool HasReminders(CallKind kind) =>
        kind is CallKind.WriteWithReminders or CallKind.ChangeReminders;

    private static byte LevelOf(CallKind kind) =>
        kind is <= CallKind.DeleteSnapshots or (>= CallKind.Read and <= CallKind.Ping) ? (byte)0 : (byte)1;

    private static bool Fits(CallKind kind, Source source) => kind switch
    {
        CallKind.Read or CallKind.ReadImported or CallKind.Poll => true,
        CallKind.Import or CallKind.EndImport => source == Source.All,
        CallKind.ImportProjections or CallKind.ExportProjections => source == Source.All,
        CallKind.ChangeReminders => source is Source.Id or Source.All,
        >= CallKind.RegisterProjection and <= CallKind.PollSlices => source == Source.All,
        CallKind.Rewind => source is Source.Tag or Source.All,
        _ => source == Source.Id,
    };

    private static void CheckImport(JournalCall import)
    {
        var last = import.From;
        for (var items = new Unpacker(import.Data); items.HasMore;)
        {
            var offset = items.Number();
            items.Bytes(JournalLimits.IdBytesMax);
            EventFields.Read(ref items).CheckTags();
            if (offset > 0 && offset <= last)
                throw new InvalidDataException($"offset {offset} follows {last}");

            last = Math.Max(last, offset);
        }

        if (import.To < Math.Max(last, import.Latest) || import.To > Gaps.OffsetMax)
            throw new InvalidDataException($"the last offset {import.To} is below an item, or too high");
    }

    private static void CheckEvents(JournalCall write)
    {
        var events = new Unpacker(write.Data);
        var (last, count) = (write.From, 0);
        do
        {
            var next = EventFields.Read(ref events);
            if (next.SequenceNr <= last)
                throw new InvalidDataException($"sequence number {next.SequenceNr} follows {last}");

            if (++count > JournalLimits.WriteEventsMax)
                throw new InvalidDataException($"a write has at most {JournalLimits.WriteEventsMax} events");

            next.CheckTags();
            last = next.SequenceNr;
        }
        while (events.HasMore);
    }
}
