using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Reminders;
using RaftAkka.Tool.Cli;
using RaftAkka.Tool.Output;

namespace RaftAkka.Persistence.Server;

/// <summary>
/// Cancels the reminders that <c>reminders cancel</c> has selected. The journal stores a message as a
/// reminder, but an operator who clears timers does not expect to lose a payment with them.
/// </summary>
internal sealed class ReminderCanceler(VerbRun run, ToolConsole console)
{
    // So many fit a command, even with the longest names.
    private const int CancelsMax = 500;

    /// <summary>The number of canceled reminders, including messages.</summary>
    public long Count { get; private set; }

    /// <summary>The messages among them.</summary>
    public long MessageCount { get; private set; }

    /// <summary>Cancels the selection without a warning, because the user has named the key.</summary>
    public async Task CancelByKeyAsync(IAsyncEnumerable<StoredReminder> selection)
    {
        await foreach (var some in selection.Chunk(CancelsMax)) await CancelAsync(some);
    }

    /// <summary>Cancels the selection, and warns of the messages in it.</summary>
    public async Task CancelAllAsync(IAsyncEnumerable<StoredReminder> selection)
    {
        var dropped = new MessageTally();
        try
        {
            await foreach (var some in selection.Chunk(CancelsMax))
            {
                await CancelAsync([.. some.Where(one => !MessageKeys.IsMessage(one.Key))]);
                var messages = Array.FindAll(some, one => MessageKeys.IsMessage(one.Key));
                foreach (var message in messages) dropped.Add(message);
                MessageCount += await CancelAsync(messages);
            }
        }
        finally
        {
            if (dropped.Count > 0)
                console.Warn([$"The cancel drops {dropped}. To spare messages, pass --keep-messages."]);
        }
    }

    /// <summary>Asks the user on a terminal, if the selection has messages.</summary>
    /// <returns>Whether it has any, so that the user has agreed to lose them.</returns>
    /// <exception cref="ToolException">The user has not agreed.</exception>
    public async Task<bool> ConfirmMessagesAsync(IAsyncEnumerable<StoredReminder> selection)
    {
        var pending = new MessageTally();
        await foreach (var reminder in selection) pending.Add(reminder);
        if (pending.Count == 0) return false;

        // Standard output is the stream that is known to be a terminal.
        console.Out.WriteLine($"This also cancels {pending}. A canceled message never arrives.");
        console.Out.Write("Type 'yes' to continue: ");
        using var input = new StreamReader(console.In, leaveOpen: true);
        return await Task.Run(input.ReadLine).WaitAsync(run.Stop) == "yes" ? true : throw ToolException.Usage(
            "Nothing was canceled. To cancel only the reminders that are no messages, pass --keep-messages.");
    }

    private async Task<long> CancelAsync(StoredReminder[] reminders)
    {
        if (reminders is []) return 0;

        var command = new ChangeReminders(ReminderEdit.Encode(reminders.Select(
            one => new ReminderEdit(ReminderAction.Cancel, new StoredReminder(one.Recipient, one.Key)))));
        if (await run.Journal.ExecuteAsync(command, run.Stop) is not RemindersChanged changed)
            throw ToolException.Failed(
                "An import into the journal is unfinished. Run it to its end, and cancel again.");

        Count += changed.Found;
        return changed.Found;
    }
}
