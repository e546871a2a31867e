using System.Text;
using RaftAkka.Client;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Reminders;
using RaftAkka.Persistence.Snapshots;

namespace RaftAkka.Persistence.Calls;

/// <summary>Asks a sharded entity for its persistence id. Returns null if it does not tell one.</summary>
internal delegate Task<string?> EntityIdQuery(EntityRecipient entity, CancellationToken token);

/// <summary>
/// Cancels the reminders that are addressed to an id before it is erased. The servers find those that the
/// id's writes have scheduled.
/// </summary>
internal sealed class ErasedReminders(JournalClient client, byte[] id)
{
    // So many fit a command, even with the longest names.
    private const int CancelsMax = 500;

    private readonly string _text = Encoding.UTF8.GetString(id);
    private readonly List<KeptReminders> _kept = [];
    private IEraseWait? _wait;

    // The recipient whose messages have all arrived. A further one is newer than the erase, and stays. The
    // reminders that it has scheduled are left to the servers, because the second wait may fail the erase.
    private string? _drained;
    private bool _hasCanceled;

    public NamedRecipient? Named { get; init; }

    /// <summary>The classes of aggregates that run here. The tool knows none.</summary>
    public IEnumerable<AggregateNaming> Aggregates { get; init; } = [];

    /// <summary>Null where no entity can be asked.</summary>
    public EntityIdQuery? AskEntity { get; init; }

    /// <summary>The number of reminders that <see cref="Named"/> has lost.</summary>
    public long CanceledOfNamed { get; private set; }

    public IReadOnlyList<KeptReminders> Kept => _kept;

    /// <summary>The pending messages that the cancels and the erase itself drop.</summary>
    public DroppedMessages Dropped { get; } = new(client, id);

    /// <summary>Whether the id is that of an aggregate whose messages the erase has waited for.</summary>
    public bool HasWaited => _wait is not null;

    public async Task CancelAsync(CancellationToken token)
    {
        // The wait may fail the erase, which must then have removed nothing.
        foreach (var naming in Aggregates)
        {
            if (naming.OwnerOf(_text) is not { } owner || naming.NewEraseWait is null) continue;

            _wait = naming.NewEraseWait(owner.EntityId);
            Dropped.Excepted = _wait.InHandler;
            if (await _wait.RunAsync(_hasCanceled, token).ConfigureAwait(false))
                _drained = owner.ToString();
        }

        if (Named is (var journal, var name))
            CanceledOfNamed = await CancelAllAsync(journal, name, token).ConfigureAwait(false);

        foreach (var naming in Aggregates)
            if (naming.OwnerOf(_text) is { } owner)
                await CancelAllAsync(client, owner.ToString(), token).ConfigureAwait(false);

        // Otherwise the recipient may only share its name with a mistyped id.
        if (await ListAsync(client, _text, token).AnyAsync(token).ConfigureAwait(false)
            && await HasStoredAsync(token).ConfigureAwait(false))
            await CancelAllAsync(client, _text, token).ConfigureAwait(false);

        await CancelConfirmedAsync(EntityRecipient.CandidatesFor(_text), AskEntity, token)
            .ConfigureAwait(false);

        // An aggregate that runs elsewhere cannot be asked, so its reminders are only reported.
        await CancelConfirmedAsync(EntityRecipient.AggregateCandidatesFor(_text), ask: null, token)
            .ConfigureAwait(false);

        // During the cancels, a reminder or a new message may have made the aggregate send further messages.
        if (_drained is null || !await _wait!.RunAsync(_hasCanceled, token).ConfigureAwait(false))
            await Dropped.AddSentAsync(token).ConfigureAwait(false);
    }

    private async Task<long> CancelAllAsync(JournalClient journal, string recipient, CancellationToken token)
    {
        var count = 0L;
        var pending = ListAsync(journal, recipient, token)
            .Where(one => recipient != _drained || !(MessageKeys.IsMessage(one.Key) || one.Writer == _text));
        await foreach (var some in pending.Chunk(CancelsMax).ConfigureAwait(false))
        {
            _hasCanceled = true;
            foreach (var one in some) Dropped.AddCanceled(one);
            var cancels =
                some.Select(one => new ReminderEdit(ReminderAction.Cancel, new(one.Recipient, one.Key)));
            var command = new ChangeReminders(ReminderEdit.Encode(cancels));
            if (await journal.ExecuteAsync(command, token).ConfigureAwait(false) is RemindersChanged changed)
                count += changed.Found;
        }

        return count;
    }

    private static IAsyncEnumerable<StoredReminder> ListAsync(
        JournalClient journal, string recipient, CancellationToken token) =>
        Encoding.UTF8.GetByteCount(recipient) > JournalLimits.ReminderNameBytesMax
            ? AsyncEnumerable.Empty<StoredReminder>()
            : journal.ListRemindersAsync(new StoredReminder(recipient, Key: "").Name(), long.MaxValue, token);

    private async Task CancelConfirmedAsync(
        IEnumerable<EntityRecipient> candidates, EntityIdQuery? ask, CancellationToken token)
    {
        foreach (var candidate in candidates)
        {
            try
            {
                await CancelIfConfirmedAsync(candidate, ask, token).ConfigureAwait(false);
            }
            catch (NotPermittedException)
            {
                continue;   // A role that is limited to some names may still erase its ids.
            }
        }
    }

    private async Task CancelIfConfirmedAsync(
        EntityRecipient candidate, EntityIdQuery? ask, CancellationToken token)
    {
        // The question starts the entity, so skip it if the servers will remove all its reminders anyway.
        var recipient = candidate.ToString();
        var keys = await ListAsync(client, recipient, token)
            .Where(reminder => reminder.Writer != _text).Select(reminder => reminder.Key)
            .ToListAsync(token).ConfigureAwait(false);
        if (keys.Count == 0) return;

        // An id without stored data may be mistyped, so do not start its entity by asking it. Where nobody is
        // asked, report the reminders anyway: one of them may be the first message to that id.
        if (ask is not null && !await HasStoredAsync(token).ConfigureAwait(false)) return;

        var told = ask is null ? null : await ask(candidate, token).ConfigureAwait(false);
        if (told is null) _kept.Add(new KeptReminders(candidate, keys));
        else if (told == _text) await CancelAllAsync(client, recipient, token).ConfigureAwait(false);
    }

    // Whether the id has a snapshot, or has ever had events.
    private async Task<bool> HasStoredAsync(CancellationToken token)
    {
        var snapshot = new FindSnapshot(id, new SnapshotRange(From: 0, To: long.MaxValue));
        return (await client.ReadAsync(Source.Id, id, 0, 0, token).ConfigureAwait(false)).Head > 0
            || (await client.GapsAsync(token, id).ConfigureAwait(false)).ErasedAt > 0
            || (await client.QueryAsync(snapshot, token).ConfigureAwait(false)).Header is not null;
    }
}
