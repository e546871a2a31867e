using Akka.Actor;
using RaftAkka.Client;
using RaftAkka.KeyValue;
using RaftAkka.Sessions;

namespace RaftAkka.Tool.Live;

/// <summary>Asks the cluster for its status through the server in this process.</summary>
/// <param name="sessions">The server's <c>sessions</c> actor.</param>
/// <param name="store">Returns the server's state machine; null before it exists.</param>
internal sealed class LocalCluster(ICanTell sessions, Func<KeyValueMachine?> store)
{
    private const int HostsMax = 20;

    // The local server answers after the timeout at the latest, unless it has stopped.
    private static readonly TimeSpan LocalTimeout = TimeSpan.FromSeconds(2);

    /// <exception cref="RaftClientException">The local server stops.</exception>
    /// <exception cref="TimeoutException">The local server has stopped.</exception>
    public Task<ClusterStatus> AskAsync()
    {
        var call = new StatusCall(LiveFeed.AnswerTimeout);
        sessions.Tell(call, ActorRefs.NoSender);
        return call.Outcome.WaitAsync(LocalTimeout);
    }

    /// <exception cref="AskTimeoutException">The local server has stopped.</exception>
    public async Task<LocalPicture> AskLocalAsync()
    {
        var hosts = await sessions.Ask<KeyValuePair<string, int>[]>(new CountClientsByHost(), LocalTimeout);
        var busiest = hosts.OrderByDescending(host => host.Value).ThenBy(host => host.Key, StringComparer.Ordinal).Take(HostsMax);
        var (revision, keys, bytes, leases, watches) = store()?.Counters ?? default;
        return new LocalPicture(revision, keys, bytes, leases, watches, [.. busiest.Select(host => new HostPicture(host.Key, host.Value))]);
    }
}
