using RaftAkka.Cluster.Aggregates;
using RaftAkka.Cluster.Aggregates.Copies;
using RaftAkka.Cluster.Aggregates.Storing;
using RaftAkka.Persistence.Decisions;
using RaftAkka.Persistence.Storage;
using RaftAkka.Server.Reads;
using RaftAkka.TestKit;
using RaftAkka.TestKit.Worlds;

namespace RaftAkka.Cluster.Tests.Aggregates.Simulated;

/// <summary>
/// Instances that answer queries from the machine of one simulated server, and use that server's real
/// barrier. What they cannot answer goes to the rival homes.
/// </summary>
internal sealed class ReplicaReaders(
    SimulatedCluster<JudgedJournal> cluster, DiaryJudge judge, RivalCopies homes, PlantedBug bug)
{
    private static readonly TimeSpan Step = TimeSpan.FromMilliseconds(50);

    private readonly HashSet<JudgedJournal> _taken = [];

    /// <summary>One life of an instance. It keeps reading if its server stops or is cut off.</summary>
    public async Task RunAsync(SimulatedUser user)
    {
        var server = user.Pick<SimulatedServer>([.. cluster.World.Servers]);
        if (!server.IsUp || JournalOf(server) is var journal && !_taken.Add(journal)) return;

        var sentHome = 0;
        var caller = homes.NewCaller(user, onSend: () => sentHome++);
        var local = caller.Local = NewCopies(user, server, journal);
        var reads = new List<Task>();
        for (var steps = user.Random.Next(10, 100); steps > 0 || !reads.TrueForAll(Ended); steps--)
        {
            for (var count = steps > 0 ? user.Random.Next(3) : 0; count > 0; count--) reads.Add(ReadAsync());
            await user.DelayAsync(2 * user.Random.NextDouble() * Step);
            local.Tick();
        }

        _taken.Remove(journal);
        await Task.WhenAll(reads);

        static bool Ended(Task read) => read.IsCompleted;

        async Task ReadAsync()
        {
            var (id, since, sentBefore) = (user.Pick(DiaryJudge.Ids), judge.Moment, sentHome);
            try
            {
                var pages =
                    await caller.CallAsync<Pages>(InputKind.Query, id, new ReadPages(), null, default);
                if (!journal.IsAheadOfJudge) judge.OnRead(id, pages, since);
                if (sentHome == sentBefore && pages.Count > 0) judge.Seen.Add("local answer");
                if (sentHome > sentBefore) judge.Seen.Add("sent home");
            }
            catch (AggregateCallException e) when (e.Failure == AggregateFailure.Unavailable)
            {
                judge.Seen.Add($"{e.Failure}");
            }
        }
    }

    private static JudgedJournal JournalOf(SimulatedServer server) =>
        (JudgedJournal)SimulatedReplica.JournalOf(server);

    private LocalQueries NewCopies(SimulatedUser user, SimulatedServer server, JudgedJournal journal)
    {
        var services = homes.ServicesOf(user);
        var table = new CopyTable(services.Scheduler, bytesMax: user.Pick(4 << 10, 1 << 20));
        journal.Feed.Watch(new ForgetfulWatcher(table, bug));
        var rounds = new ReadRounds(StartBarrier, services.Scheduler, table.Gate);

        // Otherwise its role is limited to some ids, and it loads through the leader.
        if (user.Random.Next(4) > 0)
            services.Storing.Replica = new(services.Storing, journal.Feed.Views, rounds);
        return new(services, table, rounds);

        void StartBarrier(IBarrierWaiter waiter)
        {
            if (bug != PlantedBug.SkipsBarrier && JournalOf(server) == journal
                && SimulatedReplica.TryStartBarrier(server, waiter))
                return;

            waiter.OnBegin();
            waiter.OnEnd(hasPassed: bug == PlantedBug.SkipsBarrier);
        }
    }

    private sealed class ForgetfulWatcher(CopyTable table, PlantedBug bug) : IReplicaWatcher
    {
        public void OnStored(StoreDecisions write) => table.OnStored(write);

        public void OnChanged(ReadOnlySpan<byte> id)
        {
            if (bug != PlantedBug.CopyOutlivesErase) table.OnChanged(id);
        }

        public void OnAllChanged()
        {
            if (bug != PlantedBug.CopyOutlivesRestore) table.OnAllChanged();
        }
    }
}
