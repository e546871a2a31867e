using RaftAkka.Machine;
using RaftAkka.Protocol.Sessions;
using RaftAkka.Server.Messages;
using RaftAkka.Tests.Server.Cast;
using RaftAkka.Wire;
using static RaftAkka.Testing.Logs;

namespace RaftAkka.Tests.Server.Leadership;

public sealed class FeatureGateTests : ServerStory
{
    private readonly LevelInFirstByte _machine = new();

    public FeatureGateTests() => Features = new MachineFeatures(_machine);

    [Fact]
    public void Only_the_new_commands_of_a_batch_are_refused_until_the_last_member_is_upgraded()
    {
        LeadsInHarmony(term: 5);
        Reports(Ann, level: 1);

        Proposes(0, 1, 0);
        var refused = Cora.Hears<ProposalRefused>();
        Assert.Equal(RefusalReason.Malformed, refused.Reason);
        Assert.Equal([new SequenceNumber(2)], refused.Causes);
        Assert.EndsWith("bea has level 0. Upgrade it", refused.Facts, StringComparison.Ordinal);

        Reports(Bea, level: 1);
        Proposes(0, 1, 0);
        Assert.Single(Disk.Takes().Entries);
    }

    [Fact]
    public void Old_commands_need_no_upgrade()
    {
        LeadsInHarmony(term: 5);

        Proposes(0);

        Assert.Single(Disk.Takes().Entries);
    }

    [Fact]
    public void A_new_leader_waits_for_the_levels_and_then_names_the_silent_member()
    {
        Leads(term: 5);
        Reports(Ann, level: 1);

        Proposes(1);
        Assert.Equal(RefusalReason.Busy, Cora.Hears<ProposalRefused>().Reason);

        ForBeats(11, () => Reports(Ann, level: 1));
        Proposes(1);
        Assert.Contains("bea does not answer", Cora.Hears<ProposalRefused>().Facts, StringComparison.Ordinal);
    }

    [Fact]
    public void A_new_leader_knows_the_level_of_a_dead_member_from_the_leader_before()
    {
        Follows(term: 4);
        Ann.Says(new AppendEntries(Ann.Header(4), Id(0, 0), LogSlice.Empty, default, default)
        {
            SharedLevel = 1,
        });
        Assert.Equal(1, Ann.Hears<AppendAccepted>().FeatureLevel);
        WinsTerm(5);

        Proposes(1);

        Assert.Single(Disk.Takes().Entries);
    }

    [Fact]
    public void The_leader_tells_the_level_that_all_have()
    {
        LeadsInHarmony(term: 5);
        Reports(Ann, level: 1);
        Reports(Bea, level: 2);

        Wait(100);

        Assert.Equal(1, Ann.HearsAll().OfType<AppendEntries>().Last().SharedLevel);
    }

    [Fact]
    public void Both_levels_cross_the_wire()
    {
        var append = new AppendEntries(Ann.Header(4), Id(0, 0), LogSlice.Empty, default, default);
        var accepted = new AppendAccepted(Ann.Header(4), default, default) { FeatureLevel = 200 };

        var bytes = AppendCodec.Encode(append with { SharedLevel = 3 });

        Assert.Equal(3, AppendCodec.DecodeEntries(bytes, new HeaderCache()).SharedLevel);
        Assert.Equal(accepted, AppendCodec.DecodeAccepted(AppendCodec.Encode(accepted), new HeaderCache()));
    }

    [Fact]
    public void A_silent_member_of_a_journal_holds_up_only_the_levels_after_the_oldest_supported_one()
    {
        LeadsJournal(new Journal());
        Listens(() => Upgraded(Ann));

        IsHeldUp("bea does not answer");

        Proposes(2);
        Assert.Single(Disk.Takes().Entries);

        // No server changes the layout of its files on that assumption.
        Assert.Equal(0, Ann.HearsAll().OfType<AppendEntries>().Last().SharedLevel);
    }

