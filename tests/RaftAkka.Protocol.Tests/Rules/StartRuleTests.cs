using static RaftAkka.Protocol.Rules.StartAction;
using static RaftAkka.Protocol.Rules.StartReason;
using static RaftAkka.Protocol.Tests.Rules.JoinAnswers;

namespace RaftAkka.Protocol.Tests.Rules;

/// <summary>Bea starts. Unless a test says otherwise, Cid and Dan have answered as empty servers.</summary>
public sealed class StartRuleTests
{
    private static readonly StartFacts Fresh = new(new ServerId("bea"), OwnLog.Empty, PeerSetting.Members)
    {
        HasList = true,
        HasListened = true,
        Answers = [Empty("cid"), Empty("dan")],
    };

    private static readonly StartFacts Alone = Fresh with { Peers = PeerSetting.OnlyItself, Answers = [] };

    private static readonly StartFacts BackedUp =
        Fresh with { Target = TargetState.HasBackups, Restore = RestoreSetting.IfBackedUp };

    private static readonly StartFacts NotBackedUp = BackedUp with { Target = TargetState.Empty };
    private static readonly StartFacts Restored = BackedUp with { Log = OwnLog.Restored };
    private static readonly StartFacts Untold = Restored with { MustTellTarget = true };

    [Fact]
    public void A_server_with_members_in_its_log_ignores_the_backups()
    {
        var member = BackedUp with { Log = OwnLog.OfCluster };

        AssertDecides(Join, KnowsCluster, member);
        AssertElection(member, mayCampaign: true, mayElectEmpty: true);
    }

    [Fact]
    public void An_empty_server_bootstraps_once_it_has_a_list()
    {
        AssertDecides(Wait, AwaitsInit, Fresh with { HasList = false });
        AssertDecides(Bootstrap, HasList, Fresh);
        AssertElection(Fresh, mayCampaign: true, mayElectEmpty: true);
    }

    [Fact]
    public void Without_a_permit_it_only_votes_unless_it_has_restored_data()
    {
        var unpermitted = Fresh with { LacksPermit = true };

        AssertDecides(Wait, AwaitsInit, unpermitted);
        AssertElection(unpermitted, mayCampaign: false, mayElectEmpty: true);
        Assert.False(StartRule.Decide(unpermitted with { News = ClusterNews.Exists }).MayCampaign);
        AssertDecides(Bootstrap, HasList, unpermitted with { Log = OwnLog.Other });
        AssertDecides(Restore, IsFirstOfEmptyServers, BackedUp with { LacksPermit = true });
    }

    [Fact]
    public void A_server_that_knows_of_a_cluster_neither_bootstraps_nor_restores()
    {
        AssertDecides(Join, KnowsCluster, Fresh with { News = ClusterNews.Exists });
        AssertDecides(Join, KnowsCluster, Fresh with { News = ClusterNews.HasWritten });
        AssertDecides(Join, KnowsCluster, Alone with { News = ClusterNews.Exists });
        AssertDecides(Join, KnowsCluster, BackedUp with { News = ClusterNews.Exists });
        AssertDecides(Join, KnowsCluster, Restored with { News = ClusterNews.Exists });
    }

    [Fact]
    public void A_server_that_joins_still_takes_part_in_a_first_election() =>
        AssertElection(Fresh with { News = ClusterNews.Exists }, mayCampaign: true, mayElectEmpty: true);

    [Fact]
    public void A_server_that_needs_no_votes_first_listens_for_a_cluster()
    {
        var listening = Alone with { HasListened = false };

        AssertDecides(Wait, Listens, listening);
        AssertElection(listening, mayCampaign: false, mayElectEmpty: true);
        AssertDecides(Bootstrap, HasList, Alone);
    }

    [Fact]
    public void A_server_that_needs_votes_or_has_entries_or_is_unreachable_does_not_listen()
    {
        var started = Alone with { HasListened = false };

        AssertDecides(Bootstrap, HasList, started with { Peers = PeerSetting.Members });
        AssertDecides(Bootstrap, HasList, started with { Log = OwnLog.Other });
        AssertDecides(Bootstrap, HasList, started with { Peers = PeerSetting.Unreachable });
    }

