using System.Diagnostics.CodeAnalysis;
using RaftAkka.Server.Healing;
using RaftAkka.Server.State;
using RaftAkka.Tests.Server.Cast;
using static RaftAkka.Testing.Logs;
using static RaftAkka.Tests.Server.Cast.ServerFixture;

namespace RaftAkka.Tests.Server.Healing;

/// <summary>The changes of members that a leader makes by itself. Cid is a replica.</summary>
public sealed class AutopilotTests
{
    private static readonly ServerId Cid = new("cid");
    private static readonly ServerId Tim = new("tim");
    private static readonly FoundingId Founded = new(77);

    private ServerFixture _sam;
    private LeaderFixture _leader;
    private Autopilot _autopilot;
    private bool _isCidSpare;

    public AutopilotTests() => Leads();

    [Fact]
    public void A_new_server_is_admitted_as_a_learner()
    {
        Assert.Empty(Admit(Tim, "tim:4053"));
        Assert.Equal(MemberRole.Learner, RoleOf(Tim));
    }

    [Fact]
    public void Slow_commits_give_the_voters_more_time_to_answer()
    {
        _sam.Server.Pace.OnElected(TimeSpan.FromSeconds(1));

        _sam.Pass(2000);

        Assert.Empty(Admit(Tim, "tim:4053"));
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
        Assert.Empty(_sam.Lines.With("is silent"));
    }

    [Fact]
    public void Nothing_changes_before_the_leader_has_committed_in_its_term_and_its_last_change()
    {
        Admit(Tim, "tim:4053");
        Assert.False(_autopilot.IsSettled);

        Leads(term: 4, founding: Founded);
        Assert.False(_autopilot.IsSettled);
        Assert.Equal(FoundingId.None, _sam.Members.Current.Founding);
    }

    [Fact]
    public void Without_healing_no_voter_is_replaced_but_a_new_server_is_admitted()
    {
        Leads(heals: false);
        _isCidSpare = true;
        Beats(seconds: 30, hearing: [Ann, Cid]);

        Assert.Equal("raft.healing.enabled is off on sam", Admit(Bea, "bea:4053"));
        Assert.Equal(MemberRole.Replica, RoleOf(Cid));
        Assert.Single(_autopilot.Problems);
        Assert.Empty(Admit(Tim, "tim:4053"));
    }

    [Theory, InlineData(true, "bea.gen2"), InlineData(false, "tim")]
    public void A_server_with_a_derived_id_takes_the_name_of_its_seat(bool hasDerivedId, string name)
    {
        Beats(seconds: 1, hearing: [Ann, Cid]);

        Admit(Tim, "bea:4053", hasDerivedId: hasDerivedId);

        Assert.Equal(MemberRole.Learner, RoleOf(new ServerId(name)));
    }

    [Fact]
    public void A_request_with_the_disk_that_the_seat_has_changes_nothing()
    {
        Leads(Members("ann bea cid~ sam").WithDisk(Bea, new DiskId(42)));
        Beats(seconds: 1, hearing: [Ann, Cid]);

        Admit(Bea, "bea:4053");

        Assert.Equal(At(1), _sam.Members.Index);
    }

    [Theory, InlineData("outvoted"), InlineData("doubted"), InlineData("rolled back")]
    public void A_voter_that_is_not_sound_is_no_part_of_the_majority_for_a_repair(string fault)
    {
        if (fault == "rolled back") Leads(Members("ann bea cid~ sam").WithDisk(Ann, DiskId.RolledBack));
        Beats(seconds: 1, hearing: [Ann, Cid]);
        if (fault == "outvoted")
            _leader.Hears(Ann, report => report with { Replica = ReplicaState.Outvoted });
        if (fault == "doubted") _leader.ProgressOf(Ann).StartDoubting(ReadRound.None);

        Assert.Matches("no majority without ann", Admit(Bea, "bea:4053"));
    }

    [Fact]
    public void Nobody_replaces_the_leader_itself() =>
        Assert.Equal("sam has answered from there a moment ago", Admit(ServerStory.Sam, "sam:4053"));

