using System.Text;
using RaftAkka.Cluster.Aggregates;
using RaftAkka.Cluster.Aggregates.Calling;
using RaftAkka.Persistence.Erasing;
using RaftAkka.Persistence.Wire;
using RaftAkka.TestKit;

namespace RaftAkka.Cluster.Tests.Aggregates.Simulated;

/// <summary>The callers of the diaries, their outside service, and an operator.</summary>
internal sealed class DiaryUsers(
    SimulatedCluster<JudgedJournal> cluster, DiaryJudge judge, RivalCopies copies)
{
    private readonly Dictionary<string, AggregateCaller> _callers = [];

    public static async Task OperateAsync(SimulatedUser user)
    {
        await user.DelayAsync(TimeSpan.FromSeconds(2 * user.Random.NextDouble()), user.Stopping);
        var erase = new EraseId(Encoding.UTF8.GetBytes($"diary-{user.Pick(DiaryJudge.Ids)}")).Encode();
        await user.Client.ExecuteAsync(
            user.Pick<byte[]>(erase, [JudgedJournal.Backup], [JudgedJournal.Restore], [JudgedJournal.Jump]));
    }

    public async Task CallAsync(SimulatedUser user)
    {
        Diary.UseService(order => ServeAsync(user, order));
        var caller = _callers[user.Name] = _callers.GetValueOrDefault(user.Name) ?? copies.NewCaller(user);
        var id = user.Pick(DiaryJudge.Ids);
        await Task.WhenAll(Enumerable.Range(0, user.Random.Next(1, 4)).Select(_ => user.Random.Next(3) switch
        {
            0 => ReadAsync(caller, id),
            1 => SendAsync(caller, id, NewOrder(user), key: null, isOnlyCall: true),
            _ => RetryAsync(user, caller, id),
        }));
    }

    private async Task ServeAsync(SimulatedUser user, Order? order)
    {
        cluster.Require(DiaryJudge.SkipsStoredKeys, order?.AnsweredInEra != judge.Era, $"{order}");
        var luck = user.Random.Next(20);
        await user.DelayAsync(TimeSpan.FromMilliseconds(luck == 0 ? 600 : luck));
        if (luck == 1) throw new InvalidOperationException("The service fails.");
    }

    private Order NewOrder(SimulatedUser user)
    {
        var (word, to) = (judge.NewWord(), user.Pick(DiaryJudge.Ids));
        var act = user.Pick<Act>([.. Enum.GetValues<Act>(), Act.Send, Act.Send]);
        Order order = user.Random.Next(4) == 0 ? new SlowOrder(word, act, to) : new QuickOrder(word, act, to);
        judge.OnCall(order);
        return order;
    }

    private async Task ReadAsync(AggregateCaller caller, string id)
    {
        var since = judge.Moment;
        try
        {
            var pages = await caller.CallAsync<Pages>(InputKind.Query, id, new ReadPages(), null, default);
            judge.OnRead(id, pages, since);
        }
        catch (AggregateCallException e) when (e.Failure == AggregateFailure.Unavailable)
        {
            judge.Seen.Add($"{e.Failure}");
        }
    }

    // A caller's retries come at the same time, and later. Another command may come with the key, too.
    private async Task RetryAsync(SimulatedUser user, AggregateCaller caller, string id)
    {
        var (order, era) = (NewOrder(user), judge.Era);
        var second = user.Random.Next(3) == 0 ? NewOrder(user) : order;
        var firsts = await Task.WhenAll(
            SendAsync(caller, id, order, order.Word), SendAsync(caller, id, second, order.Word));
        if (firsts[0] is not { } first) return;

        var again = await SendAsync(caller, id, order with { AnsweredInEra = era }, order.Word);
        cluster.Require(
            DiaryJudge.HasOneOutcome, again is null || again == first || judge.Era != era,
            $"{first}; {again}");
    }

    // Returns the answer, or the reason of a refusal.
    private async Task<string?> SendAsync(
        AggregateCaller caller, string id, Order order, string? key, bool isOnlyCall = false)
    {
        string outcome;
        try
        {
            outcome = await caller.CallAsync<string>(InputKind.Command, id, order, key, default);
        }
        catch (AggregateCallException e)
            when (e.Message.Contains("before the aggregate was erased", StringComparison.Ordinal))
        {
            judge.OnHeardErasedKey(key ?? order.Word);
            return null;
        }
        catch (AggregateCallException e)
        {
            judge.Seen.Add($"{e.Failure}");
            var mayFault = order is SlowOrder || order.Act == Act.Throw;
            cluster.Require(
                "none fails with another", mayFault || e.Failure != AggregateFailure.Faulted, $"{e}");
            if (e.Failure == AggregateFailure.DoneWithoutAnswer) judge.OnHeardDone(order);
            if (isOnlyCall && e.Failure is not (AggregateFailure.OutcomeUnknown or AggregateFailure.Refused))
                judge.OnHeardUnstored(order);
            if (e.Failure != AggregateFailure.Refused) return null;
            outcome = e.Message;
        }

        cluster.Require(DiaryJudge.HasOneOutcome, outcome.Split(' ')[0] == order.Word, $"{order}: {outcome}");
        judge.OnHeard(outcome);
        return outcome;
    }
}
