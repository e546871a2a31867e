using Akka.Actor;
using RaftAkka.Client;

namespace RaftAkka.Tests.Client;

public sealed class InitTests : ClientTest
{
    private readonly InitCall _call = new(TimeSpan.FromSeconds(10));

    public InitTests()
    {
        Settings = Settings with { Seeds = [N1.Address, N2.Address] };
        Start(InitRequest.Props(_call, Settings, this), "init");
    }

    [Fact]
    public async Task One_server_is_asked_until_the_cluster_has_a_leader()
    {
        Answers(N1, InitOutcome.Waiting);
        Answers(N1, InitOutcome.Founding);
        Answers(N1, InitOutcome.Exists);
        Assert.False(_call.Outcome.IsCompleted);

        Reports(N1, leader: N2);

        Assert.True(await _call.Outcome);
        N2.ExpectNothing();
    }

    [Fact]
    public async Task A_cluster_with_a_leader_gets_no_request_even_behind_a_silent_seed()
    {
        Pass(Settings.ServerTimeout);
        Reports(N2, leader: N2);

        Assert.False(await _call.Outcome);
        N2.ExpectNothing();
    }

    [Fact]
    public void A_seed_that_reads_its_log_costs_less_time_than_a_silent_one()
    {
        N1.Sessions.ExpectMsg<AskStatus>();
        N1.Sessions.LastSender.Tell(
            new ServerStatus(N1.Id, ServerRole.Recovering, View(0, null), default, default, default));
        Pass(Milliseconds(250));

        N2.Sessions.ExpectMsg<AskStatus>();
    }

    [Fact]
    public async Task A_cluster_without_a_leader_exists_too()
    {
        Answers(N1, InitOutcome.Exists);

        Assert.False(await _call.Outcome);
    }

    [Theory]
    [InlineData(false, "Nothing was bootstrapped")]
    [InlineData(true, "It is unknown whether")]
    public void A_timeout_names_what_was_missing_and_the_outcome(bool hasBegun, string outcome)
    {
        Answers(N1, hasBegun ? InitOutcome.Founding : InitOutcome.Waiting);
        Pass(_call.Timeout);

        Assert.True(hasBegun ? Failure is OutcomeUnknownException : Failure is MembersNotChangedException);
        Assert.Matches($"the facts.*{outcome}", Failure.Message);
    }

    [Fact]
    public void After_a_lost_answer_it_is_unknown_who_founded_the_cluster()
    {
        Reports(N1, leader: null);
        N1.Sessions.ExpectMsg<InitCluster>();
        Pass(Settings.ServerTimeout);
        Reports(N2, leader: N1);

        Assert.IsType<OutcomeUnknownException>(Failure);
    }

    [Fact]
    public void A_refusal_ends_the_call_at_once()
    {
        Answers(N1, InitOutcome.Refused);

        Assert.Equal(FailureKind.Permanent, Assert.IsType<MembersNotChangedException>(Failure).Kind);
    }

    [Fact]
    public void An_older_release_gets_no_request_that_it_cannot_read()
    {
        Reports(N1, leader: null, ReleaseLevel.Unknown);
        N1.ExpectNothing();
        Pass(_call.Timeout);

        Assert.Contains("n1 knows no leader, and runs a release before 0.8.0", Failure.Message);
    }

    private Exception Failure => _call.Outcome.Exception!.InnerException!;

    private void Reports(
        PlayedServer server, PlayedServer? leader, ReleaseLevel release = ReleaseLevel.Current)
    {
        server.Sessions.ExpectMsg<AskStatus>();
        server.Sessions.LastSender.Tell(
            new ServerStatus(server.Id, ServerRole.Follower, View(1, leader), default, default, default)
            {
                Release = release,
            });
    }

    private void Answers(PlayedServer server, InitOutcome outcome)
    {
        Reports(server, leader: null);
        server.Sessions.ExpectMsg<InitCluster>();
        server.Sessions.LastSender.Tell(new InitAnswer(server.Id, outcome, "the facts"));
        Pass(Milliseconds(250));
    }
}
