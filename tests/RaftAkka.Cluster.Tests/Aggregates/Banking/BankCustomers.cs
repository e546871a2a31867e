using RaftAkka.Client;
using RaftAkka.Cluster.Aggregates;
using RaftAkka.TestKit;

namespace RaftAkka.Cluster.Tests.Aggregates.Banking;

/// <summary>
/// They pay, read, rename, close and erase accounts, and repeat old calls under their keys. None of them
/// waits for another.
/// </summary>
internal sealed class BankCustomers(
    BankJudge judge, FraudCheck provider, BankWeather weather, IReadOnlyList<BankInstance> running)
{
    private const int RecentVisits = 12;

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(50);
    private static readonly string[] Owned = [.. Bank.Ids.Where(id => id != Account.Picky)];

    private readonly List<Visit> _visits = [];
    private int _repeatedEra;
    private int _names;

    public int Busy { get; private set; }

    public async Task ServeAsync(SimulatedUser user)
    {
        // An instance needs a moment for its first claim, as it needs one to join its cluster.
        await user.DelayAsync((running.Count < 3 ? 4 : 1) * Pause, user.Stopping);
        if (running.Count < 3 || judge.Applied == 0) return;

        Busy++;
        try
        {
            await ActAsync(user);
        }
        catch (AggregateCallException e)
        {
            judge.Seen.Add($"{e.Failure}");
            var isWrong = e.Failure is AggregateFailure.KeyReused or AggregateFailure.Invalid
                || (e.Failure == AggregateFailure.Faulted && !weather.IsStormy);
            judge.Require("no call fails without a reason", !isWrong, e.Message);
        }
        finally
        {
            Busy--;
        }
    }

    private async Task ActAsync(SimulatedUser user)
    {
        // After a restore, a queue delivers its last commands again.
        if (Interlocked.Exchange(ref _repeatedEra, judge.Era) < judge.Era)
            foreach (var visit in _visits.TakeLast(RecentVisits / 2).ToList()) await CallAsync(user, visit);

        var (luck, id, name) = (user.Random.Next(32), user.Pick(Owned), ++_names);
        if (luck < 2) provider.FailFor(user.Pick(Bank.Ids), TimeSpan.FromSeconds(user.Pick(0.3, 1, 2.5)));
        await (luck switch
        {
            < 2 => VisitAsync(user, id, new StartInterest()),
            2 => VisitAsync(user, id, new Close(user.Pick(Bank.Ids))),
            < 5 => VisitAsync(user, id, new Rename($"{BankJudge.Person}{name}.")),
            < 8 => ReadAsync(user, user.Pick(Bank.Ids)),
            < 10 => EraseAsync(user, user.Pick(Bank.Ids)),
            < 13 when _visits is not [] => CallAsync(user, user.Pick(_visits)),
            _ => PayAsync(user, id, $"order-{name}"),
        });
    }

    private async Task PayAsync(SimulatedUser user, string id, string name)
    {
        var luck = user.Random.Next(20);
        var credits = luck == 0 && judge.Books.Pending.Count < 40 ? 40 : user.Pick(1, 1, 2);
        var kind = luck < (weather.IsOperated ? 10 : 6) ? CreditKind.Checked
            : luck == 13 ? CreditKind.Closing
            : CreditKind.Plain;
        await VisitAsync(user, id, new Deposit(credits), new Order(name, user.Pick(Bank.Ids), credits, kind));
        if (user.Random.Next(8) == 0) await EraseAsync(user, id);
    }

    private Task VisitAsync(SimulatedUser user, string id, params object[] commands)
    {
        var visit = new Visit(id, user.Random.Next(4) == 0 ? null : $"key-{_names}", commands);
        if (visit.Key is not null) _visits.Add(visit);
        if (_visits.Count > RecentVisits) _visits.RemoveAt(0);
        return CallAsync(user, visit);
    }

    private async Task CallAsync(SimulatedUser user, Visit visit)
    {
        foreach (var command in visit.Commands)
        {
            var key = visit.Key is null ? null : $"{visit.Key} {command.GetType().Name}";
            try
            {
                if (running is []) return;

                await user.Pick(running).ExecuteAsync(visit.Id, command, key);
            }
            catch (AggregateCallException e) when (e.Failure == AggregateFailure.DoneWithoutAnswer)
            {
                judge.Seen.Add($"{e.Failure}");
            }

            if (key is not null) judge.OnHeardDone(key);
        }
    }

    private async Task ReadAsync(SimulatedUser user, string id)
    {
        if (running is []) return;

        var onAnswer = judge.BeginRead(id);
        onAnswer(await user.Pick(running).QueryAsync(id, new GetStatement()));
    }

    private async Task EraseAsync(SimulatedUser user, string id)
    {
        if (running is []) return;

        var onErased = judge.BeginErase(id);
        try
        {
            await user.Pick(running).EraseAsync(id);
        }
        catch (RaftClientException)
        {
            judge.Seen.Add("failed erase");
            return;
        }

        onErased();
        await ReadAsync(user, id);
        if (_visits.FindLast(one => one.Id == id) is { } last && user.Random.Next(2) == 0)
            await CallAsync(user, last);
    }

    /// <summary>Commands to one account, in their order.</summary>
    private sealed record Visit(string Id, string? Key, object[] Commands);
}
