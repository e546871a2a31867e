using RaftAkka.Backups;
using RaftAkka.Log;
using RaftAkka.Machine;
using RaftAkka.Protocol.Rules;
using RaftAkka.Server.Messages;
using RaftAkka.Server.State;
using RaftAkka.Tests.Server.Cast;

namespace RaftAkka.Tests.Server.Startup;

/// <summary>Stale reads at an empty server that has a backup target, and has heard of no cluster.</summary>
public sealed class ReadsBeforeRestoreTests : ServerStory
{
    private readonly TaskCompletionSource<TargetListing> _listing = new();

    [Fact]
    public void Reads_and_polls_are_refused_even_if_the_target_is_empty()
    {
        HasListened(restore: "latest");

        TargetHasNoBackups();

        RefusesReads();
    }

    [Fact]
    public void A_target_that_fails_may_have_backups()
    {
        HasListened(restore: "latest");

        _listing.SetException(new IOException("access denied"));
        Wait(1000);

        RefusesReads();
    }

    [Fact]
    public void Backups_of_another_group_show_that_the_cluster_is_not_new()
    {
        var other = RaftAkka.Settings.SiblingGroup.Of(Settings with { Group = new("other") });
        Settings = Settings with { Siblings = [other] };
        HasListened(restore: "latest");

        TargetHasNoBackups(new SiblingFacts(new("other"), HasBackups: true, HasLog: false));

        RefusesReads();
    }

    [Fact]
    public void A_probe_is_answered_before_the_target_has_answered()
    {
        HasListened(restore: "latest");

        Cora.Says(new ValidatedQueries(Stale with { AcceptsUnloadedState = true }));

        Machine.Hears<AnswerQueries>();
    }

    [Fact]
    public void A_server_that_restores_nothing_answers_no_read_either()
    {
        HasListened(restore: null);

        RefusesReads();
    }

    private static SendQueries Stale => new(Batch: 1, new byte[3], ReadConsistency.Stale);

    private void HasListened(string? restore)
    {
        Settings = Settings with { BackupTarget = "backups", BackupRestore = restore };
        NextStart = new ServerStart
        {
            Backups = new FakeRestoreSource { Listing = _listing.Task },
            Discover = () => Task.FromResult<IReadOnlyList<string>>([Ann.Address, Bea.Address]),
        };
        Starts();
        Disk.Hears<OpenLog>();
        Disk.Says(Disk.Opened(term: 0, vote: null, LogSlice.Empty, cached: 0) with { Disk = SamsDisk });
        OpensSnapshots(newest: null);
        Wait(1000);
    }

    private void TargetHasNoBackups(params SiblingFacts[] siblings)
    {
        _listing.SetResult(new TargetListing(new BackupCatalogue(Group, []), siblings));
        Wait(1000);
    }

    private void RefusesReads()
    {
        Cora.Reads(batch: 1, ReadConsistency.Stale);
        Cora.Says(new ValidatedQueries(Stale with { Batch = 2, IsLongPoll = true }));

        Machine.HearsNothing();
        Assert.Equal((1, RefusalReason.Busy), Refusal(Cora.Hears<ProposalRefused>()));
        Assert.Equal((2, RefusalReason.Busy), Refusal(Cora.Hears<ProposalRefused>()));
    }
}
