using RaftAkka.Server.Healing;
using RaftAkka.Tests.Server.Cast;
using static RaftAkka.Testing.Logs;
using static RaftAkka.Tests.Server.Cast.ServerFixture;

namespace RaftAkka.Tests.Server.Healing;

/// <summary>The changes of members that a leader makes by itself. Cid is a replica.</summary>
public sealed class AutopilotTests
{
    private static readonly ServerId Cid = new("cid");
    private static readonly ServerId Tim = new("tim");

    private readonly ServerFixture _sam = new(
        log: [5], commit: 1, settings => settings with { SpareAfter = TimeSpan.FromSeconds(20) });

    private readonly LeaderFixture _leader;
    private readonly Autopilot _autopilot;
    private bool _isCidSpare;

    public AutopilotTests()
    {
        _sam.Members.OnAppended(LogSlice.Of(OfMembers(1, 5, Members("ann bea cid~ sam"))));
        _leader = new LeaderFixture(_sam);
        _autopilot = new Autopilot(_sam.Server, _sam.Members, _leader.Followers, _leader.Changes);
        Beats(seconds: 1, hearing: [Ann, Bea, Cid]);
    }

    [Fact]
    public void A_new_server_is_admitted_as_a_learner()
    {
        Assert.Empty(Admit(Tim, "tim:4053"));
        Assert.Equal(MemberRole.Learner, RoleOf(Tim));
    }

    [Fact]
    public void A_request_for_outdated_members_changes_nothing()
    {
        Admit(Tim, "tim:4053", membersIndex: 0);

        Assert.Null(RoleOf(Tim));
    }

    [Fact]
    public void A_server_with_the_name_of_a_member_elsewhere_is_refused() =>
        Assert.Equal("the member bea at bea:4053 has its name", Admit(Bea, "other:4053"));

    [Fact]
    public void A_voter_is_replaced_by_its_next_generation_only_when_it_is_silent()
    {
        Assert.Equal("bea has answered from there a moment ago", Admit(Bea, "bea:4053"));

        Beats(seconds: 1, hearing: [Ann, Cid]);

        Assert.Empty(Admit(Bea, "bea:4053"));
        Assert.Equal(MemberRole.Learner, RoleOf(new ServerId("bea.gen2")));
        Assert.Single(_sam.Lines.With("replacing bea by bea.gen2"));
    }

    [Fact]
    public void No_voter_is_replaced_without_a_majority_that_answers()
    {
        Beats(seconds: 1, hearing: [Cid]);

        Assert.Equal("the healthy voters are no majority without ann, bea", Admit(Bea, "bea:4053"));
    }

    [Fact]
    public void A_voter_is_reported_after_ten_seconds_of_silence_until_it_answers()
    {
        Beats(seconds: 9, hearing: [Ann]);
        Assert.Empty(_autopilot.Problems);

        Beats(seconds: 1, hearing: [Ann]);
        Assert.Matches("bea is silent", Assert.Single(_autopilot.Problems));

        Beats(seconds: 1, hearing: [Ann, Bea]);
        Assert.Empty(_autopilot.Problems);
    }

    [Fact]
    public void A_replica_that_is_no_spare_never_takes_over_and_the_silence_is_logged_once()
    {
        Beats(seconds: 30, hearing: [Ann, Cid]);

        Assert.Equal(MemberRole.Replica, RoleOf(Cid));
        Assert.Single(_sam.Lines.With("bea is silent"));
    }

    [Fact]
    public void A_spare_takes_over_from_a_voter_that_stays_silent()
    {
        _isCidSpare = true;
        Beats(seconds: 19, hearing: [Ann, Cid]);
        Assert.Equal(MemberRole.Replica, RoleOf(Cid));
        Assert.Empty(_autopilot.Problems);

        Beats(seconds: 1, hearing: [Ann, Cid]);

        Assert.DoesNotContain(_sam.Members.Current.Members, member => member.Id == Bea);
        Assert.Single(_sam.Lines.With("replacing bea by cid: it has been silent for 20 s"));
    }

    [Fact]
    public void The_time_in_which_the_leader_stood_still_is_no_silence()
    {
        _isCidSpare = true;
        _sam.Pass(60_000);

        Beats(seconds: 1, hearing: [Ann, Cid]);

        Assert.Equal(MemberRole.Replica, RoleOf(Cid));
    }

    private MemberRole? RoleOf(ServerId id) => _sam.Members.Current.Find(id)?.Role;

    private string Admit(ServerId id, string address, int membersIndex = 1)
    {
        var request = new JoinRequest(At(membersIndex), new DiskId(42), IsSpare: false, HasDerivedId: false);
        var ask = new AskToJoin(_leader.HeaderOf(id), address, request);
        return _autopilot.Admit(ask, _sam.Members.FindAt(address));
    }

    private void Beats(int seconds, ServerId[] hearing)
    {
        for (var beat = 0; beat < 10 * seconds; beat++)
        {
            _sam.Pass(100);
            foreach (var peer in hearing)
                _leader.Hears(peer, report => report with { IsSpare = peer == Cid && _isCidSpare });
            _autopilot.Beat();
        }
    }
}
