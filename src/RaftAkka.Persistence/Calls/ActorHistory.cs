using System.Runtime.CompilerServices;
using System.Text;
using Akka.Actor;
using Akka.Persistence;
using RaftAkka.AkkaInternals;
using RaftAkka.Persistence.Events;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Snapshots;

namespace RaftAkka.Persistence.Calls;

/// <summary>
/// Tracks what one persistent actor has read and written since its recovery. The actor's requests carry this
/// information, so they fail if an erasure, a restore or a forced recovery has removed any of its events,
/// even if another actor has reused the sequence numbers. Its deletes also fail if its last snapshot is lost,
/// because they rely on that snapshot. Akka does not pass the actor to a plugin's methods, so the history
/// flows with the call in an <c>AsyncLocal</c>.
/// </summary>
internal sealed class ActorHistory(string id)
{
    private static readonly ConditionalWeakTable<IActorRef, ActorHistory> ByActor = [], Loading = [];
    private static readonly AsyncLocal<ActorHistory?> Caller = new();

    private readonly string _id = id;
    private readonly byte[] _name = Encoding.UTF8.GetBytes(id);
    private readonly Lock _changing = new();
    private JournalClient? _journal;
    private long _offset;
    private long _highest;
    private long _snapshot;

    // The offset of the last event that the actor has read; null if it has written an event since.
    private long? _lastEventOffset;
    private long _recoveredSnapshot;
    private SnapshotLoad _load;
    private bool _doubtsSnapshot;
    private bool _hasSavedSnapshot;

    private enum SnapshotLoad
    {
        /// <summary>The actor has not requested a snapshot from a RaftAkka snapshot store.</summary>
        None,

        /// <summary>The actor's recovery has bounds, so it may skip a snapshot.</summary>
        Bounded,

        /// <summary>
        /// The actor has requested the newest snapshot. With <c>snapshot-is-optional</c>, it recovers even if
        /// that load fails.
        /// </summary>
        Asked,

        Newest,
    }

    public string Id => _id;

    /// <summary>Whether the recovery began with the newest snapshot, or found that there is none.</summary>
    public bool HasNewestSnapshot => _load == SnapshotLoad.Newest;

    /// <summary>Whether the actor's next sequence number may be at or below a stored snapshot's.</summary>
    public bool MayHaveSkippedSnapshot => _load is SnapshotLoad.Bounded or SnapshotLoad.Asked;

    /// <summary>Null unless the actor has loaded a snapshot from a RaftAkka snapshot store.</summary>
    public JournalAtLoad? Loaded { get; set; }

    /// <summary>
    /// Whether this is the persistent actor's first snapshot load, which begins its recovery. Only that load
    /// prefetches events: a running actor may load snapshots too, and events prefetched then would be stale
    /// at its restart.
    /// </summary>
    public bool IsFirstRecovery { get; private init; }

    /// <summary>Completes when all messages of the actor's latest replay are in its mailbox.</summary>
    public Task Replay { get; set; } = Task.CompletedTask;

    /// <summary>The actor; null until it asks the journal for its events.</summary>
    public IActorRef? Actor { get; private set; }

    /// <summary>A snapshot with a later timestamp than this was saved by another writer.</summary>
    public long SnapshotTicks { get; private set; } = DateTimeOffset.UtcNow.Ticks;

