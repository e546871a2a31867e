using RaftAkka.Campaigns.Deploys;

namespace RaftAkka.Campaigns.Messages;

/// <summary>
/// Deploys the service's fourth release over its third, and rolls back, while couriers send numbered parcels.
/// Every other courier's parcels fail for their first seconds, so each stop meets pending messages.
/// Each parcel has its number as a header.
/// </summary>
internal sealed class UpgradePart(MessageCluster cluster)
{
    private const int Couriers = 10;

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan Outage = TimeSpan.FromSeconds(3);

    // The longest back-off is five minutes.
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(6);

    private readonly int[] _sent = new int[Couriers];

    public async Task<string[]> RunAsync()
    {
        await cluster.StartAsync(release: 3, MessageCluster.All);
        var deploys = DeployAsync();
        await Task.WhenAll(Enumerable.Range(0, Couriers).Select(one => SendAsync(one, deploys)));
        await deploys;

        using var timer = new PeriodicTimer(TimeSpan.FromSeconds(1));
        var (states, end) = (await ReadAsync(), DeployClock.Now + Patience);
        while (states.Where((state, at) => state.Taken < _sent[at]).Any() && DeployClock.Now < end)
        {
            await timer.WaitForNextTickAsync();
            states = await ReadAsync();
        }

        MessageCluster.Say($"{states.Sum(state => state.Taken)} of {_sent.Sum()} messages are handled");
        var users = await Task.WhenAll(Enumerable.Range(0, Couriers)
            .Select(one => cluster.GetAsync<string?[]>($"couriers/to-{one}/users")));
        return
        [
            .. states.Index().Where(one => one.Item != new CourierState(_sent[one.Index], Misplaced: 0))
                .Select(one => $"courier {one.Index} was sent {_sent[one.Index]}, and has {one.Item}"),
            .. users.Index().Where(one => one.Item.Where((user, at) => user != $"{at + 1}").Any())
                .Select(one => $"courier {one.Index} has the users {string.Join(',', one.Item)}"),
        ];
    }

    private async Task DeployAsync()
    {
        await Task.Delay(Outage);
        foreach (var release in (int[])[4, 3])
            foreach (var copy in MessageCluster.All)
            {
                var pending = _sent.Sum() - (await ReadAsync()).Sum(state => state.Taken);
                await cluster.StopAsync(copy);
                await cluster.StartAsync(release, copy);
                var version = await cluster.GetAsync<string>("version", copy);
                MessageCluster.Say($"copy {copy} runs RaftAkka {version}; pending at its stop: {pending}");
            }
    }

    // A command that meets a stopped copy is repeated with its key, until its outcome is known.
    private async Task SendAsync(int courier, Task deploys)
    {
        using var timer = new PeriodicTimer(Interval);
        string[] to = [$"to-{courier}"];
        for (var isKnown = true; !deploys.IsCompleted || (!isKnown && deploys.IsCompletedSuccessfully);)
        {
            await timer.WaitForNextTickAsync();
            var number = _sent[courier] + 1;
            var parcel = new { Kind = "numbered", number, Outage = courier % 2 * Outage };
            try
            {
                await cluster.PostAsync($"couriers/from-{courier}", new { to, parcel }, key: $"{number}");
                (_sent[courier], isKnown) = (number, true);
            }
            catch (HttpRequestException) when (!deploys.IsCompletedSuccessfully || isKnown)
            {
                isKnown = false;
            }
        }
    }

    private Task<CourierState[]> ReadAsync() => Task.WhenAll(
        Enumerable.Range(0, Couriers).Select(one => cluster.GetAsync<CourierState>($"couriers/to-{one}")));
}