    [Fact]
    public void A_new_leader_adopts_a_level_only_after_it_has_listened_for_idle_clients()
    {
        LeadsJournal(new Journal());
        Upgraded(Ann, Bea);

        IsHeldUp("sam is a new leader, and listens for clients of an earlier release for another 1 s");

        Listens(() => Upgraded(Ann, Bea));
        Assert.Equal(new LevelStatus(3, IsAdopted: false, ""), Status().Level);
        Adopts();
    }

    [Fact]
    public void A_member_or_a_client_of_the_release_before_holds_up_a_level()
    {
        LeadsJournal(new Journal());
        Listens(() => Upgraded(Ann));

        Bea.Says(Accepted(Bea, level: 2) with { Release = ReleaseLevel.V080 });
        IsHeldUp("bea has level 2. Upgrade it");

        Upgraded(Bea);
        Cora.Says(Proposal(3) with { OldClient = "10.0.0.7" });
        Assert.Contains(
            "a client at 10.0.0.7 runs an earlier release", Cora.Hears<ProposalRefused>().Facts,
            StringComparison.Ordinal);

        Adopts();
    }

    [Fact]
    public void A_leader_holds_a_level_back_even_in_a_new_journal()
    {
        Settings = Settings with { HoldsFeatureLevel = true };
        LeadsJournal(new Journal { IsWritten = false });
        Listens(() => Upgraded(Ann, Bea));

        IsHeldUp("sam holds it back");
    }

    [Fact]
    public void A_follower_holds_a_level_back_by_reporting_the_one_before()
    {
        Settings = Settings with { HoldsFeatureLevel = true };
        Features = new MachineFeatures(new Journal());
        Follows(term: 4);
        Ann.Says(new AppendEntries(Ann.Header(4), Id(0, 0), LogSlice.Empty, default, default));

        Assert.Equal(2, Ann.Hears<AppendAccepted>().FeatureLevel);
    }

    [Fact]
    public void A_member_of_this_release_with_a_lower_level_is_named_as_holding_it_back()
    {
        LeadsJournal(new Journal());
        Bea.Says(Accepted(Bea, level: 2));

        IsHeldUp("bea holds it back");
    }

    [Fact]
    public void An_empty_journal_adopts_a_level_at_once_with_a_member_down_and_after_its_first_writes()
    {
        var journal = new Journal { IsWritten = false };
        LeadsJournal(journal);
        Proposes(0);
        Disk.Takes();
        journal.IsWritten = true;

        Adopts();
    }

    [Fact]
    public void Nothing_holds_up_an_adopted_level()
    {
        Settings = Settings with { HoldsFeatureLevel = true };
        LeadsJournal(new Journal { FeatureLevelOfState = 3 });
        Bea.Says(Accepted(Bea, level: 2));

        Cora.Says(Proposal(3) with { OldClient = "10.0.0.7" });

        Assert.Single(Disk.Takes().Entries);
        Assert.Equal(new LevelStatus(3, IsAdopted: true, ""), Status().Level);
    }

    [Fact]
    public void A_leader_whose_state_lags_cannot_tell_yet_whether_a_level_is_adopted()
    {
        Features = new MachineFeatures(new Journal { IsWritten = false });
        Leads(term: 5, log: [4, 4]);

        Proposes(3);

        Assert.Equal(RefusalReason.Busy, Cora.Hears<ProposalRefused>().Reason);
        Assert.Null(Status().Level);
    }

    [Fact]
    public void A_member_of_a_journal_with_a_lower_level_is_logged_once_and_still_counts()
    {
        Features = new MachineFeatures(new Journal());
        LeadsInHarmony(term: 5);

        DropsWithOneWarning("bea runs a release before 0.8.0", () =>
        {
            Reports(Ann, level: 2);
            Reports(Bea, level: 1);
            Reports(Bea, level: 1);
        });

        Proposes(2);
        Assert.Contains("bea has level 1", Cora.Hears<ProposalRefused>().Facts, StringComparison.Ordinal);
    }

