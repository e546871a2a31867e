using System.Text;
using RaftAkka.Persistence.Decisions;
using RaftAkka.Persistence.Reminders;
using RaftAkka.Settings;

namespace RaftAkka.Persistence.Calls;

/// <summary>Finds the pending messages that the erase of an id drops, and words the warning.</summary>
internal sealed class DroppedMessages(JournalClient client, byte[] id)
{
    // This line may be the only trace of a lost message.
    private readonly MessageTally _tally = new() { NamedMax = 100 };
    private string? _whyUnlisted;

    /// <summary>A pending message that has reached its handler, and so does not count.</summary>
    public StoredReminder? Excepted { get; set; }

    public bool AreAllListed => _whyUnlisted is null;

    /// <summary>Null if the erase drops no message.</summary>
    public string? Warning
    {
        get
        {
            var erase = $"The erase of '{MessageText.Line(Encoding.UTF8.GetString(id))}'";
            var unlisted = "any pending messages that this aggregate has sent. They cannot be listed, "
                + $"because {_whyUnlisted}.";
            return (_tally.Count, _whyUnlisted) switch
            {
                (0, null) => null,
                (0, _) => $"{erase} drops {unlisted}",
                (_, null) => $"{erase} drops {_tally}.",
                _ => $"{erase} drops {_tally}. It also drops {unlisted}",
            };
        }
    }

    /// <summary>Counts a reminder that the erase cancels, if it is a message.</summary>
    public void AddCanceled(StoredReminder reminder) => Add(reminder);

    /// <summary>Call it after the cancels, or a message from the id to itself counts twice.</summary>
    public async Task AddSentAsync(CancellationToken token)
    {
        try
        {
            var sent = client.ListMessagesAsync(id, recipient: null, long.MaxValue, token);
            await foreach (var message in sent.ConfigureAwait(false)) Add(message);
        }
        catch (MessagesUnlistedException e)
        {
            if (await IsAggregateAsync(token).ConfigureAwait(false)) _whyUnlisted = e.Message;
        }
    }

    private void Add(StoredReminder message)
    {
        if ((message.Token, message.Due) != (Excepted?.Token, Excepted?.Due)) _tally.Add(message);
    }

    private async Task<bool> IsAggregateAsync(CancellationToken token)
    {
        var status = await client.QueryAsync(new ReadOutcomes(id, []), token).ConfigureAwait(false);
        return status.Revision > 0;
    }
}
