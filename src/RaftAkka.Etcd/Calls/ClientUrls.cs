using System.Collections.Concurrent;
using System.Text;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Messages.Clients;

namespace RaftAkka.Etcd.Calls;

/// <summary>
/// Replicates the URLs that the servers report. A member that is down must keep its URL in the member list,
/// or <c>etcdctl endpoint health --cluster</c> skips it and reports success. Thread-safe.
/// </summary>
internal sealed class ClientUrls(Backend backend)
{
    private const string Prefix = "url/";

    private static readonly TimeSpan StatusTimeout = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(10);

    // The URLs from the servers' status, which are used until the records are written.
    private readonly ConcurrentDictionary<string, string> _reported = [];
    private readonly TaskCompletionSource _tried = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private HashSet<string> _withoutEndpoint = [];

    /// <summary>Completes after the first attempt to replicate the URLs.</summary>
    public Task Tried => _tried.Task;

    public string? Of(ServerId server) =>
        Recorded(NameOf(server)) ?? _reported.GetValueOrDefault(NameOf(server));

    /// <summary>Asks all servers for their status, and remembers their URLs.</summary>
    public async Task<List<ServerStatus>> AskAsync(TimeSpan timeout, CancellationToken stop)
    {
        var servers = (await backend.Client.StatusAsync(timeout, stop)).Servers
            .Select(server => server.Status).OfType<ServerStatus>().ToList();
        foreach (var one in servers.Where(one => one.EndpointUrl != ""))
            _reported[NameOf(one.Server)] = one.EndpointUrl;
        return servers;
    }

    /// <summary>Updates the records until the endpoint stops. The next round repeats what fails.</summary>
    public async Task ReplicateAsync()
    {
        await backend.Opened;
        for (; ; await Task.Delay(Interval, backend.Stopping))
        {
            await UpdateAsync(backend.Stopping).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            _tried.TrySetResult();
        }
    }

    private async Task UpdateAsync(CancellationToken stop)
    {
        var urls = (await AskAsync(StatusTimeout, stop)).DistinctBy(one => NameOf(one.Server))
            .ToDictionary(one => NameOf(one.Server), one => one.EndpointUrl);

        // A server responds shortly before its endpoint listens, so remove a URL only after two responses
        // without it.
        var empty = urls.Keys.Where(name => urls[name] == "").ToHashSet();
        var gone = Interlocked.Exchange(ref _withoutEndpoint, empty).Intersect(empty).ToList();
        foreach (var name in gone) _reported.TryRemove(name, out _);

        // Only the leader removes the URLs of former members, because only its member list is certainly
        // current.
        var members = backend.Member.View.Roster.Select(member => NameOf(member.Server)).ToList();
        if (backend.Member.IsLeader)
            gone.AddRange(backend.Records.Current.Records.Keys.Except(members)
                .Where(name => name.StartsWith(Prefix, StringComparison.Ordinal)));
        foreach (var (name, url) in urls)
            if (url != "" && url != Recorded(name) && members.Contains(name))
                await backend.Records.ChangeAsync(name, _ => Encoding.UTF8.GetBytes(url), stop);
        foreach (var name in gone.Where(name => Recorded(name) is not null))
            await backend.Records.ChangeAsync(name, _ => null, stop);
    }

    private string? Recorded(string name) =>
        backend.Records.Current.Find(name) is { } record ? Encoding.UTF8.GetString(record.Value) : null;

    // Records are named by member id, which differs in a cluster restored from this cluster's backup.
    private string NameOf(ServerId server) => $"{Prefix}{backend.Member.IdOf(server):x}";
}
