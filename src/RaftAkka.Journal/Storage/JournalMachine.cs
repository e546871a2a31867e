using RaftAkka.Persistence.Catalog;
using RaftAkka.Persistence.Copying;
using RaftAkka.Persistence.Decisions;
using RaftAkka.Persistence.Erasing;
using RaftAkka.Persistence.Events;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Projections;
using RaftAkka.Persistence.Reminders;
using RaftAkka.Persistence.Rocks;
using RaftAkka.Persistence.Snapshots;
using RaftAkka.Persistence.State;
using RaftAkka.Persistence.Views;
using RaftAkka.Persistence.Wire;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Engines;
using RaftAkka.Protocol.Entries;

namespace RaftAkka.Persistence.Storage;

/// <summary>
/// The state machine of a journal's servers: events, their indexes, and snapshots, in RocksDB. It never
/// deserializes an event or a snapshot, so a server needs none of the application's types.
/// </summary>
/// <remarks>
/// Each event is stored once, under its offset, with one small key for its id and one for each tag. A write
/// includes the highest sequence number that its writer knows, and fails if the id has a higher one. So the
/// client sends one write per id at a time.
/// <para>
/// A query's client keeps track of its own offset. It reads pages from read views of the state until it
/// reaches the end, and then long-polls. Polls are answered from the newest 2 to 4 MiB of events in memory; a
/// client with an older offset goes back to reading pages.
/// </para>
/// </remarks>
public sealed class JournalMachine :
    IDiskStateMachine, ILongPolling, ICommandValidator, IFeatureLevels, ILossAware, IJournalEnd,
    IGrowingMachine, IBuiltInMachine, ILongRequests, ILocallyRead
{
    // This level has no requests. Its servers can open a state whose events have a column family.
    private const byte LevelOfEventFamily = 3;

    private readonly Polls _polls = new();
    private readonly ReminderPolls _reminderPolls = new(AnswerCodec.Encode);
    private readonly ErasePolls _erasePolls = new(AnswerCodec.Encode);
    private JournalState? _state;

    /// <inheritdoc/>
    public byte FeatureLevelMax => RequestFrame.FeatureLevelMax;

    /// <summary>Whether to skip adding the events' column family to a state that lacks it.</summary>
    internal bool KeepsLayout { get; init; }

    /// <summary>Reports applied changes to caches in this process; null if it may keep none.</summary>
    internal ReplicaFeed? Feed { get; init; }

    /// <inheritdoc cref="PurgeTable.Waiting"/>
    internal Unpurged? Unpurged => _state?.Purges.Waiting;

    StateKind IBuiltInMachine.Kind => StateKind.Journal;

    long? IJournalEnd.LastOffset => _state?.Counters.LastOffset;

    bool IJournalEnd.IsWritten => _state?.Counters.AreStored ?? false;

    byte IJournalEnd.FeatureLevelOfState => _state?.Counters.Level ?? 0;

    byte IJournalEnd.FeatureLevelMin => RequestFrame.FeatureLevelMin;

    private JournalState State =>
        _state ?? throw new InvalidOperationException("The machine has no state yet.");

    /// <inheritdoc/>
    public IStorageEngine CreateEngine(string directory) => new RocksDbEngine(directory)
    {
        Ascending = KeepsLayout
            ? null
            : new(new FamilyRange(Keys.Events.From, Keys.Events.Before), LevelOfEventFamily),
    };

    /// <inheritdoc/>
    public void Open(IStateWriter state)
    {
        ArgumentNullException.ThrowIfNull(state);
        _state = new JournalState(state, _polls, _reminderPolls, _erasePolls);
        Feed?.OnReplaced();
    }

    void ILocallyRead.OfferViews(Func<IStateView?> tryOpen) => Feed?.Views.Offer(tryOpen);

    /// <inheritdoc/>
    public string? Validate(ReadOnlySpan<byte> command)
    {
        try
        {
            using var copy = Packer.CopyOf(command);
            CommandCheck.Decode(copy.WrittenMemory);
            return null;
        }
        catch (InvalidDataException e)
        {
            return e.Message;
        }
    }

    /// <inheritdoc/>
    public byte FeatureLevelOf(ReadOnlySpan<byte> command) => RequestFrame.FeatureLevelOf(command);

    // Other commands may scan or delete thousands of keys, however short they are.
    bool ILongRequests.IsLong(ReadOnlySpan<byte> request) =>
        !RequestFrame.IsPlainWrite(request) && !RequestFrame.IsFromMemory(request)
        && !RequestFrame.IsIdStatus(request);

    Growth IGrowingMachine.GrowthOf(ReadOnlySpan<byte> command)
    {
        using var copy = Packer.CopyOf(command);
        return RequestDecoder.Decode(copy.WrittenMemory) switch
        {
            WriteWithReminders write => new(GrowthOfWrite(write) + GrowthOfEdits(write.Edits.Span)),
            WriteEvents write => new(GrowthOfWrite(write)),
            StoreLargeDecision large => new(large.Decisions.Length),
            StoreAndErase last => new(last.Decisions.Length, MayUseSpare: true),
            StoreDecisions or ImportKeys => new(command.Length),
            ChangeReminders change => new(GrowthOfEdits(change.Edits.Span)),

            // May use the reserved space, because an actor must save a snapshot before it can delete events.
            StoreSnapshot => new(command.Length, MayUseSpare: true),
            ChangeCatalog => new(command.Length, MayUseSpare: true),
            ChangeMessages { Edits: var all } when MessageEdit.ReadAll(all.Span).Exists(HasError) =>
                new(command.Length, MayUseSpare: true),
            StageChunk chunk => new(Math.Max(command.Length, chunk.RemainingBytes), MayUseSpare: true),

            AdvanceId or ProbeWrite or RegisterProjection { Tag.IsEmpty: false } => new(command.Length),
            StoreOffset { Effects.Count: > 0 } => new(command.Length),
            ImportEvents import => new(import.Items.Length + (2 * import.CommandIds?.Length ?? 0)),
            ImportReminders or ImportProjections or ImportMarks or ImportViews => new(command.Length),

            // An event that is kept for a view is written again. The delete may still use the reserved space
            // if the views filter by tag, because it frees the events without those tags.
            DeleteEvents delete when _state?.Holds.Of(delete.Id) is [_, ..] holds =>
                new(command.Length, MayUseSpare: !holds.Exists(hold => hold.KeepsAllTags)),
            _ => new(0),
        };
    }

    /// <inheritdoc/>
    public ReadOnlyMemory<byte> Apply(in CommittedCommand command)
    {
        if (command.LossTime is { } now)
        {
            State.OnLoss(now, LeaderCommand.Decode(command.Body.Span)?.CommittedOffset);
            Feed?.OnReplaced();
            return default;
        }

        if (command.IsFromLeader && LeaderCommand.Decode(command.Body.Span) is { IsFromRestore: true } order)
        {
            State.OnRestored(order);
            return default;
        }

        JournalCommand request;
        try
        {
            request = CommandCheck.Decode(command.Body);
        }
        catch (InvalidDataException e)
        {
            // The leader accepted this command, so the leader must run a newer version or another machine.
            throw new UnknownCommandException($"The journal cannot apply a command: {e.Message}.", e);
        }

        // Level 1 is not raised here: its commands only raise the state's level if they store its new keys.
        if (FeatureLevelOf(command.Body.Span) is > 1 and var level) State.Counters.RaiseLevel(level);
        var reply = State.Apply(request, command.Time.UtcTicks);
        State.Purges.EndCommand(command.Time.UtcTicks);
        Feed?.OnApplied(request, reply);
        return ReplyCodec.Encode(reply);
    }

    /// <inheritdoc/>
    public void EndBatch(EntryId last) => State.EndBatch();

    /// <inheritdoc/>
    public bool NeedsView(ReadOnlySpan<byte> query) =>
        !RequestFrame.IsFromMemory(query) && !IsCheapStatus(query);

    /// <inheritdoc/>
    public ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query, IStateReader view)
    {
        ArgumentNullException.ThrowIfNull(view);
        return JournalReads.Answer(RequestDecoder.Decode(query), view);
    }

    /// <inheritdoc/>
    public ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query)
    {
        var request = RequestDecoder.Decode(query);
        if (request is PingJournal) return default;
        if (request is ReadIdStatus status)
        {
            using var items = new Packer();
            return AnswerCodec.Encode(State.Statuses.Read(status, items));
        }

        using var poll = BeginPoll(query, static () => { })
            ?? throw new InvalidDataException("the query needs a view of the state");
        return poll.Answer();
    }

    /// <inheritdoc/>
    public ILongPoll? BeginPoll(ReadOnlyMemory<byte> query, Action wake)
    {
        switch (RequestDecoder.Decode(query))
        {
            case PollReminders poll:
                return _reminderPolls.Begin(poll, wake);
            case PollErases poll:
                return _erasePolls.Begin(poll, wake);
            case PollSlices poll:
                var worker = new SlicePoll(poll, () => _state?.ProjectionTable, AnswerCodec.Encode);
                return _polls.Begin(worker.Query, worker, wake);
            case PollPage poll:
                if (_state is not null) JournalReads.RequireNoLoss(poll, _state.Counters.Gaps);
                return _polls.Begin(poll, PageReader.Instance, wake);
            default:
                return null;
        }
    }

    private bool IsCheapStatus(ReadOnlySpan<byte> query)
    {
        if (_state is null || !RequestFrame.IsIdStatus(query)) return false;

        try
        {
            using var copy = Packer.CopyOf(query);
            return RequestDecoder.Decode(copy.WrittenMemory) is ReadIdStatus status
                && _state.Statuses.IsCheap(status);
        }
        catch (InvalidDataException)
        {
            return false;   // An exception here would stop the server. On a view, only the query fails.
        }
    }

    private static bool HasError(MessageEdit edit) => edit.Error is not "";

    // A command's id is stored twice.
    private static int GrowthOfWrite(WriteEvents write) =>
        write.Events.Length + (2 * write.CommandId?.Length ?? 0);

    // Cancellations and acknowledgements count as no growth, so they are accepted on a full disk.
    private static int GrowthOfEdits(ReadOnlySpan<byte> edits) =>
        ReminderEdit.ReadAll(edits).Exists(edit => edit.Schedules) ? edits.Length : 0;

    private sealed class PageReader : IPollReader
    {
        public static readonly PageReader Instance = new();

        public byte[] Encode(Page page) => AnswerCodec.Encode(page);
    }
}
