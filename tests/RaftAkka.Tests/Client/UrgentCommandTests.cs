using RaftAkka.Client;
using RaftAkka.Protocol.Sessions;

namespace RaftAkka.Tests.Client;

public sealed class UrgentCommandTests : ClientTest
{
    [Fact]
    public void An_urgent_command_passes_a_client_without_room_for_calls_batches_or_numbers()
    {
        Settings = Settings with { CallsInFlightMax = 2, BatchesInFlightMax = 1 };
        StartClientWithSession();
        var first = CallTogether("a", "b")[0];
        N1.ExpectCommands();
        AssertFails<CommandNotAppliedException>(Call("c"));

        var renewal = Urgent("renew");

        var sent = N1.Session.ExpectMsg<SendCommands>();
        Assert.True(sent.IsUrgent);
        N1.AnswersDone(new Sent(sent.Batch, sent.Payload));
        AssertResult("renew!", renewal);
        AssertWaits(first);
    }

    [Fact]
    public void An_urgent_command_goes_first_and_stays_urgent_in_a_new_session()
    {
        StartClientWithSession();
        Urgent("renew");
        N1.Answers(N1.ExpectCommands(), CommandStatus.SessionExpired);
        Call("a");

        N1.Registers(session: 11);

        Assert.True(N1.Session.ExpectMsg<SendCommands>().IsUrgent);
        Assert.False(N1.Session.ExpectMsg<SendCommands>().IsUrgent);
    }

    [Fact]
    public void A_failure_says_whether_another_try_can_succeed()
    {
        Settings = Settings with { CallsInFlightMax = 1 };
        StartClientWithSession();
        var tooLarge = Call(new string('x', 200_000));
        Call("a");
        var refused = Call("b");
        Submissions.Close();
        var stopped = CallTogether("c")[0];

        Assert.Equal(FailureKind.Permanent, AssertFails<CommandNotAppliedException>(tooLarge).Kind);
        Assert.Equal(FailureKind.ClientBusy, AssertFails<CommandNotAppliedException>(refused).Kind);
        Assert.Equal(FailureKind.Permanent, AssertFails<CommandNotAppliedException>(stopped).Kind);
    }

    private ClientCall Urgent(string body)
    {
        var call = new ClientCall(ClientCallKind.Command, Bytes(body), Seconds(10)) { IsUrgent = true };
        Together(call);
        return call;
    }
}