    /// <summary>
    /// Handles a message to a plugin, with <c>Current</c> set to the sending actor's history.
    /// </summary>
    public static bool Receive(object message, IActorRef sender, Func<bool> receive)
    {
        var actor = message switch
        {
            ReplayMessages replay => replay.PersistentActor,
            WriteMessages write => write.PersistentActor,
            DeleteMessagesTo delete => delete.PersistentActor,
            _ => sender,
        } ?? ActorRefs.Nobody;
        ByActor.TryGetValue(actor, out var history);
        if (message is LoadSnapshot load)
        {
            var isFirst = history is null && !Loading.TryGetValue(actor, out _)
                && typeof(Eventsourced).IsAssignableFrom(ActorTree.PropsOf(actor)?.Type);
            var isBounded = load.ToSequenceNr < long.MaxValue
                || !SnapshotSelectionCriteria.Latest.Equals(load.Criteria);
            history = new ActorHistory(load.PersistenceId)
            {
                IsFirstRecovery = isFirst,
                Replay = history?.Replay ?? Task.CompletedTask,
                _load = isBounded ? SnapshotLoad.Bounded : SnapshotLoad.Asked,
            };
            Loading.AddOrUpdate(actor, history);
        }

        if (message is ReplayMessages { PersistenceId: var name } recovery)
        {
            if (!Loading.Remove(actor, out history) || history._id != name) history = new(name);
            else history._snapshot = recovery.FromSequenceNr - 1;
            history._recoveredSnapshot = recovery.FromSequenceNr - 1;
            history.Actor = actor;
            ByActor.AddOrUpdate(actor, history);
        }

        Caller.Value = history;
        try
        {
            return receive();
        }
        finally
        {
            Caller.Value = null;
        }
    }

    /// <summary>The history of the actor whose message a plugin is handling.</summary>
    public static ActorHistory? Current => Caller.Value;

    /// <summary>The calling actor's history; null if no actor of this journal and id is calling.</summary>
    public static ActorHistory? Of(JournalClient journal, ReadOnlySpan<byte> id) =>
        Caller.Value?.IfAbout(journal, id);

    /// <summary>The history of an actor's latest recovery; null if it has had none.</summary>
    public static ActorHistory? OfActor(IActorRef? actor) =>
        actor is not null && ByActor.TryGetValue(actor, out var history) ? history : null;

    /// <summary>Returns this history, or null if it belongs to another journal or persistence id.</summary>
    public ActorHistory? IfAbout(JournalClient journal, ReadOnlySpan<byte> id) =>
        (_journal ?? journal) == journal && id.SequenceEqual(_name) ? this : null;

    /// <summary>The <see cref="ActorCommand.KnownOffset"/>; null before the recovery's first page.</summary>
    public long? Offset
    {
        get
        {
            lock (_changing) return _journal is null ? null : _offset;
        }
    }

    /// <summary>
    /// The sequence number of the actor's last event; null before the recovery's first page.
    /// </summary>
    public long? Highest
    {
        get
        {
            lock (_changing) return _journal is null ? null : _highest;
        }
    }

    /// <summary>
    /// The highest sequence number that the actor's state includes, from the journal or from its snapshot.
    /// After a rejected event, the actor's own counter is higher. Null before the recovery's first page.
    /// </summary>
    public long? Known => Highest is { } highest ? Math.Max(highest, _recoveredSnapshot) : null;

    /// <summary>
    /// The highest sequence number that the actor's writes may require the journal to have. A snapshot in the
    /// same journal does not count, because it can be ahead of the events. A snapshot in another store
    /// counts, because it may include events that the journal has lost.
    /// </summary>
    public long? RequiredMax => HasSnapshotOfJournal ? Highest : Known;

    /// <summary>Null unless the actor recovered from a snapshot in this journal and has no events.</summary>
    public LoneSnapshot? LoneSnapshot =>
        HasSnapshotOfJournal && Highest == 0 ? new(_journal!, this, _name, _recoveredSnapshot) : null;

    /// <summary>Whether the actor has loaded or saved a snapshot in this journal and has no events.</summary>
    public bool HasOnlySnapshots => Highest == 0 && (_hasSavedSnapshot || Loaded?.Journal == _journal);

    // An erase does not remove the snapshots of another store.
    private bool HasSnapshotOfJournal => _recoveredSnapshot > 0 && Loaded?.Journal == _journal;

    /// <summary>Call when the snapshot store has an answer for the actor.</summary>
    public void OnLoaded()
    {
        if (_load == SnapshotLoad.Asked) _load = SnapshotLoad.Newest;
    }

    /// <summary>Call with each snapshot that the actor loads, or tries to save.</summary>
    public void OnSnapshot(long ticks) => SnapshotTicks = Math.Max(SnapshotTicks, ticks);

    public void OnRead(JournalClient journal, Page page)
    {
        lock (_changing)
        {
            if (_journal is null) (_journal, _offset, _highest) = (journal, page.LastOffset, page.Head);
            if (page.Reached == _highest && page.LastPosition() is { } offset) _lastEventOffset = offset;
        }
    }

