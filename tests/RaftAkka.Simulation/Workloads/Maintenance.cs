using Akka.Actor;
using RaftAkka.Protocol.Messages.Clients;
using RaftAkka.Server.Archiving;
using RaftAkka.Server.Messages;
using RaftAkka.Snapshots;
using RaftAkka.TestKit.Worlds;

namespace RaftAkka.Simulation.Workloads;

/// <summary>What hosts and tools ask of a healthy server. Each call returns at once.</summary>
internal static class Maintenance
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan HandOverLimit = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan FinishLimit = 2 * BackupStop.Limit;

    /// <summary>Transfers the leadership, finishes the backups, and ends the process.</summary>
    public static void StopsInOrder(this SimulatedServer server, Action? stopped = null)
    {
        if (server.Receiver(forPeers: true) is not var (host, actor)) return;

        var node = ((IInternalActorRef)actor).Parent;
        Ask(PrepareToStop.Instance, HandOverLimit, () => Ask(new FinishBackups(), FinishLimit, () =>
        {
            server.Kill("in order");
            stopped?.Invoke();
        }));

        // Like a host, it continues without an answer.
        void Ask(object step, TimeSpan limit, Action then)
        {
            var isOver = false;
            host.Run(() => node.Tell(step, new Asker(host, _ => GoOn())));
            host.Loop.Agenda.Plan(host.Loop.Now + limit, null, GoOn);

            void GoOn()
            {
                if (isOver || server.Host != host) return;

                isOver = true;
                then();
            }
        }
    }

    /// <summary>
    /// Purges a server's log, and reports the last answer. A state in memory has no purge, so this plays the
    /// engine's answer.
    /// </summary>
    public static void Purges(
        this SimulatedServer server, LogIndex through, Action<SnapshotTaken> ended,
        Func<PurgeStage>? engine = null)
    {
        if (server.Host is not { } host) return;

        var tool = new Asker(host, answer =>
        {
            if (answer is not SnapshotTaken { IsPurged: false, Problem: "" }) ended((SnapshotTaken)answer);
            else host.Loop.Agenda.Plan(host.Loop.Now + PollInterval, null, Repeat);
        });
        var stage = engine?.Invoke() ?? PurgeStage.Clean;
        server.Ask(new StatePurging(new PurgeState(through, EntryId.Zero, tool), stage, null), _ => { });

        void Repeat()
        {
            if (server.Host == host) server.Purges(through, ended, engine);
        }
    }
}
