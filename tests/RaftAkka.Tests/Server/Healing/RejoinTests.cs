using RaftAkka.KeyValue;
using RaftAkka.Log;
using RaftAkka.Machine;
using RaftAkka.Server.State;
using RaftAkka.Tests.Server.Cast;
using static RaftAkka.Testing.Logs;

namespace RaftAkka.Tests.Server.Healing;

/// <summary>When a server with a readable log gives it up for a new identity. Ann leads.</summary>
public sealed class RejoinTests : ServerStory
{
    private static readonly FoundingId Founded = new(77);
    private static readonly DiskId LostDisk = new(10);
    private static readonly DiskId NewDisk = new(12);

    public RejoinTests() => NextStart = new ServerStart
    {
        Discover = () => Task.FromResult<IReadOnlyList<string>>([Ann.Address, Bea.Address]),
    };

    private string Problems => string.Join('\n', Status().Problems);

    [Theory]
    [InlineData(true, true, HealingStep.AwaitingAdmission, "has asked the leader")]
    [InlineData(true, false, HealingStep.Blocked, "If the volume is not mounted")]
    [InlineData(false, true, HealingStep.Blocked, "raft.healing.enabled is off")]
    public void An_empty_server_replaces_a_voter_only_if_its_settings_allow_that(
        bool heals, bool replacesEmpty, HealingStep step, string problem)
    {
        Settings = Settings with { Heals = heals, ReplacesEmpty = replacesEmpty };
        Opens();

        HearsFromLeader(SeatOn(LostDisk));

        Assert.Equal(step == HealingStep.AwaitingAdmission, HasReserved());
        Assert.Equal(step, Status().Healing);
        Assert.Matches(problem, Problems);
    }

    [Theory]
    [InlineData(false, false, false, false, true)]
    [InlineData(true, false, false, false, false)]
    [InlineData(false, true, true, false, false)]
    [InlineData(false, true, false, true, false)]
    [InlineData(false, true, true, true, true)]
    public void An_empty_stranger_asks_to_join_unless_it_awaits_an_operator_or_was_removed(
        bool joins, bool wasRemoved, bool discovers, bool replacesEmpty, bool asks)
    {
        Settings = Settings with
        {
            Joins = joins,
            ReplacesEmpty = replacesEmpty,
            Servers = discovers ? [Ann.Address, Bea.Address, "sam:4053"] : [],
        };
        Opens();

        HearsFromLeader(seat: null, wasRemoved);

        Assert.Equal(asks, HasReserved());
    }

    [Fact]
    public void A_server_with_entries_but_no_members_does_not_give_them_up()
    {
        Opens(Entries(1, 5, 5));

        HearsFromLeader(seat: null);

        Assert.False(HasReserved());
    }

    [Fact]
    public void A_member_looks_for_nobody_and_has_nothing_to_heal()
    {
        Settings = Settings with { Servers = [Ann.Address, Bea.Address, "sam:4053"] };
        OpensAsMemberOn(SamsDisk);

        HearsFromLeader(SeatOn(DiskId.RolledBack));

        Assert.Empty(Bea.HearsAll().OfType<AskToJoin>());
        Assert.False(HasReserved());
        Assert.Equal(HealingStep.None, Status().Healing);
    }

    [Theory, InlineData(true), InlineData(false)]
    public void A_refused_member_gives_up_its_log_only_if_the_leader_has_found_a_rollback(bool isRolledBack)
    {
        Settings = Settings with { ReplacesEmpty = true };
        OpensAsMemberOn(SamsDisk);
        Ann.Refuses(term: 5, SamsDisk);

        HearsFromLeader(SeatOn(isRolledBack ? DiskId.RolledBack : LostDisk));

        Assert.Equal(isRolledBack, HasReserved());
    }

    [Fact]
    public void A_wrong_refusal_ends_the_search_when_the_leader_answers()
    {
        OpensAsMemberOn(SamsDisk);
        Ann.Refuses(term: 5, SamsDisk);
        Assert.NotEmpty(Bea.HearsAll().OfType<AskToJoin>());

        HearsFromLeader(SeatOn(SamsDisk));
        Bea.HearsAll();
        Wait(3000);

        Assert.Empty(Bea.HearsAll().OfType<AskToJoin>());

        Ann.Refuses(term: 5, SamsDisk);
        Assert.NotEmpty(Bea.HearsAll().OfType<AskToJoin>());
    }

