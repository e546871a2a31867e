using RaftAkka.Client;
using RaftAkka.JournalTesting;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Queries;
using RaftAkka.TestKit;

namespace RaftAkka.Cluster.Tests.Aggregates.Banking;

/// <summary>
/// Backs up, restores, and retries parked messages. In an operated seed, it also parks, drops, pauses and
/// resumes at random. After the faults, it lets all messages run.
/// </summary>
internal sealed class BankOperator(BankJudge judge, BankWeather weather, Func<bool> isBankOpen)
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(150);

    public async Task RunAsync(SimulatedUser user)
    {
        var journal = new JournalClient(user.Client);
        var messages = new MessageClient(() => journal);
        do
        {
            await user.DelayAsync(Pause);
            try
            {
                if (user.Stopping.IsCancellationRequested) await ReleaseAllAsync(messages);
                else if (user.Random.Next(5) == 0) await BackUpOrRestoreAsync(user);
                else if (weather.IsOperated) await ActAsync(user, messages);
                else if (user.Random.Next(3) == 0) await RetryParkedAsync(messages);
            }
            catch (Exception e) when (e is RaftClientException or KeyNotFoundException)
            {
                judge.Seen.Add("failed action");
            }
        }
        while (isBankOpen());
    }

    private static async Task ReleaseAllAsync(MessageClient messages)
    {
        await messages.ResumeAsync();
        await messages.ResumeAsync("account");
        await RetryParkedAsync(messages);
    }

    private static Task<long> RetryParkedAsync(MessageClient messages) =>
        messages.RetryAllAsync(new() { State = MessageState.Parked });

    private static async Task BackUpOrRestoreAsync(SimulatedUser user) =>
        await user.Client.ExecuteAsync(new[] { user.Pick(BankJournal.Backup, BankJournal.Restore) });

    private async Task ActAsync(SimulatedUser user, MessageClient messages)
    {
        var (luck, className) = (user.Random.Next(20), user.Pick<string?>(null, "account"));
        if (luck < 2)
        {
            await messages.PauseAsync(className);
            judge.Seen.Add("paused");
        }
        else if (luck < 8)
        {
            await messages.ResumeAsync(className);
        }
        else if (luck < 11)
        {
            var state = user.Pick(MessageState.Failing, MessageState.Parked);
            await messages.RetryAllAsync(new() { State = state });
        }
        else if (await DirectJournal.ListAsync(messages.ListAsync()) is [_, ..] all)
        {
            var one = all[user.Random.Next(all.Count)];
            if (luck < 15) await messages.ParkAsync(one.Recipient, one.Key);
            else if (luck < 19) await messages.RetryAsync(one.Recipient, one.Key);
            else await DropAsync(messages, one);
        }
    }

    private async Task DropAsync(MessageClient messages, MessageInfo message)
    {
        judge.PermitDrop(message.Key);
        await messages.DropAsync(message.Recipient, message.Key);
    }
}
