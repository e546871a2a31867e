using Akka.Actor;
using Akka.TestKit;
using RaftAkka.Machine;
using RaftAkka.Server.Messages;

namespace RaftAkka.Tests.Sessions;

/// <summary>A server with room for one poll, which Ann has taken. Bob wants it, too.</summary>
public sealed class PollQuotaTests : SessionTest
{
    private readonly TestProbe _bob;
    private readonly IActorRef _ofAnn;
    private readonly IActorRef _ofBob;

    public PollQuotaTests()
    {
        PollMemory.Bytes = QueuedRead.BytesOfPoll(Payload().Length);
        _ofAnn = StartSession();
        _bob = CreateTestProbe("bob");
        _ofBob = Connect(_bob, "bob");
        _ofAnn.Tell(Poll(1), Ann.Ref);
        Server.ExpectMsg<ValidatedQueries>();
    }

    [Fact]
    public void A_further_poll_is_refused_before_it_enters_the_mailbox_of_the_server()
    {
        _ofBob.Tell(Poll(1), _bob.Ref);

        Assert.False(Server.HasMessages);
        Assert.Equal(RefusalReason.Busy, _bob.ExpectMsg<BatchRefused>().Reason);
    }

    [Fact]
    public void A_query_that_does_not_wait_still_passes()
    {
        _ofBob.Tell(new SendQueries(1, Payload()), _bob.Ref);

        Assert.False(Server.ExpectMsg<ValidatedQueries>().Request.IsLongPoll);
    }

    [Fact]
    public void An_answer_makes_room()
    {
        _ofAnn.Tell(new QueriesAnswered(1, []), Server.Ref);

        AssertRoomForOne();
    }

    [Fact]
    public void A_client_that_leaves_makes_room()
    {
        Sys.Stop(_ofAnn);

        AssertRoomForOne();
    }

    [Fact]
    public void A_larger_share_of_the_heap_makes_room()
    {
        PollMemory.Bytes *= 2;

        AssertRoomForOne();
    }

    private static SendQueries Poll(long batch) => new(batch, Payload()) { IsLongPoll = true };

    private void AssertRoomForOne()
    {
        _ofBob.Tell(Poll(7), _bob.Ref);
        _ofBob.Tell(Poll(8), _bob.Ref);

        Assert.Equal(7, Server.ExpectMsg<ValidatedQueries>().Request.Batch);
        Assert.Equal(8, _bob.ExpectMsg<BatchRefused>().Batch);
    }
}