    [Theory]
    [InlineData("ann bea cid~ sam", "cid")]
    [InlineData("ann bea cid~ sam", "ann")]
    [InlineData("ann bea cid+ sam", "ann cid")]
    [InlineData("ann bea~ cid~ sam", "ann cid")]
    public void A_takeover_needs_a_majority_a_sound_spare_and_a_silent_voter(string members, string hearing)
    {
        _isCidSpare = true;
        Leads(Members(members));

        Beats(seconds: 30, [.. hearing.Split(' ').Select(name => new ServerId(name))]);

        Assert.Equal(At(1), _sam.Members.Index);
    }

    [Fact]
    public void A_spare_that_lacks_committed_entries_takes_over_only_once_it_has_them()
    {
        _isCidSpare = true;
        Beats(seconds: 1, hearing: [Ann, Cid]);
        _leader.Applies();
        _leader.CommitsEntry();
        for (var beat = 0; beat < 300; beat++)
        {
            _sam.Pass(100);
            _leader.Hears(Ann);
            _leader.ProgressOf(Cid).OnHeard(_sam.MonotonicClock);
            _autopilot.Beat();
        }

        Assert.Equal(MemberRole.Replica, RoleOf(Cid));

        Beats(seconds: 1, hearing: [Ann, Cid]);
        Assert.Equal(MemberRole.Voter, RoleOf(Cid));
    }

    [Fact]
    public void A_cluster_without_a_founding_id_gets_one_once_when_all_members_have_reported()
    {
        Leads(founding: Founded, hearing: [Ann, Bea]);
        Assert.Equal(FoundingId.None, _sam.Members.Current.Founding);

        Beats(seconds: 1, hearing: [Ann, Bea, Cid]);
        Assert.Equal(Founded, _sam.Members.Current.Founding);

        Leads(Members("ann bea cid~ sam").WithFounding(new FoundingId(88)), founding: Founded);
        Assert.Equal(new FoundingId(88), _sam.Members.Current.Founding);
    }

    [Fact]
    public void Members_that_only_the_settings_name_get_no_founding_id()
    {
        var sam = new ServerFixture(
            log: [5], commit: 1,
            changeParts: parts => parts with { Start = new() { NewFounding = Founded } });
        var leader = new LeaderFixture(sam);
        leader.Hears(Ann);
        leader.Hears(Bea);

        new Autopilot(sam.Server, sam.Members, leader.Followers, leader.Changes).Beat();

        Assert.Equal(LogIndex.Zero, sam.Members.Index);
    }

    [Fact]
    public void A_spare_that_trails_a_busy_leader_by_less_than_an_election_timeout_takes_over()
    {
        _isCidSpare = true;
        Beats(seconds: 19, hearing: [Ann, Cid]);
        _leader.Applies();

        // Each beat commits one entry, and Cid is four entries behind.
        var cid = _leader.ProgressOf(Cid);
        for (var beat = 0; beat < 20 && _autopilot.IsSettled; beat++)
        {
            cid.OnHeard(_sam.MonotonicClock);
            cid.OnAccepted(At(Math.Max(1, beat - 2)));
            _leader.CommitsEntry();
            _sam.Pass(100);
            _leader.Hears(Ann);
            _autopilot.Beat();
        }

        Assert.Equal(MemberRole.Voter, RoleOf(Cid));
    }

    [MemberNotNull(nameof(_sam), nameof(_leader), nameof(_autopilot))]
    private void Leads(
        Configuration? members = null, bool heals = true, int term = 5, FoundingId founding = default,
        ServerId[]? hearing = null)
    {
        _sam = new ServerFixture(
            log: [term], commit: 1,
            settings => settings with { SpareAfter = TimeSpan.FromSeconds(20), Heals = heals },
            parts => parts with { Start = new ServerStart { NewFounding = founding } });
        _sam.Members.OnAppended(LogSlice.Of(OfMembers(1, term, members ?? Members("ann bea cid~ sam"))));
        _leader = new LeaderFixture(_sam);
        _autopilot = new Autopilot(_sam.Server, _sam.Members, _leader.Followers, _leader.Changes);
        Beats(seconds: 1, hearing ?? [Ann, Bea, Cid]);
    }

    private MemberRole? RoleOf(ServerId id) => _sam.Members.Current.Find(id)?.Role;

    private string Admit(ServerId id, string address, int membersIndex = 1, bool hasDerivedId = false)
    {
        var request = new JoinRequest(At(membersIndex), new DiskId(42), IsSpare: false, hasDerivedId);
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
