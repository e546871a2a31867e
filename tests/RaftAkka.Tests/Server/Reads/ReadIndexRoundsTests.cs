using Akka.Actor;
using RaftAkka.Machine;
using RaftAkka.Server.Reads;
using RaftAkka.Tests.Server.Cast;
using static RaftAkka.Testing.Logs;

namespace RaftAkka.Tests.Server.Reads;

/// <summary>The rounds by which a leader confirms its reads (dissertation §6.4).</summary>
public sealed class ReadIndexRoundsTests
{
    private readonly ReadIndexRounds _rounds = new();

    [Fact]
    public void A_read_that_arrives_during_a_round_waits_for_the_next_one()
    {
        _rounds.Add(Read(1));
        _rounds.Begin(At(4), now: default);
        _rounds.Add(Read(2));

        Assert.True(_rounds.TryTake(_ => true, out var index, out var first));
        Assert.Equal((At(4), 1), (index, Assert.Single(first.Local).Batch));
        Assert.False(_rounds.TryTake(_ => true, out _, out _));

        _rounds.Begin(At(9), now: default);
        Assert.True(_rounds.TryTake(_ => true, out index, out var second));
        Assert.Equal((At(9), 2), (index, Assert.Single(second.Local).Batch));
    }

    [Fact]
    public void A_late_answer_does_not_replace_a_newer_one()
    {
        _rounds.OnAnswer(ServerFixture.Ann, new ReadRound(3));
        _rounds.OnAnswer(ServerFixture.Ann, new ReadRound(1));

        Assert.True(_rounds.HasAnswered(ServerFixture.Ann, new ReadRound(3)));
        Assert.False(_rounds.HasAnswered(ServerFixture.Ann, new ReadRound(4)));
        Assert.False(_rounds.HasAnswered(ServerFixture.Bea, new ReadRound(1)));
    }

    [Fact]
    public void A_followers_later_request_replaces_its_earlier_one()
    {
        _rounds.Add(ServerFixture.Ann, new ReadId(1));
        _rounds.Add(ServerFixture.Bea, new ReadId(7));
        _rounds.Add(ServerFixture.Ann, new ReadId(2));

        Assert.Equal([7, 2], Assert.Single(_rounds.All).Followers.Select(read => read.Id.Value));
    }

    [Fact]
    public void A_round_without_reads_keeps_no_later_read_waiting()
    {
        var rounds = new ReadIndexRounds();

        rounds.Begin(At(1), TimeSpan.Zero);

        Assert.False(rounds.IsInFlight);
    }

    [Fact]
    public void Only_the_follower_that_has_asked_awaits_the_round()
    {
        var rounds = new ReadIndexRounds();
        rounds.Add(ServerFixture.Ann, new ReadId(7));

        rounds.Begin(At(1), TimeSpan.Zero);

        Assert.True(rounds.IsAwaitedBy(ServerFixture.Ann));
        Assert.False(rounds.IsAwaitedBy(ServerFixture.Bea));
    }

    private static QueuedRead Read(long batch) => new(ActorRefs.Nobody, batch, default);
}
