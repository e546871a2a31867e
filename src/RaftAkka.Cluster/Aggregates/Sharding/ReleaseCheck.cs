using Akka.Actor;
using Akka.Cluster;
using RaftAkka.Client;
using RaftAkka.Cluster.Aggregates.Requests;
using RaftAkka.Cluster.Erasing;
using RaftAkka.Cluster.Projections;
using RaftAkka.Cluster.Reminders;
using RaftAkka.Persistence.Connections;
using RaftAkka.Persistence.Decisions;

namespace RaftAkka.Cluster.Aggregates.Sharding;

/// <summary>
/// Tells a <see cref="HeaderGate"/> the releases of the instances, and those of the servers until the journal
/// has its first headers. It only reads, because a command of the new level would prevent a downgrade.
/// </summary>
internal sealed class ReleaseCheck(ActorSystem system, HeaderGate gate)
{
    private static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan TickAfterFirstUse = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(1);
    private static readonly Version FirstWithHeaders = new(0, 8);

    private readonly HashSet<UniqueAddress> _newer = [];
    private readonly Akka.Cluster.Cluster _cluster = Akka.Cluster.Cluster.Get(system);
    private readonly JournalConnection _journal =
        JournalConnection.Of(system, RaftReminders.Get(system).Settings.Journal);

    private List<UniqueAddress> Members => [.. _cluster.State.Members
        .Where(member => member.Status != Akka.Cluster.MemberStatus.Down)
        .Select(member => member.UniqueAddress)];

    /// <param name="version">What a server reports, such as <c>0.8.0-rc.1</c>; empty if it is old.</param>
    public static bool ReadsHeaders(string version) =>
        Version.TryParse(version.Split('-')[0], out var parsed) && parsed >= FirstWithHeaders;

    public async Task RunAsync()
    {
        using var timer = new PeriodicTimer(Tick);
        var (checkedMembers, ticksLeft) = (new List<UniqueAddress>(), 0);
        do
        {
            // Before its join, an instance knows no others. Afterwards, each new member is asked at once.
            var members = Members;
            if (members is [] || (--ticksLeft > 0 && members.SequenceEqual(checkedMembers))) continue;

            // A new member stays unchecked after a failure, so the end of an outage finds it at once.
            if (await TryCheckAsync(members).ConfigureAwait(false) is { } failure)
            {
                gate.OnCheckFailed(failure);
                ticksLeft = 10;
                continue;
            }

            (checkedMembers, ticksLeft) = (members, gate.Obstacle is null ? 50 : 10);
            if (gate.AreHeadersInUse) (timer.Period, ticksLeft) = (TickAfterFirstUse, 0);
        }
        while (await timer.WaitForNextTickAsync().ConfigureAwait(false) && !_cluster.IsTerminated);
    }

    /// <returns>Why the check has no result; null if the gate has got one.</returns>
    private async Task<string?> TryCheckAsync(List<UniqueAddress> members)
    {
        try
        {
            if (!gate.AreHeadersInUse && await HasHeadersAsync().ConfigureAwait(false)) gate.OnHeadersInUse();

            var instances = await AskInstancesAsync(members).ConfigureAwait(false);
            var servers = gate.AreHeadersInUse ? [] : await AskServersAsync().ConfigureAwait(false);
            if (servers is [] && !gate.AreHeadersInUse)
                return "No server of the journal has told its status.";

            gate.OnChecked([.. servers, .. instances]);
            return null;
        }
        catch (Exception e)
        {
            return Outcome.ReasonOf(e);
        }
    }

    private async Task<PeerRelease[]> AskInstancesAsync(List<UniqueAddress> members)
    {
        // A member keeps its release until it restarts, and is then another member.
        _newer.IntersectWith(members);
        var asked = members.Except(_newer).ToList();
        var areNew = await Task.WhenAll(asked.Select(one => HasAsync(one, InterestActor.Name)))
            .ConfigureAwait(false);
        _newer.UnionWith(asked.Where((_, at) => areNew[at] is true));
        return await Task.WhenAll(asked.Zip(areNew, ReleaseOfAsync)).ConfigureAwait(false);
    }

    private async Task<bool> HasHeadersAsync()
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

    private async Task<List<PeerRelease>> AskServersAsync()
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
