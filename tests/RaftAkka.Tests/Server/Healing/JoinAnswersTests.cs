using RaftAkka.Log;
using RaftAkka.Tests.Server.Cast;
using static RaftAkka.Testing.Logs;

namespace RaftAkka.Tests.Server.Healing;

/// <summary>What Sam tells a server that looks for its cluster. Tim is no member.</summary>
public sealed class JoinAnswersTests : ServerStory
{
    private static readonly JoinRequest Request = new(At(1), new(42), IsSpare: false, HasDerivedId: false);

    [Fact]
    public void A_server_that_has_not_read_its_log_does_not_claim_to_be_empty()
    {
        Starts();

        Assert.Empty(Asks(Ann));
    }

    [Fact]
    public void A_question_in_the_name_of_another_address_gets_no_answer()
    {
        Follows(term: 0);

        Tim.Says(new AskToJoin(Tim.Header(0), Ann.Address, Request: null));

        Assert.Empty(Tim.HearsAll().Concat(Ann.HearsAll()));
    }

    [Fact]
    public void A_flood_of_questions_is_answered_in_part()
    {
        Follows(term: 0);

        Assert.Equal(256, Enumerable.Range(0, 300).Sum(_ => Asks(Tim).Length));
    }

    [Fact]
    public void The_list_in_the_settings_gives_nobody_a_seat()
    {
        Follows(term: 0);

        var answer = Assert.Single(Asks(Ann));

        Assert.Equal((Standing.Unfounded, null), (answer.Standing, answer.Seat));
    }

    [Fact]
    public void A_follower_names_the_seat_and_admits_nobody()
    {
        FollowsAsMember();

        var answer = Assert.Single(Asks(Ann, Request));

        Assert.Equal((Standing.KnowsCluster, Ann.Id), (answer.Standing, answer.Seat));
        Disk.HearsNothing();
    }

    [Fact]
    public void A_leader_admits_a_server_only_once_its_members_are_committed()
    {
        FollowsAsMember();
        WinsTerm(6);
        Assert.Equal(Standing.KnowsCluster, Assert.Single(Asks(Tim, Request)).Standing);
        Disk.HearsNothing();

        AllAccept(term: 6, matched: 2);

        Assert.Equal(Standing.Leads, Assert.Single(Asks(Tim, Request)).Standing);
        Assert.Equal(EntryKind.Configuration, Disk.Takes().Entries.First.Kind);
    }

    private static JoinAnswer[] Asks(Peer peer, JoinRequest? request = null)
    {
        peer.Says(new AskToJoin(peer.Header(0), peer.Address, request));
        return [.. peer.HearsAll().OfType<JoinAnswer>()];
    }

    private void FollowsAsMember()
    {
        var members = OfMembers(1, 5, Members("ann bea sam"));
        Starts();
        Disk.Hears<OpenLog>();
        Disk.Says(Disk.Opened(term: 5, vote: null, LogSlice.Of(members), cached: 1) with
        {
            Configurations = [(members.Index, members.Payload)],
        });
        OpensSnapshots(newest: null);
    }
}