    [Theory, InlineData(true), InlineData(false)]
    public void A_server_that_counts_as_refused_keeps_asking_unless_it_has_no_place(bool hasSeat)
    {
        OpensAsMemberOn(SamsDisk);
        Ann.Beats(term: 5, Id(1, 5));
        Ann.Refuses(term: 5, SamsDisk);

        // The leader may not have committed the finding yet.
        HearsFromLeader(hasSeat ? SeatOn(SamsDisk) : null);
        Bea.HearsAll();
        Wait(3000);

        Assert.Equal(hasSeat, Bea.HearsAll().OfType<AskToJoin>().Any());
    }

    [Fact]
    public void An_answer_before_the_log_is_read_changes_nothing()
    {
        Starts();

        HearsFromLeader(seat: null);

        Assert.Equal(3, Status().View.Members.Count);
    }

    [Fact]
    public void An_empty_server_stops_if_the_cluster_runs_another_kind_of_machine()
    {
        Features = new MachineFeatures(new KeyValueMachine());
        Ann.Kinds = new KindReport(StateKind.Application, StateKind.Application);
        Opens();

        Ann.Says(new JoinAnswer(Ann.Header(5), Standing.Leads, At(4), With(seat: null)));

        StoppedBecause("'store'", "'application'");
    }

    [Theory, InlineData(true), InlineData(false)]
    public void An_empty_server_accepts_entries_from_an_unlisted_leader_only_as_a_member(bool isMember)
    {
        Settings = Settings with { Joins = true };
        Opens();
        Wait(2000);
        var listed = With(isMember ? SeatOn(SamsDisk) : null).Members;
        var members = Configuration.Of([.. listed, new Member(Tim.Id, Tim.Address)]);
        Ann.Says(new JoinAnswer(Ann.Header(5), Standing.KnowsCluster, At(4), members)
        {
            Seat = isMember ? Sam : (ServerId?)null,
        });

        Tim.Appends(term: 5, Id(0, 0), Entries(1, 5));

        Assert.Equal(At(isMember ? 1 : 0), Indexes().Last);
    }

    [Theory, InlineData(null), InlineData("old-data")]
    public void The_members_of_a_snapshot_survive_old_data_and_an_answer_with_newer_ones(string? oldData)
    {
        var members = ConfigurationCodec.Encode(With(SeatOn(DiskId.RolledBack)));
        Starts();
        Disk.Says(Disk.Opened(term: 5, vote: null, LogSlice.Empty, cached: 0, @base: Id(2, 5)) with
        {
            Disk = SamsDisk,
            OldData = oldData,
        });
        OpensSnapshots(Snapshot(2, 5) with { Head = new(Id(2, 5), members) });
        Ann.Beats(term: 5, Id(2, 5));
        Ann.Refuses(term: 5, SamsDisk);

        HearsFromLeader(SeatOn(DiskId.RolledBack));

        Bea.Says(new AskToJoin(Bea.Header(5), Bea.Address, Request: null));
        Assert.Equal("(ann bea sam)", $"{Bea.HearsAll().OfType<JoinAnswer>().Single().Members}");
    }

    [Theory, InlineData(true), InlineData(false)]
    public void Entries_that_were_meant_for_a_lost_disk_count_as_an_empty_log(bool replacesEmpty)
    {
        Settings = Settings with { ReplacesEmpty = replacesEmpty };
        OpensAsMemberOn(LostDisk);
        Ann.Refuses(term: 5, SamsDisk);

        HearsFromLeader(SeatOn(LostDisk));

        Assert.Equal(replacesEmpty, HasReserved());
    }

    [Fact]
    public void A_log_that_shows_its_own_rollback_is_replaced_without_replace_empty()
    {
        OpensAsMemberOn(DiskId.RolledBack);
        Ann.Refuses(term: 5, SamsDisk);

        HearsFromLeader(SeatOn(DiskId.RolledBack));

        Assert.True(HasReserved());
    }

