using Akka.Actor;
using RaftAkka.Client;

namespace RaftAkka.Tests.Client;

/// <summary>No answer of one server hides the others.</summary>
public sealed class StatusMembersTests : ClientTest
{
    private StatusCall _call = new(TimeSpan.FromSeconds(2));
    private IActorRef _collector = ActorRefs.Nobody;

    [Fact]
    public void An_empty_server_that_answers_first_does_not_end_the_call()
    {
        Ask(known: []);
        Answer(Empty(N1));
        Assert.False(_call.Outcome.IsCompleted);

        Answer(Sound(N2, leader: N2), Sound(N3, leader: N2));

        Assert.Equal((N2.Id, true, 3), (Status.Leader, Status.HasQuorum, Status.Servers.Count));
        Assert.DoesNotContain("init", Assert.Single(Status.Servers[0].Problems), StringComparison.Ordinal);
    }

    [Fact]
    public void The_seeds_are_asked_although_the_client_has_its_members_from_an_empty_server()
    {
        Ask(known: Empty(N1).View.Members);

        Answer(Empty(N1));

        N2.Sessions.ExpectMsg<AskStatus>();
        Assert.False(_call.Outcome.IsCompleted);
    }

    [Fact]
    public void A_call_for_one_address_asks_no_other()
    {
        _call = new(TimeSpan.FromSeconds(2)) { OnlyAt = N3.Address, Until = _ => true };
        Ask(known: Empty(N1).View.Members);
        Pass(Seconds(1));

        N3.Sessions.ExpectMsg<AskStatus>();
        Assert.False(N1.Sessions.HasMessages || N2.Sessions.HasMessages);
    }

    [Fact]
    public void Without_a_log_the_members_are_unknown_and_the_silent_seeds_are_listed()
    {
        Ask(known: []);
        Answer(Empty(N1));
        Pass(Seconds(2));

        Assert.False(Status.AreMembersKnown);
        Assert.Equal([N1.Address, N2.Address, N3.Address], Status.Servers.Select(server => server.Address));
    }

    [Fact]
    public void A_server_that_follows_a_leader_before_it_has_the_members_is_no_majority()
    {
        var joining = Empty(N1);
        Ask(known: []);
        Answer(joining with { View = joining.View with { Term = new Term(5), Leader = N2.Id } });
        Pass(Seconds(2));

        Assert.False(Status.IsServing);
    }

    [Fact]
    public void A_former_member_with_a_later_term_does_not_hide_the_leader()
    {
        Ask(known: []);
        var (former, leader) = (Sound(N1, leader: null), Sound(N2, leader: N2));
        var view = leader.View with { Members = [.. leader.View.Members.Skip(1)], MembersIndex = new(9) };

        Answer(former with { View = former.View with { Term = new Term(8) } });
        Answer(leader with { View = view }, Sound(N3, leader: N2) with { View = view });

        Assert.Equal([N2.Id, N3.Id], Status.Servers.Select(server => server.Server));
        Assert.Equal(N1.Id, Assert.Single(Status.Outsiders).Server);
        Assert.Equal(new Term(5), Status.Term);
    }

    [Fact]
    public void A_lone_leader_does_not_hide_the_other_seeds()
    {
        _call = new StatusCall(Seconds(2)) { AsksAllSeeds = true };
        var lone = Empty(N1).View with { Term = new Term(2), Leader = N1.Id };
        Ask(known: lone.Members);

        Answer(Sound(N1, leader: N1) with { View = lone });
        Answer(Sound(N2, leader: N2), Sound(N3, leader: N2));

        Assert.Equal((N2.Id, 3), (Status.Leader, Status.Servers.Count));
    }

    [Theory]
    [InlineData(true, 0)]
    [InlineData(false, 1)]   // The other one has just restarted, and has already got an answer.
    public void Followers_that_do_not_hear_each_other_could_elect_no_leader(bool isMutual, int failures)
    {
        Ask(known: []);

        Answer(Sound(N1, leader: N1) with { FailuresTolerated = 1 });
        Answer(Sound(N2, leader: N1) with { Unheard = [N3.Id] });
        Answer(Sound(N3, leader: N1) with { Unheard = isMutual ? [N2.Id] : [] });

        Assert.Equal((failures, isMutual), (Status.FailuresTolerated, Status.Servers[1].Note is not null));
    }

