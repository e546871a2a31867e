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
        Features = new MachineFeatures(new Journal());
        Leads(term: 5);
        ForBeats(11, () => Reports(Ann, level: 3));
        Machine.Says(new Applied(At(1)));

        Proposes(3);
        Assert.Contains("bea does not answer", Cora.Hears<ProposalRefused>().Facts, StringComparison.Ordinal);

        Proposes(2);
        Assert.Single(Disk.Takes().Entries);

        // No server changes the layout of its files on that assumption.
        Assert.Equal(0, Ann.HearsAll().OfType<AppendEntries>().Last().SharedLevel);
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

    private void Proposes(params byte[] levels)
    {
        Command[] commands = [.. levels.Select((level, at) => new Command(new(at + 1), new[] { level }))];
        Assert.True(CommandBatch.TryDecode(CommandBatch.Encode(new(9), default, commands), out var batch));
        Cora.Says(new Propose(1, EntryKind.Commands, batch.WithFeatureLevel(_machine.FeatureLevelOf)));
    }

    private sealed class Journal : LevelInFirstByte, IJournalEnd
    {
        public override byte FeatureLevelMax => 3;

        public byte FeatureLevelMin => 2;

        public byte FeatureLevelOfState => 0;

        public long? LastOffset => 0;

        public bool IsWritten => false;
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
