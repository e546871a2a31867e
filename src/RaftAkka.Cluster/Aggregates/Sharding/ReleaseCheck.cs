using Akka.Actor;
using Akka.Cluster;
using RaftAkka.Client;
using RaftAkka.Cluster.Erasing;
using RaftAkka.Cluster.Projections;
using RaftAkka.Cluster.Reminders;
using RaftAkka.Persistence.Connections;
using RaftAkka.Persistence.Decisions;

namespace RaftAkka.Cluster.Aggregates.Sharding;

/// <summary>
/// Tells a <see cref="HeaderGate"/> the releases of all servers and instances, until the journal has its
/// first headers. It only reads, because a command of the new feature level would prevent a downgrade.
/// </summary>
internal sealed class ReleaseCheck(ActorSystem system, HeaderGate gate)
{
    private static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(1);
    private static readonly Version FirstWithHeaders = new(0, 8);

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
            if (await TryEndAsync(members).ConfigureAwait(false)) return;

            (checkedMembers, ticksLeft) = (members, gate.Problem is null ? 50 : 10);
        }
        while (await timer.WaitForNextTickAsync().ConfigureAwait(false) && !_cluster.IsTerminated);
    }

    // Returns whether the journal has headers.
    private async Task<bool> TryEndAsync(List<UniqueAddress> members)
    {
        try
        {
            if (await _journal.Client.QueryNewAsync(new ReadUseOfHeaders(), nothing: false, default)
                .ConfigureAwait(false))
            {
                gate.OnHeadersInUse();
                return true;
            }
        }
        catch (Exception)
        {
            // The journal's own checks report an outage. And an older server takes this query for one that a
            // role with limited ids may not send.
        }

        var instances = Task.WhenAll(members.Select(AskInstanceAsync));
        var servers = await AskServersAsync().ConfigureAwait(false);
        gate.OnChecked([.. servers, .. await instances.ConfigureAwait(false)]);
        return false;
    }

    private async Task<List<PeerRelease>> AskServersAsync()
    {
        try
        {
            var servers = (await _journal.Raft.StatusAsync(Timeout).ConfigureAwait(false)).Servers;
            var ids = servers.SelectMany(one => one.Status?.View.Roster ?? []).Select(one => one.Server);
            if (ids.Distinct().ToList() is [_, ..] members)
                return members.ConvertAll(id => new PeerRelease(
                    $"the journal's server {id}",
                    servers.FirstOrDefault(one => one.Status?.Server == id)?.Status is { } status
                        ? ReadsHeaders(status.Version)
                        : null));
        }
        catch (Exception e) when (e is RaftClientException or ObjectDisposedException)
        {
            // This instance stops.
        }

        return [new("the journal's servers", ReadsHeaders: null)];
    }

    // Since 0.8.0, each instance starts the first actor before it joins, also one without aggregates. Earlier
    // ones have only the second. A member with neither does not use WithRaftCluster.
    private async Task<PeerRelease> AskInstanceAsync(UniqueAddress member)
    {
        var actors = new MemberActors(system, member.Address, Timeout);
        var isNew = await actors.HasAsync(InterestActor.Name).ConfigureAwait(false);
        return new PeerRelease(
            $"the instance at {member.Address}",
            isNew is false ? !await actors.HasAsync(EraseRelay.Name).ConfigureAwait(false) : isNew);
    }
}
