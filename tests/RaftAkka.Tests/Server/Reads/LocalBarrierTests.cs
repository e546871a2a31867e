using Akka.Actor;
using RaftAkka.Machine;
using RaftAkka.Server.Reads;
using RaftAkka.Snapshots;
using RaftAkka.Tests.Server.Cast;
using static RaftAkka.Testing.Logs;

namespace RaftAkka.Tests.Server.Reads;

/// <summary>When the server passes a barrier of its own process without asking the machine.</summary>
public sealed class LocalBarrierTests : ServerStory
{
    private readonly Waiter _waiter = new();

    [Fact]
    public void A_barrier_does_not_wait_while_the_machine_applies_later_entries()
    {
        FollowsAnn(term: 5, log: [5, 5]);
        Ann.Beats(term: 5, Id(2, 5), commit: 1);
        MachineApplies();
        var request = StartBarrier();
        Ann.Beats(term: 5, Id(2, 5), commit: 2);
        Machine.Hears<ApplyEntries>();

        Ann.AnswersReadIndex(term: 5, request, index: 1);

        Assert.True(_waiter.HasPassed);
        Machine.HearsNothing();
    }

    [Fact]
    public void A_barrier_waits_behind_an_entry_that_the_machine_has_not_applied()
    {
        FollowsAnn(term: 5, log: [5, 5]);
        Ann.Beats(term: 5, Id(2, 5), commit: 1);
        MachineApplies();
        Ann.Beats(term: 5, Id(2, 5), commit: 2);

        Ann.AnswersReadIndex(term: 5, StartBarrier(), index: 2);

        Assert.Null(_waiter.HasPassed);
        Assert.Single(Machine.HearsAll().OfType<AnswerQueries>());
    }

    // The snapshot may be a repair, and the machine only drops the copies of the wrong state at its end.
    [Fact]
    public void A_barrier_waits_behind_the_restore_of_a_snapshot()
    {
        FollowsFrom(Snapshot(3, 5), term: 5, @base: Id(3, 5), log: []);
        Ann.Beats(term: 5, Id(3, 5), commit: 3);
        var request = StartBarrier();
        Ann.Sends(term: 5, Snapshot(9, 5));
        Streams.Says(new SnapshotReceived(Snapshot(9, 5), new Term(5)));

        Ann.AnswersReadIndex(term: 5, request, index: 3);

        Assert.Null(_waiter.HasPassed);
        Assert.Single(Machine.HearsAll().OfType<AnswerQueries>());
    }

    private ReadId StartBarrier()
    {
        new LocalBarrier(((ExtendedActorSystem)Sys).Provider, Server, _waiter).Send();
        return Assert.Single(Ann.HearsAll().OfType<AskReadIndex>()).Id;
    }

    private sealed class Waiter : IBarrierWaiter
    {
        public bool? HasPassed { get; private set; }

        public void OnBegin() => HasPassed = null;

        public void OnEnd(bool hasPassed) => HasPassed = hasPassed;
    }
}
