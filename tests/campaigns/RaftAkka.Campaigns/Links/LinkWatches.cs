using RaftAkka.Campaigns.Deploys;
using RaftAkka.Testing;

namespace RaftAkka.Campaigns.Links;

/// <summary>Lets copies watch each other's actors before, during and after one fault.</summary>
internal sealed class LinkWatches(ReadinessBalancer balancer, LinkCut cut)
{
    private const int Rounds = 3;

    // Akka repeats a system message every 2 s.
    private static readonly TimeSpan EndTimeout = TimeSpan.FromSeconds(15);

    private Watch[] _before = [];
    private Watch[] _during = [];

    /// <summary>Each end of the link watches an actor of the other.</summary>
    public async Task PrepareAsync() => _before = await BeginAtEndsAsync("before");

    /// <summary>Call during the fault. Stops those actors, and begins a further watch at each end.</summary>
    public async Task StopActorsAsync()
    {
        await Task.WhenAll(_before.Select(StopAsync));
        _during = await BeginAtEndsAsync("during");
    }

    /// <summary>Call when the link has healed. Also lets each copy watch actors of each other one.</summary>
    /// <returns>A line for each watch that has failed.</returns>
    public async Task<string[]> FindLostAsync(int[] copies, IReadOnlyCollection<int> ended)
    {
        List<Task<string?>> checks = [];
        if (ended.Count == 0)
            checks.AddRange([.. _before.Select(AwaitEndAsync), .. _during.Select(CheckAsync)]);
        checks.AddRange(
            from watcher in copies
            from owner in copies
            where watcher != owner
            select CheckRoundsAsync(watcher, owner));
        return [.. (await Task.WhenAll(checks)).OfType<string>()];
    }

    private Task<Watch[]> BeginAtEndsAsync(string when) =>
        Task.WhenAll(BeginAsync(cut.Sender, cut.Receiver, when), BeginAsync(cut.Receiver, cut.Sender, when));

    private async Task<string?> CheckRoundsAsync(int watcher, int owner)
    {
        for (var round = 0; round < Rounds; round++)
            if (await CheckAsync(await BeginAsync(watcher, owner, "after")) is { } lost) return lost;
        return null;
    }

    private async Task<string?> CheckAsync(Watch watch)
    {
        if (await HasEndedAsync(watch)) return $"{watch} has ended, although its actor runs";

        await StopAsync(watch);
        return await AwaitEndAsync(watch);
    }

    private async Task<string?> AwaitEndAsync(Watch watch)
    {
        try
        {
            await Within.Eventually($"{watch} ends", () => HasEndedAsync(watch), has => has, EndTimeout);
            return null;
        }
        catch (TimeoutException)
        {
            return $"{watch} is lost";
        }
    }

    private async Task<Watch> BeginAsync(int watcher, int owner, string when)
    {
        var watch = new Watch(watcher, owner, when, $"watched-{Guid.NewGuid():N}");
        var path = await SendAsync(HttpMethod.Post, owner, $"/watched/{watch.Name}");
        await SendAsync(HttpMethod.Post, watcher, $"/watches/{watch.Name}?path={Uri.EscapeDataString(path)}");
        return watch;
    }

    private Task<string> StopAsync(Watch watch) =>
        SendAsync(HttpMethod.Delete, watch.Owner, $"/watched/{watch.Name}");

    private Task<bool> HasEndedAsync(Watch watch) =>
        balancer.Http.GetFromJsonAsync<bool>(balancer.UrlOf(watch.Watcher, $"/watches/{watch.Name}"));

    private async Task<string> SendAsync(HttpMethod method, int copy, string path)
    {
        using var request = new HttpRequestMessage(method, balancer.UrlOf(copy, path));
        using var response = await balancer.Http.SendAsync(request);
        return await response.EnsureSuccessStatusCode().Content.ReadAsStringAsync();
    }

    private sealed record Watch(int Watcher, int Owner, string When, string Name)
    {
        public override string ToString() => $"copy {Watcher}'s watch of copy {Owner} from {When} the fault";
    }
}
