using RaftAkka.Client;

namespace RaftAkka.Tests.Client;

/// <summary>Calls that the servers do not permit end at once, and leave others alone.</summary>
public sealed class NotPermittedTests : ClientTest
{
    [Fact]
    public void A_client_without_a_role_is_told_so_at_once()
    {
        StartClient();
        var (command, query) = (Call("a"), Query("b"));
        Client.Tell(new ClientRefused(N1.Id, "no role", IsFinal: true) { IsNotPermitted = true }, N1.Sessions.Ref);

        Assert.Equal("no role", AssertFails<NotPermittedException>(command).Message);
        AssertFails<NotPermittedException>(query);
    }

    [Fact]
    public void A_client_that_may_only_read_gets_no_session_and_reads_on()
    {
        StartClientWithLeader();
        var command = Call("a");
        N1.Says(new BatchRefused(N1.ExpectRegister().Batch, RefusalReason.NotPermitted, View(term: 1, leader: N1), "no role"));
        AssertFails<NotPermittedException>(command);

        var query = Query("b");
        N1.AnswersDone(N1.ExpectQueries());
        AssertResult("b!", query);
        Pass(Seconds(1));
        AssertFails<NotPermittedException>(Denied());   // The next command asks again.

        ClientCall Denied()
        {
            var next = Call("c");
            N1.Says(new BatchRefused(N1.ExpectRegister().Batch, RefusalReason.NotPermitted, View(term: 1, leader: N1), "no role"));
            return next;
        }
    }

    [Fact]
    public void Commands_for_other_keys_end_and_the_rest_of_their_batch_is_applied()
    {
        StartClientWithSession();
        var calls = CallTogether("a", "b", "c");
        var sent = N1.ExpectCommands();
        N1.Denies(sent, sent.Sequences[1]);

        AssertFails<NotPermittedException>(calls[1]);
        AssertWaits(calls[0]);
        Pass(DeadlineWheel.Tick);
        var again = N1.ExpectCommands();
        Assert.Equal(["a", "c"], again.Texts);
        N1.AnswersDone(again);
        AssertResult("a!", calls[0]);
        AssertResult("c!", calls[2]);
    }

    [Theory, InlineData(RefusalReason.Malformed, true), InlineData(RefusalReason.DiskReserved, false)]
    public void A_command_that_the_servers_cannot_apply_ends_and_the_rest_of_its_batch_is_applied(
        RefusalReason reason, bool isPermanent)
    {
        StartClientWithSession();
        var calls = CallTogether("a", "b");
        var sent = N1.ExpectCommands();
        N1.Denies(sent, reason, sent.Sequences[1]);

        var refusal = AssertFails<CommandNotAppliedException>(calls[1]);
        Assert.Contains("no role", refusal.Message, StringComparison.Ordinal);
        Assert.Equal(isPermanent, refusal.Kind == FailureKind.Permanent);
        Pass(DeadlineWheel.Tick);
        var again = N1.ExpectCommands();
        Assert.Equal(["a"], again.Texts);
        N1.AnswersDone(again);
        AssertResult("a!", calls[0]);
    }

    [Fact]
    public void A_batch_that_is_not_permitted_ends_as_a_whole()
    {
        StartClientWithSession();
        var calls = CallTogether("a", "b");
        N1.Denies(N1.ExpectCommands());

        Assert.All(calls, call => AssertFails<NotPermittedException>(call));
        N1.ExpectNothing();
    }

    // The rules may have changed between the two tries.
    [Fact]
    public void A_command_whose_first_try_may_have_been_applied_stays_unknown()
    {
        StartClientWithSession();
        var call = Call("a");
        N1.Refuses(N1.ExpectCommands(), RefusalReason.LeadershipLost, View(term: 2, leader: null));
        N2.Takes(View(term: 3, leader: N2));
        N2.Denies(N2.ExpectCommands());

        AssertFails<OutcomeUnknownException>(call);
    }
}
