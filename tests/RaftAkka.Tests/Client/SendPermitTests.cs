using RaftAkka.Client;

namespace RaftAkka.Tests.Client;

/// <summary>
/// Commands that depend on a lease, in a client that admits one at a time. Where no time passes, no timer has
/// noticed the lease's end, as after a pause of the process.
/// </summary>
public sealed class SendPermitTests : ClientTest
{
    private const string Ended = "The lease has ended.";
    private const string Lapsed = "The lease has lapsed.";

    private readonly Lease _lease = new();

    public SendPermitTests()
    {
        Settings = Settings with { CallsInFlightMax = 2 };
        StartClientWithSession();
    }

    [Fact]
    public void A_queued_command_is_not_sent_after_the_end()
    {
        var (sent, queued) = (Write(), Write());

        _lease.Obstacle = Ended;
        N1.AnswersDone(N1.ExpectCommands());
        Pass(Seconds(0.2));

        AssertResult("write!", sent);
        Assert.EndsWith(Ended, AssertFails<CommandNotAppliedException>(queued).Message);
        Assert.False(N1.Session.HasMessages);
    }

    [Theory]
    [InlineData(true), InlineData(false)]
    public void The_next_leader_gets_only_the_other_commands_of_a_batch(bool mayBeInLog)
    {
        var write = NewWrite();
        Together(write, new ClientCall(ClientCallKind.Command, Bytes("other"), Seconds(10)));
        var reason = mayBeInLog ? RefusalReason.LeadershipLost : RefusalReason.NotLeader;
        N1.Refuses(N1.ExpectCommands(), reason, View(term: 2, leader: N2));

        _lease.Obstacle = Ended;
        N2.Takes(View(term: 2, leader: N2));
        Pass(Seconds(0.2));

        Assert.Equal(["other"], N2.ExpectCommands().Texts);
        if (mayBeInLog) AssertFails<OutcomeUnknownException>(write);
        else AssertFails<CommandNotAppliedException>(write);
    }

    [Fact]
    public void In_an_outage_commands_wait_until_the_end_and_no_longer()
    {
        var (sent, queued, other) = (Write(), Write(), Call("other"));
        Pass(Seconds(9));
        Assert.All([sent, queued], AssertWaits);

        _lease.Obstacle = Ended;
        Pass(Seconds(0.2));

        Assert.EndsWith(Ended, AssertFails<OutcomeUnknownException>(sent).Message);
        Assert.EndsWith(Ended, AssertFails<CommandNotAppliedException>(queued).Message);
        AssertWaits(other);
    }

    [Fact]
    public void A_lapse_holds_back_a_first_try_until_the_lease_returns()
    {
        _lease.Obstacle = Lapsed;
        var write = Write();
        Pass(Seconds(0.2));
        Assert.False(N1.Session.HasMessages);

        _lease.Obstacle = null;
        Pass(Seconds(0.1));
        N1.AnswersDone(N1.ExpectCommands());

        AssertResult("write!", write);
    }

    [Fact]
    public void A_lapse_holds_back_an_unanswered_command_from_the_next_leader_until_the_lease_returns()
    {
        var write = Write();
        N1.ExpectCommands();
        Call("other");
        N1.Refuses(N1.ExpectCommands(), RefusalReason.NotLeader, View(term: 2, leader: N2));

        _lease.Obstacle = Lapsed;
        N2.Takes(View(term: 2, leader: N2));
        N2.AnswersDone(N2.ExpectCommands());
        Pass(Seconds(1.5));   // Longer than the timeout of the first try.
        Assert.False(N2.Session.HasMessages);
        AssertWaits(write);

        _lease.Obstacle = null;
        Pass(Seconds(0.1));
        N2.AnswersDone(N2.ExpectCommands());

        AssertResult("write!", write);
    }

    [Fact]
    public void During_a_lapse_a_command_waits_until_its_deadline()
    {
        var write = Write();
        _lease.Obstacle = Lapsed;
        Pass(Seconds(9));
        AssertWaits(write);

        Pass(Seconds(1.2));

        Assert.Matches(Lapsed, AssertFails<OutcomeUnknownException>(write).Message);
    }

    private ClientCall NewWrite() => new(ClientCallKind.Command, Bytes("write"), Seconds(10))
    {
        Queueing = Queueing.BeforeTimeout with { CancelsOnlyUnsent = true, Permit = _lease },
    };

    private ClientCall Write()
    {
        var call = NewWrite();
        Together(call);
        return call;
    }

    private sealed class Lease : ISendPermit
    {
        public string? Obstacle { get; set; }

        public bool HasEnded => Obstacle == Ended;
    }
}
