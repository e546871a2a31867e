using System.Text;
using RaftAkka.Client;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Reminders;
using RaftAkka.Persistence.Snapshots;

namespace RaftAkka.Persistence.Calls;

/// <summary>
/// Cancels the reminders that are addressed to an id before it is erased. The servers find those that the
/// id's writes have scheduled.
/// </summary>
internal sealed class ErasedReminders(JournalClient client, byte[] id)
{
    // So many fit a command, even with the longest names.
    private const int CancelsMax = 500;

    private readonly string _text = Encoding.UTF8.GetString(id);

    public async Task CancelAsync(CancellationToken token)
    {
        // Otherwise the recipient may only share its name with a mistyped id.
        if (await ListAsync(_text, token).AnyAsync(token).ConfigureAwait(false)
            && await HasStoredAsync(id, token).ConfigureAwait(false))
            await CancelAsync(_text, token).ConfigureAwait(false);

        foreach (var entity in EntityRecipient.Of(_text))
        {
            try
            {
                if (await HasRemindersOfIdAsync(entity, token).ConfigureAwait(false))
                    await CancelAsync(entity.ToString(), token).ConfigureAwait(false);
            }
            catch (NotPermittedException)
            {
                continue;   // A role that is limited to some names may still erase its ids.
            }
        }
    }

    // A canceled reminder cannot be brought back, so any sign that the entity has another id spares them all.
    private async Task<bool> HasRemindersOfIdAsync(EntityRecipient entity, CancellationToken token)
    {
        var hasAny = false;
        await foreach (var reminder in ListAsync(entity.ToString(), token).ConfigureAwait(false))
        {
            if (reminder.Writer is { } writer && writer != _text && entity.MayHave(writer)) return false;

            hasAny = true;
        }

        return hasAny && await HasStoredAsync(id, token).ConfigureAwait(false)
            && !await HasAnyStoredAsync(entity.LiteralIds, token).ConfigureAwait(false);
    }

    private async Task CancelAsync(string recipient, CancellationToken token)
    {
        await foreach (var some in ListAsync(recipient, token).Chunk(CancelsMax).ConfigureAwait(false))
        {
            var cancels =
                some.Select(one => new ReminderEdit(ReminderAction.Cancel, new(one.Recipient, one.Key)));
            var command = new ChangeReminders(ReminderEdit.Encode(cancels));
            await client.ExecuteAsync(command, token).ConfigureAwait(false);
        }
    }

    private IAsyncEnumerable<StoredReminder> ListAsync(string recipient, CancellationToken token) =>
        Encoding.UTF8.GetByteCount(recipient) > JournalLimits.ReminderNameBytesMax
            ? AsyncEnumerable.Empty<StoredReminder>()
            : client.ListRemindersAsync(new StoredReminder(recipient, Key: "").Name(), long.MaxValue, token);

    private async Task<bool> HasAnyStoredAsync(string[] ids, CancellationToken token)
    {
        foreach (var other in ids)
        {
            try
            {
                if (await HasStoredAsync(Encoding.UTF8.GetBytes(other), token).ConfigureAwait(false))
                    return true;
            }
            catch (NotPermittedException)
            {
                continue;   // An application with this role cannot have an entity with that id.
            }
        }

        return false;
    }

    // Whether an id has a snapshot, or has ever had events.
    private async Task<bool> HasStoredAsync(byte[] name, CancellationToken token)
    {
        var snapshot = new FindSnapshot(name, new SnapshotRange(From: 0, To: long.MaxValue));
        return (await client.ReadAsync(Source.Id, name, 0, 0, token).ConfigureAwait(false)).Head > 0
            || (await client.GapsAsync(token, name).ConfigureAwait(false)).ErasedAt > 0
            || (await client.QueryAsync(snapshot, token).ConfigureAwait(false)).Header is not null;
    }
}