    [Fact]
    public void A_server_that_needs_no_votes_yields_to_a_cluster_that_has_written_to_it()
    {
        var reached = Alone with { News = ClusterNews.HasWritten };

        AssertDecides(Join, ClusterHasWritten, reached);
        AssertElection(reached, mayCampaign: false, mayElectEmpty: true);
    }

    [Fact]
    public void A_server_waits_until_its_target_answers() =>
        AssertDecides(Wait, TargetIsUnknown, Fresh with { Target = TargetState.Unknown });

    [Fact]
    public void An_empty_target_allows_an_empty_cluster_unless_a_restore_is_required()
    {
        AssertDecides(Bootstrap, HasList, NotBackedUp);
        AssertDecides(Bootstrap, HasList, NotBackedUp with { Restore = RestoreSetting.Off });
        AssertDecides(Wait, BackupsAreMissing, NotBackedUp with { Restore = RestoreSetting.Required });
    }

    [Fact]
    public void One_server_that_sees_or_expects_backups_prevents_an_empty_cluster()
    {
        StartFacts[] servers =
        [
            BackedUp,
            BackedUp with { Restore = RestoreSetting.Off },
            BackedUp with { News = ClusterNews.Exists },
            BackedUp with { Target = TargetState.Unknown },
            NotBackedUp with { Restore = RestoreSetting.Required },
        ];

        Assert.All(servers, server => AssertElection(server, mayCampaign: false, mayElectEmpty: false));
    }

    [Fact]
    public void Only_the_server_with_the_first_id_restores()
    {
        AssertDecides(Restore, IsFirstOfEmptyServers, BackedUp);
        AssertDecides(Wait, AwaitsFirstServer, BackedUp with { Answers = [Empty("ann"), Empty("cid")] });
    }

    [Fact]
    public void A_server_that_discovers_itself_is_still_the_first() =>
        AssertDecides(Restore, IsFirstOfEmptyServers, BackedUp with { Answers = [Empty("bea")] });

    [Fact]
    public void A_spare_is_never_the_first_server()
    {
        AssertDecides(Wait, AwaitsFirstServer, BackedUp with { IsSpare = true });
        AssertDecides(Restore, IsFirstOfEmptyServers, BackedUp with { Answers = [Spare("ann")] });
    }

    [Fact]
    public void A_restore_waits_until_the_server_has_listened_and_all_others_have_answered()
    {
        AssertDecides(Wait, AwaitsFirstServer, BackedUp with { HasListened = false });
        AssertDecides(Wait, AwaitsFirstServer, BackedUp with { Answers = null });
        AssertDecides(Wait, AwaitsFirstServer, BackedUp with { Answers = [Empty("cid"), null] });
    }

    [Fact]
    public void An_empty_server_joins_a_restored_one_whatever_it_sees_in_the_target()
    {
        var restored = Empty("dan") with { IsRestored = true };

        AssertDecides(Join, AnotherIsRestored, BackedUp with { Answers = [Empty("cid"), restored] });
        AssertDecides(Join, AnotherIsRestored, NotBackedUp with { Answers = [null, restored] });
    }

    [Fact]
    public void Backups_that_the_server_must_not_restore_need_an_operator()
    {
        AssertDecides(Refuse, HasOtherData, BackedUp with { Log = OwnLog.Other });
        AssertDecides(Refuse, RestoreIsOff, BackedUp with { Restore = RestoreSetting.Off });
        AssertDecides(Refuse, SourceIsForeign, BackedUp with { IsSourceForeign = true });
    }

    [Fact]
    public void A_failed_restore_waits_for_its_next_attempt() =>
        AssertDecides(Wait, RestoreHasFailed, BackedUp with { HasRestoreFailed = true });

    [Fact]
    public void A_server_that_nobody_can_reach_refuses_instead_of_trying_again()
    {
        var hidden = BackedUp with { Peers = PeerSetting.Unreachable, Restore = RestoreSetting.Required };

        AssertDecides(Refuse, RestoreHasFailed, hidden with { HasRestoreFailed = true });
        AssertDecides(Refuse, BackupsAreMissing, hidden with { Target = TargetState.Empty });
    }