    [Fact]
    public void A_contradicted_server_is_not_blamed_on_the_network()
    {
        Ask(known: []);

        Answer(Sound(N1, leader: N1), Sound(N2, leader: N1));
        Answer(Sound(N3, leader: null) with { IsContradicted = true });

        Assert.Null(Status.Servers[2].Note);
    }

    [Fact]
    public void Followers_that_only_this_client_cannot_reach_have_no_broken_link()
    {
        Ask(known: []);

        Answer(Sound(N1, leader: N1) with { FailuresTolerated = 1, Progress = [Heard(N2), Heard(N3)] });
        Pass(Seconds(2));

        Assert.Equal(1, Status.FailuresTolerated);

        static MemberProgress Heard(PlayedServer one) => new() { Server = one.Id, Match = new(9) };
    }

    [Fact]
    public void The_members_come_from_the_followers_of_a_leader_that_does_not_answer()
    {
        var stranger = Sound(N1, leader: null);
        var alone = Empty(N1).View with { Term = new Term(8), MembersIndex = new(20) };
        Ask(known: []);

        Answer(Sound(N3, leader: N2), stranger with { View = alone });
        Pass(Seconds(2));

        Assert.Equal((N2.Id, 3), (Status.UnreachableLeader, Status.Servers.Count));
    }

    [Fact]
    public void A_silent_seed_that_is_no_member_delays_the_status_only_briefly()
    {
        _call = new StatusCall(Seconds(60)) { AsksAllSeeds = true };
        var lone = Empty(N1).View with { Term = new Term(2), Leader = N1.Id };
        Ask(known: lone.Members);
        Answer(Sound(N1, leader: N1) with { View = lone });
        Assert.False(_call.Outcome.IsCompleted);

        Pass(Seconds(1));

        Assert.Equal(N1.Id, Status.Leader);
    }

    [Theory]
    [InlineData(HealingStep.None, true)]
    [InlineData(HealingStep.AwaitingAdmission, false)]
    public void A_lone_server_with_a_sound_log_knows_the_members(HealingStep step, bool areKnown)
    {
        Ask(known: []);

        Answer(Empty(N1) with { Healing = step, LastIndex = new(9) });
        Pass(Seconds(2));

        Assert.Equal(areKnown, Status.AreMembersKnown);
    }

    [Fact]
    public void Members_whose_addresses_are_withheld_are_listed_and_counted()
    {
        RosterEntry[] others = [new(N2.Id, MemberRole.Voter), new(N3.Id, MemberRole.Voter)];
        var view = Empty(N1).View with { Term = new Term(5), Leader = N1.Id, Withheld = others };
        Ask(known: []);

        Answer(Sound(N1, leader: N1) with { View = view });
        Pass(Seconds(2));

        Assert.False(Status.HasQuorum);
        Assert.Equal([N1.Id, N2.Id, N3.Id], Status.Servers.Select(server => server.Server));
        Assert.Equal([true, false, false], Status.Servers.Select(server => server.IsAsked));
    }

    private ClusterStatus Status => _call.Outcome.IsCompletedSuccessfully
        ? _call.Outcome.Result
        : throw new InvalidOperationException("The status is not complete.");

    private static ServerStatus Empty(PlayedServer server) => new(
        server.Id, ServerRole.Follower, new ClusterView(Term.Zero, null, [new(server.Id, server.Address)]),
        default, default, default)
    {
        Healing = HealingStep.Searching,
        Address = server.Address,
        Problems = [RaftAkka.Server.Startup.StartTexts.WaitsForInit("raftakka init")],
    };

    private ServerStatus Sound(PlayedServer server, PlayedServer? leader) => new(
        server.Id, server == leader ? ServerRole.Leader : ServerRole.Follower,
        View(term: 5, leader) with { MembersIndex = new(1) }, new(9), new(9), new(9))
    {
        Address = server.Address,
    };

    private void Ask(IReadOnlyList<MemberAddress> known)
    {
        var settings = Settings with { Seeds = [N1.Address, N2.Address, N3.Address] };
        _collector = Start(StatusCollector.Props(_call, settings, this, known), "collector");
    }

    private void Answer(params ServerStatus[] statuses)
    {
        foreach (var status in statuses) _collector.Tell(status, TestActor);
    }
}