    [Theory, InlineData(0, false), InlineData(1, true)]
    public void The_restart_replaces_a_state_machine_that_has_applied_entries(int commit, bool isUsed)
    {
        Ann.Disk = new DiskId(21);
        OpensAsMemberOn(DiskId.RolledBack);
        Ann.Beats(term: 5, Id(1, 5), commit);
        Ann.Refuses(term: 5, SamsDisk);
        HearsFromLeader(SeatOn(DiskId.RolledBack));
        Disk.Says(new DiskReserved(NewDisk));

        HearsFromLeader(new Member(new("sam.gen2"), "sam:4053", MemberRole.Learner, Disk: NewDisk));

        Assert.Equal(isUsed, Observer.HearsAll().OfType<RestartAs>().First().IsMachineUsed);
    }

    [Fact]
    public void The_old_data_is_deleted_once_and_only_when_the_new_identity_is_a_committed_voter()
    {
        Ann.Disk = new DiskId(21);
        var voter = SeatOn(SamsDisk);
        Opens(LogSlice.Of(OfMembers(1, 5, With(voter with { Role = MemberRole.Learner }))), "old-data");
        Ann.Appends(term: 5, Id(1, 5), LogSlice.Of(OfMembers(2, 5, With(voter))), commit: 1);
        ForBeats(20, () => Ann.Beats(term: 5, Id(2, 5), commit: 1));
        Assert.Empty(Disk.HearsAll().OfType<DeleteOldData>());
        Assert.Equal(HealingStep.CatchingUp, Status().Healing);
        Assert.Matches("its old data stays in old-data", Problems);

        ForBeats(20, () => Ann.Beats(term: 5, Id(2, 5), commit: 2));

        Assert.Single(Disk.HearsAll().OfType<DeleteOldData>());
        Assert.Equal(HealingStep.None, Status().Healing);
    }

    [Fact]
    public void An_empty_log_beside_old_data_starts_no_new_cluster()
    {
        Opens(oldData: "old-data");

        Wait(3000);

        Assert.Empty(Ann.HearsAll().OfType<RequestPreVote>());
        Cora.Says(new InitCluster(Cluster, Group));
        Assert.Equal(InitOutcome.Refused, Cora.Hears<InitAnswer>().Outcome);
    }

    [Fact]
    public void An_empty_log_beside_old_data_joins_no_other_cluster()
    {
        NextStart = NextStart with { FoundingOfData = new FoundingId(88) };
        Opens(oldData: "old-data");

        HearsFromLeader(seat: null);

        Assert.False(HasReserved());
    }

    [Fact]
    public void An_empty_server_joins_whichever_cluster_its_directory_has_once_had()
    {
        NextStart = NextStart with { FoundingOfData = new FoundingId(88) };
        Opens();

        HearsFromLeader(seat: null);

        Assert.True(HasReserved());
    }

    [Fact]
    public void An_empty_server_tells_clients_the_leaders_members()
    {
        Opens();

        HearsFromLeader(seat: null);

        Assert.Equal([Ann.Id, Bea.Id], Status().View.Members.Select(member => member.Server));
    }

    private static Member SeatOn(DiskId disk) => new(Sam, "sam:4053", Disk: disk);

    private Configuration With(Member? seat) => Configuration.Of(
    [
        new Member(Ann.Id, Ann.Address, Disk: Ann.Disk), new Member(Bea.Id, Bea.Address),
        .. seat is null ? [] : new[] { seat },
    ]);

    private void OpensAsMemberOn(DiskId disk) => Opens(LogSlice.Of(OfMembers(1, 5, With(SeatOn(disk)))));

    private void Opens(LogSlice? entries = null, string? oldData = null)
    {
        var log = entries ?? LogSlice.Empty;
        Starts();
        Disk.Hears<OpenLog>();
        Disk.Says(Disk.Opened(term: 5, vote: null, log, cached: int.MaxValue) with
        {
            Disk = SamsDisk,
            OldData = oldData,
            Configurations =
            [
                .. log.Where(entry => entry.Kind == EntryKind.Configuration)
                    .Select(entry => (entry.Index, entry.Payload)),
            ],
        });
        OpensSnapshots(newest: null);
    }

    // A server with a list first gives its founders two seconds.
    private void HearsFromLeader(Member? seat, bool wasRemoved = false) => ForBeats(50, () => Ann.Says(
        new JoinAnswer(Ann.Header(5) with { Founding = Founded }, Standing.Leads, At(4), With(seat))
        {
            Seat = seat?.Id,
            WasRemoved = wasRemoved,
        }));

    private bool HasReserved() => Disk.HearsAll().OfType<ReserveDisk>().Any();
}
