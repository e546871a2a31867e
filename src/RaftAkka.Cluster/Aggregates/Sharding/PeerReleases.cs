using Akka.Actor;
using Akka.Cluster;
using RaftAkka.Client;
using RaftAkka.Cluster.Erasing;
using RaftAkka.Cluster.Projections;
using RaftAkka.Cluster.Reminders;
using RaftAkka.Persistence.Connections;
using RaftAkka.Persistence.Decisions;

namespace RaftAkka.Cluster.Aggregates.Sharding;

/// <summary>The questions that a <see cref="ReleaseCheck"/> asks, each one at a time.</summary>
internal interface IPeerReleases
{
    Task<IReadOnlyList<PeerRelease>> AskInstancesAsync(IReadOnlyList<UniqueAddress> members);

    /// <summary>Whether the journal has stored headers. In an outage, this waits and then fails.</summary>
    Task<bool> HasHeadersAsync();

    /// <returns>Empty if no server has answered.</returns>
    Task<IReadOnlyList<PeerRelease>> AskServersAsync();
}

/// <summary>
/// Asks the instances and the journal's servers for their releases. It only reads, because a command of the
/// new level would prevent a downgrade.
/// </summary>
internal sealed class PeerReleases(ActorSystem system) : IPeerReleases
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(1);
    private static readonly Version FirstWithHeaders = new(0, 8);

    private readonly HashSet<UniqueAddress> _newer = [];
    private readonly JournalConnection _journal =
        JournalConnection.Of(system, RaftReminders.Get(system).Settings.Journal);

    /// <param name="version">What a server reports, such as <c>0.8.0-rc.1</c>; empty if it is old.</param>
    public static bool ReadsHeaders(string version) =>
        Version.TryParse(version.Split('-')[0], out var parsed) && parsed >= FirstWithHeaders;

    public async Task<IReadOnlyList<PeerRelease>> AskInstancesAsync(IReadOnlyList<UniqueAddress> members)
    {
        // A member keeps its release until it restarts, and is then another member.
        _newer.IntersectWith(members);
        var asked = members.Except(_newer).ToList();
        var areNew = await Task.WhenAll(asked.Select(one => HasAsync(one, InterestActor.Name)))
            .ConfigureAwait(false);
        _newer.UnionWith(asked.Where((_, at) => areNew[at] is true));
        return await Task.WhenAll(asked.Zip(areNew, ReleaseOfAsync)).ConfigureAwait(false);
    }

    public async Task<bool> HasHeadersAsync()
    {
        try
        {
            return await _journal.Client.QueryNewAsync(new ReadUseOfHeaders(), nothing: false, default)
                .ConfigureAwait(false);
        }
        catch (NotPermittedException)
        {
            // An older server takes this query for one that a role with limited ids may not send.
            return false;
        }
    }

    public async Task<IReadOnlyList<PeerRelease>> AskServersAsync()
    {
        var servers = (await _journal.Raft.StatusAsync(Timeout).ConfigureAwait(false)).Servers;
        var ids = servers.SelectMany(one => one.Status?.View.Roster ?? []).Select(one => one.Server);
        return [.. ids.Distinct().Select(id => new PeerRelease(
            $"the journal's server {id}",
            servers.FirstOrDefault(one => one.Status?.Server == id)?.Status is { } status
                ? ReadsHeaders(status.Version)
                : null))];
    }

    // Since 0.8.0, each instance starts its InterestActor before it joins, also one without aggregates.
    // Earlier ones have only the relay. A member with neither does not use WithRaftCluster, or not yet.
    private async Task<PeerRelease> ReleaseOfAsync(UniqueAddress member, bool? isNew) => new(
        $"the instance at {member.Address}",
        isNew is false ? !await HasAsync(member, EraseRelay.Name).ConfigureAwait(false) : isNew);

    private Task<bool?> HasAsync(UniqueAddress member, string actor) =>
        new MemberActors(system, member.Address, Timeout).HasAsync(actor);
}
