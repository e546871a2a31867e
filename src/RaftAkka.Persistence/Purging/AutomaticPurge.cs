using Akka.Actor;
using Akka.Event;
using RaftAkka.Client;
using RaftAkka.Client.Connections;
using RaftAkka.Hosting.Systems;
using RaftAkka.Hosts;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Erasing;
using RaftAkka.Persistence.Storage;
using RaftAkka.Protocol;
using RaftAkka.Settings;
using RaftAkka.Telemetry;

namespace RaftAkka.Persistence.Purging;

/// <summary>
/// Purges the journal while this server is the leader, and reports an overdue purge in the server's health.
/// The leader does this because every deployment has exactly one, and it needs no application permissions.
/// </summary>
internal sealed class AutomaticPurge
{
    private static readonly ProblemCode Code = new("purge");
    private static readonly TimeSpan ClientTimeout = TimeSpan.FromSeconds(25);

    private PurgeSchedule? _schedule;

    /// <summary>Call it with each event of the server.</summary>
    public void OnNodeEvent(HostedGroup server, object message)
    {
        if (server.Settings.PurgeWithin == TimeSpan.Zero) return;

        var group = RaftHost.Of(server.System).Groups[server.Settings.Group.Value];
        var schedule = _schedule ??= new PurgeSchedule(server.Settings.PurgeWithin, TimeProvider.System);
        group.PurgeProblems = () => schedule.ExplainDelay(WaitingIn(group), Leads(server)) is { } text
            ? [Code.Degraded(text)]
            : [];
        if (message is RaftLeaderChanged { IsLeader: true, Term: var term })
            _ = Task.Run(() => LeadAsync(server, term, group, schedule));
    }

    private static Unpurged? WaitingIn(LocalGroup group) => (group.Machine as JournalMachine)?.Unpurged;

    private static bool Leads(HostedGroup server) =>
        server.View.Leader?.WithoutGeneration() == server.Settings.Server.WithoutGeneration();

    private static async Task LeadAsync(
        HostedGroup server, Term term, LocalGroup group, PurgeSchedule schedule)
    {
        // The token source is not disposed: the node may still call the handler after its removal, and the
        // source has no timer.
        var ended = new CancellationTokenSource();
        group.ViewChanged += EndUnlessLeading;
        try
        {
            EndUnlessLeading();
            while (true)
            {
                await Task.Delay(schedule.LookInterval, ended.Token).ConfigureAwait(false);
                if (WaitingIn(group) is { } waiting && schedule.TryBegin(waiting)
                    && await PurgeAsync(server, group, schedule, ended.Token).ConfigureAwait(false))
                    schedule.OnPurged(waiting);
            }
        }
        catch (Exception) when (ended.IsCancellationRequested)
        {
            schedule.OnInterrupted();   // The next leader begins again.
        }
        finally
        {
            group.ViewChanged -= EndUnlessLeading;
        }

        void EndUnlessLeading()
        {
            if (!Leads(server) || server.View.Term != term) _ = ended.CancelAsync();
        }
    }

    // Retries until the purge succeeds. Returns false when a new purge is due, which also covers later
    // erasures.
    private static async Task<bool> PurgeAsync(
        HostedGroup server, LocalGroup group, PurgeSchedule schedule, CancellationToken token)
    {
        var (log, id) = (Logging.GetLogger(server.System, typeof(AutomaticPurge)), server.Settings.Server);
        using var raft = new RaftClient(ClientTimeout);
        JournalPurge? purge = null;
        for (string? logged = null; schedule.MayRetry && WaitingIn(group) is not null;)
        {
            try
            {
                purge ??= new(raft, Connect(raft, server)) { Patience = schedule.Patience };
                await purge.RunAsync(_ => { }, token).ConfigureAwait(false);
                log.Info(LogId.Purged, "raft {0}: has purged the erased data from all servers and views", id);
                return true;
            }
            catch (Exception e) when (!token.IsCancellationRequested)
            {
                if (e.Message != logged && !raft.Stopped.IsCompleted)
                    log.Warning(
                        LogId.PurgeIncomplete, "raft {0}: repeats the automatic purge every {1}. {2}",
                        id, Units.Duration(schedule.RetryInterval), logged = e.Message);
            }

            await Task.Delay(schedule.RetryInterval, token).ConfigureAwait(false);
        }

        return false;
    }

    // The client reaches its own server by a local path, which has no access check. The other servers only
    // get requests that a peer may send.
    private static JournalClient Connect(RaftClient raft, HostedGroup server)
    {
        var (system, group, view) = (server.System, server.Settings.Group, server.View);
        var address = view.Members.Single(member => member.Server == view.Leader).Address;
        var own = system.ActorSelection($"/user/{group}/{RaftNode.SessionsName}");
        var others = new RemoteServers(system, system.Name, group);
        var settings = new RaftClientSettings
        {
            Cluster = server.Settings.Cluster,
            Group = group,
            Seeds = [address],
            Timeout = ClientTimeout,
        };
        raft.StartActor(
            system, settings, asked => asked == address ? (ICanTell)own : others.At(asked),
            name: $"{group}@purge{Guid.NewGuid():N}");
        return new JournalClient(raft);
    }
}