    [Fact]
    public void The_empty_groups_of_a_node_must_all_have_backups_or_all_have_none()
    {
        var saved = new SiblingFacts(new GroupName("saved"), HasBackups: true, HasLog: false);
        var unsaved = new SiblingFacts(new GroupName("unsaved"), HasBackups: false, HasLog: false);

        AssertDecides(Refuse, GroupIsMissing, BackedUp with { Siblings = [saved, unsaved] });
        AssertDecides(Refuse, GroupIsMissing, NotBackedUp with { Siblings = [saved] });
        AssertDecides(Restore, IsFirstOfEmptyServers, BackedUp with { Siblings = [saved] });
        AssertDecides(Bootstrap, HasList, NotBackedUp with { Siblings = [unsaved] });
    }

    [Theory, InlineData(true), InlineData(false)]
    public void A_group_with_a_log_proves_nothing_about_the_others(bool hasBackups)
    {
        var running = new SiblingFacts(new GroupName("running"), hasBackups, HasLog: true);

        Assert.Empty(StartRule.UnlikeSiblings(BackedUp with { Siblings = [running] }));
        Assert.Empty(StartRule.UnlikeSiblings(NotBackedUp with { Siblings = [running] }));
    }

    [Fact]
    public void A_server_lists_its_target_only_while_another_answer_would_matter()
    {
        Assert.True(StartRule.Decide(NotBackedUp).ListsTarget);
        Assert.True(StartRule.Decide(Fresh with { Target = TargetState.Unknown }).ListsTarget);
        Assert.True(StartRule.Decide(BackedUp with { IsSourceForeign = true }).ListsTarget);
        Assert.False(StartRule.Decide(Fresh).ListsTarget);
        Assert.False(StartRule.Decide(BackedUp).ListsTarget);
        Assert.False(StartRule.Decide(Restored).ListsTarget);
    }

    [Theory, InlineData(true), InlineData(false)]
    public void A_restored_server_makes_a_list_from_fixed_addresses_but_never_from_DNS(bool mustTellTarget)
    {
        var withoutList = Restored with { HasList = false, MustTellTarget = mustTellTarget };

        AssertDecides(Bootstrap, IsRestored, withoutList with { Peers = PeerSetting.Servers });
        AssertDecides(Wait, AwaitsInit, withoutList with { Peers = PeerSetting.Dns });
    }

    [Fact]
    public void A_restored_server_waits_while_the_old_cluster_runs()
    {
        AssertDecides(Wait, OldClusterRuns, Restored with { HearsOldCluster = true });
        AssertDecides(Wait, OldClusterRuns, Untold with { HearsOldCluster = true });
    }

    [Fact]
    public void A_restored_server_tells_the_target_once_all_others_have_answered()
    {
        AssertDecides(Wait, AwaitsAnswers, Untold with { Answers = null });
        AssertDecides(Wait, AwaitsAnswers, Untold with { Answers = [Empty("cid"), null] });
        AssertDecides(Bootstrap, TellsTarget, Untold);
    }

    [Fact]
    public void A_restored_server_with_news_of_a_cluster_tells_the_target_only_while_it_has_a_list()
    {
        var withNews = Untold with { News = ClusterNews.Exists };

        AssertDecides(Bootstrap, TellsTarget, withNews);
        AssertDecides(Join, KnowsCluster, withNews with { HasList = false });
    }

    [Fact]
    public void A_restored_server_campaigns_only_after_the_target_knows()
    {
        Assert.False(StartRule.Decide(Untold).MayCampaign);
        Assert.True(StartRule.Decide(Restored).MayCampaign);
        AssertDecides(Bootstrap, HasList, Restored);
    }

    private static void AssertDecides(StartAction action, StartReason reason, StartFacts facts)
    {
        var decision = StartRule.Decide(facts);
        Assert.Equal((action, reason), (decision.Action, decision.Reason));
    }

    private static void AssertElection(StartFacts facts, bool mayCampaign, bool mayElectEmpty)
    {
        var decision = StartRule.Decide(facts);
        Assert.Equal((mayCampaign, mayElectEmpty), (decision.MayCampaign, decision.MayElectEmpty));
    }
}
