using RaftAkka.Campaigns.Deploys;
using RaftAkka.Campaigns.Watch;

namespace RaftAkka.Campaigns.Messages;

/// <summary>Measures how late messages are. Each part prints figures, and returns violations.</summary>
internal sealed class DelayParts(MessageCluster cluster)
{
    private const int Release = 3;
    private const int Senders = 100, ParcelsOfSenderMax = 1000;
    private const int WarmUpParcels = 5000;

    // With the default back-offs, a message has its third attempt after 10 to 20 s.
    private static readonly TimeSpan ThirdAttempt = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan Outage = TimeSpan.FromSeconds(8);
    private static readonly TimeSpan SlowAnswers = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan ProbeInterval = TimeSpan.FromMilliseconds(500);

    // The probes begin with the backlog, and go on through its second attempts.
    private static readonly TimeSpan ProbingMin = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    /// <summary>Other ids of the class send messages and set deadlines, behind so many messages.</summary>
    public async Task<string[]> BehindAsync(int count, bool fails, bool hasOneRecipient)
    {
        await StartAsync();
        var parcel = new { Kind = "backlog", IsSlow = !fails, Outage = TimeSpan.FromDays(fails ? 1 : 0) };
        var probing = ProbeAsync();
        await cluster.AnswerSlowCallsAsync(SlowAnswers, until: probing);
        return await probing;

        async Task<string[]> ProbeAsync()
        {
            var sending = DispatchAsync("backlog", count, parcel, hasOneRecipient);
            var (probes, bound) = (new List<Task>(), BoundBehind(count));
            using var timer = new PeriodicTimer(ProbeInterval);
            for (var last = DeployClock.Now; DeployClock.Now < last + ProbingMin + bound;)
            {
                if (!sending.IsCompleted) last = DeployClock.Now;
                probes.Add(cluster.PostAsync($"couriers/from-{probes.Count}/probe?to=to-{probes.Count}"));
                await timer.WaitForNextTickAsync();
            }

            await Task.WhenAll([sending, .. probes]);
            var ofMessages = await JudgeAsync("message", probes.Count, bound);
            return [.. ofMessages, .. await JudgeAsync("deadline", probes.Count, bound)];
        }
    }

    /// <summary>So many ids each get a charge, whose provider is down for its first 8 s.</summary>
    public async Task<string[]> OutageAsync(int count)
    {
        await StartAsync();
        await DispatchAsync("charge", count, new { Kind = "charge", Outage }, hasOneRecipient: false);

        // Each of the three attempts may wait for the claims before it.
        return await JudgeAsync("charge", count, ThirdAttempt + (3 * BoundBehind(count)));
    }

    // The promise is 2 s behind 7,000 messages, and 25 s behind 100,000.
    private static TimeSpan BoundBehind(int count) => TimeSpan.FromSeconds(Math.Max(2, count / 4000.0));

    // A cold service spends its cores on .NET's compiler.
    private async Task StartAsync()
    {
        await cluster.StartAsync(Release, MessageCluster.All);
        await DispatchAsync("warm-up", WarmUpParcels, new { Kind = "warm-up" }, hasOneRecipient: false);
        await cluster.AwaitDelaysAsync("warm-up", WarmUpParcels, Patience);
    }

    private async Task DispatchAsync(string name, int count, object parcel, bool hasOneRecipient)
    {
        var began = DeployClock.Now;
        await Parallel.ForEachAsync(
            Enumerable.Range(0, count).Chunk(Math.Clamp(count / Senders, 1, ParcelsOfSenderMax)),
            new ParallelOptions { MaxDegreeOfParallelism = 16 },
            async (numbers, _) => await cluster.PostAsync(
                $"couriers/{name}-sender-{numbers[0]}",
                new { To = numbers.Select(number => $"{name}-{(hasOneRecipient ? 0 : number)}"), parcel }));
        var seconds = (DeployClock.Now - began).TotalSeconds;
        MessageCluster.Say($"{name}: {count:N0} messages are sent after {seconds:0.0} s");
    }

    private async Task<string[]> JudgeAsync(string kind, int count, TimeSpan bound)
    {
        var delays = await cluster.AwaitDelaysAsync(kind, count, Patience);
        if (delays.Length < count) return [$"only {delays.Length} of {count} came: {kind}"];

        var spread = Spread.Of(delays);
        MessageCluster.Say($"{kind}: {count:N0} came after {spread} s; the bound is {bound.TotalSeconds} s");
        return spread.Most > bound.TotalSeconds ? [$"a {kind} came after {spread.Most:0.0} s"] : [];
    }
}
