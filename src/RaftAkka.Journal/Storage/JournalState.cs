using RaftAkka.Persistence.Catalog;
using RaftAkka.Persistence.Copying;
using RaftAkka.Persistence.Decisions;
using RaftAkka.Persistence.Erasing;
using RaftAkka.Persistence.Events;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Projections;
using RaftAkka.Persistence.Reminders;
using RaftAkka.Persistence.Snapshots;
using RaftAkka.Persistence.State;
using RaftAkka.Persistence.Views;
using RaftAkka.Persistence.Wire;
using RaftAkka.Protocol.Engines;
using RaftAkka.Protocol.Entries;

namespace RaftAkka.Persistence.Storage;

/// <summary>
/// An opened state, with everything that is cached from it. Dispatches each command to its feature's handler.
/// </summary>
internal sealed class JournalState
{
    private readonly IStateWriter _state;
    private readonly Polls _polls;
    private readonly ImportLock _importLock;
    private readonly EventCommands _events;
    private readonly SnapshotCommands _snapshots;
    private readonly Losses _losses;
    private readonly Erasures _erasures;
    private readonly RepeatedErases _repeatedErases;
    private readonly ErasedKeys _erasedKeys;
    private readonly IdTable _ids;
    private readonly ImportCommands _import;
    private readonly ReminderTable _reminderTable;
    private readonly ReminderCommands _reminders;
    private readonly MessageCommands _messages;
    private readonly PauseCommands _pauses;
    private readonly ProjectionCommands _projections;
    private readonly ProjectionFeed _feed;
    private readonly KeptEvents _kept;
    private readonly ViewCommands _views;
    private readonly ViewPairs _viewPairs;
    private readonly DecisionCommands _decisions;
    private readonly KeyCopies _keyCopies;
    private readonly CatalogTable _catalog;

    public JournalState(IStateWriter state, Polls polls, ReminderPolls reminderPolls, ErasePolls erasePolls)
    {
        _state = state;
        _polls = polls;
        Counters = Counters.Read(state);
        Purges = new PurgeTable(state, Counters);
        _importLock = new ImportLock(state);
        var ids = _ids = new IdTable(state, Counters);
        var commandIds = new CommandIdTable(state, Counters);
        Statuses = new CachedStatuses(state, Counters, ids, _importLock);
        var outcomes = new OutcomeTable(state, Counters);
        _events = new EventCommands(
            state, Counters, ids, commandIds, polls, hasDecisions: id => outcomes.HeadOf(id).Revision > 0);
        _snapshots = new SnapshotCommands(state, Counters, ids);
        _losses = new Losses(state, Counters, ids, _events, _snapshots.Renumber);
        _reminderTable = new ReminderTable(state, Counters, reminderPolls);
        _messages = new MessageCommands(state, _reminderTable, Purges.OnErased);
        _reminders = new ReminderCommands(state, Counters, _reminderTable, ids, _events, _messages);
        var erasedKeys = _erasedKeys = new ErasedKeys(state, outcomes);
        _decisions = new DecisionCommands(
            Counters, ids, commandIds, outcomes, _events, _losses, _reminders, state,
            new MessageIdentities(state, Counters), erasedKeys);
        _keyCopies = new KeyCopies(state, Counters, ids, outcomes);
        ProjectionTable = new ProjectionTable(state, Counters, polls);
        var effects = new EffectWriter(state, Counters, ids, _events, _losses, _reminders);
        _feed = new ProjectionFeed(state, Counters, ProjectionTable, polls);
        _projections = new ProjectionCommands(state, Counters, ProjectionTable, effects, _feed);
        _pauses = new PauseCommands(state, _reminderTable, ProjectionTable, _projections);
        var holds = Holds = new HoldTable(state);
        var notices = new EraseNotices(state, holds);
        _kept = new KeptEvents(state, holds);
        _views = new ViewCommands(state, Counters, holds, _kept, notices);
        _viewPairs = new ViewPairs(state, Counters, _importLock, holds, _kept);
        _erasures = new Erasures(
            state, Counters, ids, _events, polls, _snapshots, _reminderTable, ProjectionTable, _kept,
            notices, erasePolls, outcomes, erasedKeys, Purges, _feed);
        _repeatedErases = new RepeatedErases(state, Counters, ids, _erasures);
        _catalog = new CatalogTable(state, Counters);
        _import = new ImportCommands(
            state, Counters, _importLock, ids, commandIds, _events, polls, ProjectionTable, _catalog);

        ProjectionTable.Load();
        polls.OnOpened(Counters);
        reminderPolls.OnOpened(state);
        erasePolls.OnOpened(Counters);
    }

    public Counters Counters { get; }

    public ProjectionTable ProjectionTable { get; }

    public HoldTable Holds { get; }

    public PurgeTable Purges { get; }

    public CachedStatuses Statuses { get; }

    /// <param name="command">A valid command.</param>
    /// <param name="now">Its time in the log, in ticks.</param>
    public JournalReply Apply(JournalCommand command, long now)
    {
        _feed.BeginCommand(now);
        // Convert the old erase: a tool of 0.8.0 can still connect, and its erase must not drop sent messages
        // or forget idempotency keys.
        if (command is EraseId old && Counters.HasCatalog) command = old.ToErase();

        _snapshots.Expire(now);
        if (RefusalOf(command) is { } refusal) return refusal;

        var lastId = Counters.LastId;
        var reply = Dispatch(command, now);
        _reminderTable.EndCommand();
        if (command is EndImport) Purges.OnFilesReplaced();
        if (Counters.LastId > lastId) _polls.OnIdAdded();
        return reply;
    }