    [Fact]
    public void A_follower_with_an_old_release_level_is_logged_once_with_the_way_out()
    {
        LeadsInHarmony(term: 5);
        var accepted = new AppendAccepted(Bea.Header(5), At(1), default) { Release = (ReleaseLevel)4 };

        DropsWithOneWarning(OldReleases.Advice, () =>
        {
            Ann.Says(new AppendAccepted(Ann.Header(5), At(1), default) { Release = ReleaseLevel.V080 });
            Bea.Says(accepted);
            Bea.Says(accepted);
        });
    }

    [Fact]
    public void A_leader_with_an_old_release_level_is_logged_once()
    {
        Follows(term: 4);
        var append = new AppendEntries(Ann.Header(4), Id(0, 0), LogSlice.Empty, default, default)
        {
            SharedRelease = ReleaseLevel.Unknown,
        };

        DropsWithOneWarning("ann or one of its followers runs a release before 0.8.0", () =>
        {
            Ann.Says(append);
            Ann.Says(append);
        });
    }

    private static void Reports(Peer peer, byte level) =>
        peer.Says(new AppendAccepted(peer.Header(5), At(1), default) { FeatureLevel = level });

    private static AppendAccepted Accepted(Peer peer, byte level) =>
        new(peer.Header(5), At(3), default) { FeatureLevel = level };

    private static void Upgraded(params Peer[] peers) =>
        Array.ForEach(peers, peer => peer.Says(Accepted(peer, level: 3)));

    // Ann has answered, and the state is current. The leader listens for old clients for 1 s.
    private void LeadsJournal(Journal journal)
    {
        Settings = Settings with { ClientIdleTimeout = TimeSpan.FromSeconds(2) };
        Features = new MachineFeatures(journal);
        Leads(term: 5, log: [4, 4]);
        Upgraded(Ann);
        Machine.Says(new Applied(At(3)));
    }

    private void Listens(Action meanwhile) => ForBeats(21, meanwhile);

    private void IsHeldUp(string obstacle)
    {
        Proposes(0, 3);
        var refused = Cora.Hears<ProposalRefused>();
        Assert.Equal(RefusalReason.Malformed, refused.Reason);
        Assert.Equal([new SequenceNumber(2)], refused.Causes);
        Assert.Contains($"feature level 3 yet: {obstacle}", refused.Facts, StringComparison.Ordinal);
        Assert.StartsWith(obstacle, Status().Level!.Obstacle, StringComparison.Ordinal);
    }

    private void Adopts()
    {
        Proposes(3);
        Assert.Single(Disk.Takes().Entries);
    }

    private void Proposes(params byte[] levels) => Cora.Says(Proposal(levels));

    private Propose Proposal(params byte[] levels)
    {
        Command[] commands = [.. levels.Select((level, at) => new Command(new(at + 1), new[] { level }))];
        Assert.True(CommandBatch.TryDecode(CommandBatch.Encode(new(9), default, commands), out var batch));
        return new Propose(1, EntryKind.Commands, batch.WithFeatureLevel(_machine.FeatureLevelOf));
    }

    private sealed class Journal : LevelInFirstByte, IJournalEnd
    {
        public override byte FeatureLevelMax => 3;

        public byte FeatureLevelMin => 2;

        public byte FeatureLevelOfState { get; init; }

        public long? LastOffset => 0;

        public bool IsWritten { get; set; } = true;
    }

    private class LevelInFirstByte : IStateMachine, IFeatureLevels
    {
        public virtual byte FeatureLevelMax => 1;

        public byte FeatureLevelOf(ReadOnlySpan<byte> command) => command[0];

        public ReadOnlyMemory<byte> Apply(in CommittedCommand command) => default;

        public ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query) => default;

        public ISnapshotSource CaptureSnapshot() => throw new NotSupportedException();

        public void Restore(Stream snapshot) => throw new NotSupportedException();
    }
}
