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

    public async Task CancelAsync(CancellationToken token)
    {
        var text = Encoding.UTF8.GetString(id);
        await CancelAsync(text, otherOwners: [], token).ConfigureAwait(false);
        foreach (var entity in EntityRecipient.Of(text))
        {
            try
            {
                await CancelAsync(entity.ToString(), entity.LiteralIds, token).ConfigureAwait(false);
            }
            catch (NotPermittedException)
            {
                continue;   // A role that is limited to some names may still erase its ids.
            }
        }
    }

    private async Task CancelAsync(string recipient, string[] otherOwners, CancellationToken token)
    {
        if (Encoding.UTF8.GetByteCount(recipient) > JournalLimits.ReminderNameBytesMax) return;

        var prefix = new StoredReminder(recipient, Key: "").Name();
        var pending = client.ListRemindersAsync(prefix, long.MaxValue, token);
        await foreach (var some in pending.Chunk(CancelsMax).ConfigureAwait(false))
        {
            // Otherwise the recipient may only share its name with a mistyped id.
            if (!await HasStoredAsync(id, token).ConfigureAwait(false)) return;
            if (await HasAnyStoredAsync(otherOwners, token).ConfigureAwait(false)) return;

            var cancels =
                some.Select(one => new ReminderEdit(ReminderAction.Cancel, new(one.Recipient, one.Key)));
            var command = new ChangeReminders(ReminderEdit.Encode(cancels));
            await client.ExecuteAsync(command, token).ConfigureAwait(false);
        }
    }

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