    /// <summary>Sends a command with the actor's <see cref="Offset"/>, which it must have.</summary>
    /// <exception cref="WriterConflictException">
    /// The journal has lost events that the actor has seen.
    /// </exception>
    public async Task<JournalReply> ExecuteAsync(ActorCommand command, CancellationToken token)
    {
        var stamped = command with { KnownOffset = Offset!.Value };
        if (_doubtsSnapshot && command is DeleteEvents or RemoveSnapshots)
            await CheckSnapshotAsync().ConfigureAwait(false);
        var reply = await _journal!.SendAsync(stamped, this, token).ConfigureAwait(false);
        return await SettleAsync(stamped, reply, token).ConfigureAwait(false);
    }

    /// <summary>
    /// Updates the history from the reply to a command that carried the actor's <see cref="Offset"/>. Resends
    /// the command if the journal's history has changed but still includes everything the actor has seen.
    /// </summary>
    /// <exception cref="WriterConflictException">
    /// The journal has lost events that the actor has seen.
    /// </exception>
    public async ValueTask<JournalReply> SettleAsync(
        ActorCommand sent, JournalReply reply, CancellationToken token)
    {
        var offset = sent.KnownOffset!.Value;
        if (reply is HistoryLost lost) await RequireSameEventsAsync(offset, lost).ConfigureAwait(false);
        lock (_changing)
        {
            if (reply is Done) OnStored(sent);
            if (reply is not HistoryChanged changed) return reply;

            // Skip this if a concurrent call of the same actor has already accepted the change.
            if (_offset == offset) Accept(changed);
        }

        return await ExecuteAsync(sent, token).ConfigureAwait(false);
    }

    // If the actor started during the period that the journal has lost, its id may have been erased and
    // reused in that period. The surviving events can then be different events with the same sequence
    // numbers.
    private async Task RequireSameEventsAsync(long offset, HistoryLost lost)
    {
        if (Highest is not (> 0 and var highest) || highest > lost.Survived) return;

        var gaps = await _journal!.GapsAsync(CancellationToken.None, _name).ConfigureAwait(false);
        if (gaps.ThatTook(offset, Source.All) is null) return;
        if (_lastEventOffset is { } last && gaps.ThatTook(last, Source.All) is null) return;

        throw WriterConflictException.AfterDoubtfulLoss(_id, lost.Survived);
    }

    private void Accept(HistoryChanged changed)
    {
        if (_highest > changed.Survived)
            throw changed is HistoryErased
                ? WriterConflictException.AfterErase(_id, _highest)
                : WriterConflictException.AfterLoss(_id, _highest, changed.Survived);

        if (changed is HistoryErased && (HasSnapshotOfJournal || HasOnlySnapshots))
            throw WriterConflictException.AfterErase(_id, _recoveredSnapshot);

        // A snapshot can be ahead of the events. If it is lost, another writer can use its number.
        if (changed is HistoryLost && _recoveredSnapshot > changed.Survived)
            throw WriterConflictException.AfterSnapshotAhead(_id, _recoveredSnapshot, changed.Survived);

        _offset = changed.LastOffset;
        _doubtsSnapshot = _snapshot > 0;
    }

    private async Task CheckSnapshotAsync()
    {
        var query = new FindSnapshot(_name, new SnapshotRange(From: _snapshot, To: long.MaxValue));
        if ((await _journal!.QueryAsync(query, CancellationToken.None).ConfigureAwait(false)).Header is null)
            throw WriterConflictException.AfterLostSnapshot(_id, _snapshot, _highest);

        _doubtsSnapshot = false;
    }

    private void OnStored(ActorCommand command)
    {
        if (command is StoreSnapshot snapshot) (_snapshot, _hasSavedSnapshot) = (snapshot.SequenceNr, true);
        if (command is not WriteEvents write) return;

        _lastEventOffset = null;
        for (var events = new Unpacker(write.Events.Span); events.HasMore;)
            _highest = EventFields.Read(ref events).SequenceNr;
    }
}