    /// <inheritdoc cref="Losses.AddGap"/>
    public void OnLoss(long now, long? committed)
    {
        var ticks = DateTime.UnixEpoch.Ticks + (Math.Min(now, Gaps.OffsetMax) * TimeSpan.TicksPerMicrosecond);
        _feed.BeginCommand(ticks);
        _polls.OnOpened(Counters);
        var (gap, moved) = _losses.AddGap(now, committed ?? Counters.LastOffset, _feed.OffsetsAfter);
        _projections.OnLoss(gap, moved);
        _ids.ForgetErases();
        _views.OnLoss(gap);
        _repeatedErases.OnLoss();
        _reminderTable.EndCommand();
        Purges.OnFilesReplaced();
        Purges.EndCommand(ticks);
    }

    /// <summary>
    /// Applies a command that a restore has appended to the log. It adopts feature level 7, even if the
    /// servers hold that back, because release 0.8.0 would ignore a pause.
    /// </summary>
    public void OnRestored(LeaderCommand command)
    {
        Counters.RaiseLevel(RequestFrame.LevelOfCatalog);
        _feed.BeginCommand(now: 0);   // It erases nothing before the loss.
        _catalog.Adopt();
        if (command.Kind == LeaderCommandKind.RepeatErase)
            BackedUpErases.Apply(command.Data, _repeatedErases, _erasedKeys);
        else
            _pauses.PauseAfterRestore(
                command.Kind == LeaderCommandKind.PauseCopy ? PauseCause.Copy : PauseCause.Restore);
    }

    public void EndBatch() => Counters.WriteIfChanged(_state);

    // The refusals for what other features have done: an erase, a loss, or an import.
    private JournalRefusal? RefusalOf(JournalCommand command)
    {
        if (command is ActorCommand ofActor)
        {
            if (_erasures.IsOutdated(ofActor)) return new HistoryErased(Counters.LastOffset);
            if (_losses.Check(ofActor) is { } refusal) return refusal;
        }

        return command switch
        {
            // An import stores the erase marks before the snapshots, and a snapshot may be ahead of its
            // events. So skip the erase checks.
            StageChunk or StoreSnapshot when _importLock.IsHeld && Counters.HasCatalog => null,
            ImportMarks when !_importLock.IsHeld => new NotImporting(),
            WriteEvents write when _erasures.HasErased(write.Id.Span, write.Known) => new WriterConflict(0),
            StageChunk stage when _erasures.HasErased(stage.Id.Span, stage.Known) => new UploadGone(),
            StoreSnapshot { KnownOffset: null } save when _erasures.HasErased(save.Id.Span, save.SequenceNr)
                => new UploadGone(),
            WriteEvents or ChangeReminders or ClaimReminders or ViewCommand when _importLock.IsHeld =>
                new ImportUnfinished(),
            ProjectionCommand when _importLock.IsHeld => new UnknownProjection(),
            StoreDecisions or ChangeMessages or PauseDeliveries when _importLock.IsHeld =>
                new ImportUnfinished(),
            EraseWithRecipients when _importLock.IsHeld => new ImportUnfinished(),
            ImportReminders or ImportKeys or ImportPauses when !_importLock.IsHeld => new NotImporting(),
            _ => null,
        };
    }

    private JournalReply Dispatch(JournalCommand command, long now) => command switch
    {
        WriteWithReminders write => _reminders.Write(write, now),
        WriteEvents write => _events.Write(write),
        StoreAndErase write => _decisions.Store(write, now) is JournalRefusal refusal
            ? refusal
            : _erasures.EraseUnconditionally(write.ToErase()),
        StoreDecisions write => _decisions.Store(write, now),
        DeleteEvents delete => Delete(delete),
        AdvanceId advance => _events.Advance(advance.Id.Span, advance.To),
        StageChunk stage => _snapshots.Stage(stage, now),
        StoreSnapshotAhead save => _snapshots.SaveAhead(save),
        StoreSnapshot save => _snapshots.Save(save),
        RemoveSnapshots remove => _snapshots.Delete(remove),
        ChangeReminders change => _reminders.Change(change.Edits.Span, now),
        ClaimReminders claim => _reminders.Claim(claim, now),
        ChangeMessages change => _messages.Change(change, now),
        PauseDeliveries pause => _pauses.Apply(pause, now),
        ImportPauses import => _pauses.Import(import),
        PauseProjection pause => _pauses.Pause(pause, now),
        RegisterProjection register => _pauses.Register(register, now),
        ProjectionCommand ofProjection => _projections.Apply(ofProjection, now),
        ViewCommand ofView => _views.Apply(ofView, now),
        EraseId erase => _erasures.Erase(erase),
        EraseWithRecipients erase => _erasures.Erase(erase, now),
        ContinueErasing => _erasures.Continue(),
        EndPurge end => Purges.End(end, now),
        ImportEvents import => _import.Import(import),
        ImportReminders import => _reminders.Change(import.Edits.Span, now),
        ImportProjections import => _import.Import(import),
        ImportViews import => _viewPairs.Import(import),
        ImportKeys import => _keyCopies.Import(import),
        ImportMarks import => MarkCopies.Import(import, _state, _ids, Counters.LastOffset),
        EndImport end => _import.End(end),
        AdoptCatalog => _catalog.Adopt(),
        ChangeCatalog change => _catalog.Change(change),
        AdoptRules or AdoptHeaders => Done.Instance,

        // A probe is encoded as an empty chunk, which every release rejects.
        ProbeWrite => new UploadGone(),
        _ => throw new ArgumentException($"{command.GetType().Name} has no handler.", nameof(command)),
    };

    private JournalReply Delete(DeleteEvents delete)
    {
        var missed = new UnhandledEvents(_state, Counters, ProjectionTable, Slices.OfId(delete.Id.Span), []);
        var reply = _events.Delete(delete, missed, _kept);
        missed.Store();
        return reply;
    }
}
