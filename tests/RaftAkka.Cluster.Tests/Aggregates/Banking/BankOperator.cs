using RaftAkka.Client;
using RaftAkka.JournalTesting;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Queries;
using RaftAkka.TestKit;

namespace RaftAkka.Cluster.Tests.Aggregates.Banking;

/// <summary>
/// Retries, parks, drops, pauses and resumes at random. After the faults, it lets all messages run.
/// </summary>
internal sealed class BankOperator(HashSet<string> seen, Func<bool> isBankOpen)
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
                else await ActAsync(user, messages);
            }
            catch (Exception e) when (e is RaftClientException or KeyNotFoundException)
            {
                seen.Add("failed action");
            }
        }
        while (isBankOpen());
    }

    private static async Task ReleaseAllAsync(MessageClient messages)
    {
        await messages.ResumeAsync();
        await messages.ResumeAsync("account");
        await messages.RetryAllAsync(new() { State = MessageState.Parked });
    }

    private async Task ActAsync(SimulatedUser user, MessageClient messages)
    {
        var (luck, className) = (user.Random.Next(20), user.Pick<string?>(null, "account"));
        if (luck < 2)
        {
            await messages.PauseAsync(className);
            seen.Add("paused");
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
            else await messages.DropAsync(one.Recipient, one.Key);
        }
    }
}
