using RaftAkka.Log;
using RaftAkka.Machine;
using RaftAkka.Protocol.Rules;
using RaftAkka.Server.State;
using RaftAkka.Settings;
using RaftAkka.Snapshots;
using RaftAkka.Tests.Server.Cast;
using static RaftAkka.Testing.Logs;

namespace RaftAkka.Tests.Server.Startup;

/// <summary>
/// The first start of Sam, who has a backup target. The only other server is Tim, whose id comes later.
/// </summary>
public sealed class StartBesideBackupsTests : ServerStory
{
    private static readonly FoundingId Old = FakeRestoreSource.OldFounding;
    private static readonly RestoreNote Note = new(Id(5, 1), Old, Earlier: [Old]);

    private readonly FakeRestoreSource _target = new();
    private JoinAnswer? _ofTim;

    public StartBesideBackupsTests()
    {
        Settings = Settings with
        {
            Servers = ["sam:4053", Tim.Address],
            BackupTarget = "backups",
            BackupRestore = "latest",
            BackupLossMax = TimeSpan.FromSeconds(2),
        };
        NextStart = new ServerStart
        {
            Backups = _target,
            Discover = () => Task.FromResult<IReadOnlyList<string>>([Tim.Address]),
        };
        _ofTim = new JoinAnswer(Tim.Header(0), Standing.Unfounded, LogIndex.Zero, Configuration.Empty);
        _target.HasBackupsOf(5);
        _target.DownloadsBackupsOf(Cluster);
    }

    private string Problems => string.Join('\n', Status().Problems);

    [Fact]
    public void The_first_of_the_empty_servers_restores_and_starts_again_on_that_data()
    {
        StartsEmpty();
        Passes(seconds: 2);
        AssertInit(InitOutcome.Waiting, "^all servers have empty data directories, and it is restoring.*e$");
        Assert.DoesNotContain("adopt", _target.Calls);

        Passes(seconds: 4);

        Assert.Equal("adopt", _target.Calls[^1]);
        Assert.Equal(new RestartAs(Sam, NewDisk: null), Assert.Single(Restarts()));
        Assert.True(_target.HasStartedEmpty);
    }

    [Fact]
    public void Nobody_restores_while_a_server_is_silent()
    {
        _ofTim = null;

        StartsEmpty();
        Passes(seconds: 10);

        Assert.DoesNotContain("download", _target.Calls);
        Assert.Matches("Once all servers answer with empty directories.*No answer from tim:4053", Problems);
    }

    [Fact]
    public void A_download_is_given_up_when_another_server_shows_a_cluster()
    {
        StartsEmpty();
        Passes(seconds: 2);

        _ofTim = _ofTim! with { Standing = Standing.KnowsCluster };
        Passes(seconds: 10);

        Assert.Equal("discard", _target.Calls[^1]);
        Assert.Empty(Restarts());
    }

    [Fact]
    public void A_stop_deletes_the_download()
    {
        StartsEmpty();
        Passes(seconds: 2);

        Sys.Stop(Server);

        Assert.Equal("discard", _target.Calls[^1]);
    }

    [Fact]
    public void A_failed_restore_is_repeated_after_a_pause_and_permits_no_empty_cluster()
    {
        _target.Download = Task.FromException<PreparedRestore>(new IOException("The link broke."));

        StartsEmpty();
        Passes(seconds: 5);
        AssertInit(InitOutcome.Waiting, "could not restore the backups.*The link broke");
        Assert.Equal(1, _target.CountOf("download"));

        Passes(seconds: 2);
        Assert.Equal(2, _target.CountOf("download"));
    }

    [Theory, InlineData(null, false), InlineData("third", false), InlineData("other", true)]
    public void The_backups_of_another_cluster_are_restored_only_by_name(string? source, bool restores)
    {
        Settings = Settings with { BackupSourceCluster = source };
        _target.DownloadsBackupsOf(new ClusterId("other"));

        StartsEmpty();
        Passes(seconds: 7);

        Assert.Equal(restores ? 1 : 0, Restarts().Length);
        Assert.Equal(!restores, Problems.Contains("the backups of cluster other", StringComparison.Ordinal));
    }

    [Fact]
    public void The_right_backups_are_restored_once_an_operator_has_mounted_them()
    {
        _target.DownloadsBackupsOf(new ClusterId("other"));
        StartsEmpty();
        Passes(seconds: 2);

        _target.Listing = Task.FromResult(FakeRestoreSource.ListingOf(new FoundingId(88), 5));
        _target.DownloadsBackupsOf(Cluster);
        Passes(seconds: 10);

        Assert.Single(Restarts());
    }

    [Fact]
    public void Backups_that_nobody_asks_to_restore_forbid_an_empty_cluster()
    {
        Settings = Settings with { BackupRestore = null };

        StartsEmpty();
        Passes(seconds: 2);

        AssertInit(InitOutcome.Refused, "backups has backups.*set backup.restore = latest");
        Assert.Equal(HealingStep.Blocked, Status().Healing);
        Assert.DoesNotContain("download", _target.Calls);
    }

    [Fact]
    public void That_refusal_is_not_final_while_a_silent_server_may_have_restored_them()
    {
        Settings = Settings with { BackupRestore = null };
        _ofTim = null;

        StartsEmpty();
        Passes(seconds: 2);

        AssertInit(InitOutcome.Waiting, "backups has backups");
    }

    [Fact]
    public void A_target_that_cannot_be_listed_holds_up_init()
    {
        _target.FailsToList("Access is denied.");

        StartsEmpty();
        Passes(seconds: 2);

        AssertInit(InitOutcome.Waiting, "no backups of an earlier one. Access is denied");
    }

    [Theory]
    [InlineData("latest", false, true)]
    [InlineData("latest", true, false)]
    [InlineData("2030-01-01T00:00:00Z", false, false)]
    public void An_empty_target_permits_an_empty_cluster_unless_a_restore_is_required(
        string restore, bool onlyRestores, bool founds)
    {
        Settings = Settings with
        {
            BackupRestore = restore,
            Founder = onlyRestores ? FounderKind.RestoreOnly : FounderKind.Servers,
        };
        _target.HasNoBackups();

        StartsEmpty();
        Passes(seconds: 2);

        if (founds) AssertInit(InitOutcome.Founding, "sam tim");
        else AssertInit(InitOutcome.Waiting, "has no restorable backup");
    }

    [Theory]
    [InlineData(true, "other, but none of group raft"), InlineData(false, "raft, but none of group other")]
    public void A_target_that_lacks_one_of_two_groups_starts_neither(bool lacksOwn, string groups)
    {
        Settings = Settings with { Siblings = [SiblingGroup.Of(Settings with { Group = new("other") })] };
        var listing = FakeRestoreSource.ListingOf(Old, lacksOwn ? [] : [5]);
        _target.Listing = Task.FromResult(
            listing with { Siblings = [new SiblingFacts(new("other"), lacksOwn, HasLog: false)] });

        StartsEmpty();
        Passes(seconds: 2);

        AssertInit(InitOutcome.Waiting, $"has backups of group {groups}.*Then .* may begin empty$");
    }

    [Fact]
    public void A_restored_server_campaigns_only_after_it_has_marked_the_target()
    {
        var mark = new TaskCompletionSource();
        _target.Mark = mark.Task;
        StartsRestored(Note);
        Passes(seconds: 6);
        Assert.False(HasCampaigned());
        Assert.Matches("notes that in backups before it bootstraps", Problems);

        mark.SetResult();
        Passes(seconds: 2);

        Assert.True(HasCampaigned());
    }

    [Fact]
    public void A_restored_server_founds_its_cluster_without_init_once_the_others_answer()
    {
        var ofTim = _ofTim;
        _ofTim = null;
        StartsRestored(Note with { Predecessor = FoundingId.None });
        Passes(seconds: 3);
        Assert.Matches("bootstraps the cluster once the others answer", Problems);
        Tim.Says(new AskToJoin(Tim.Header(0), Tim.Address, Request: null));
        Assert.True(Tim.HearsAll().OfType<JoinAnswer>().Single().IsRestored);

        _ofTim = ofTim;
        Passes(seconds: 2);

        Assert.True(HasCampaigned());
        Assert.False(_target.HasStartedEmpty);
    }

    [Fact]
    public void A_restored_server_takes_no_part_while_the_old_cluster_runs()
    {
        StartsRestored(Note with { Predecessor = FoundingId.None });

        Tim.Says(new AppendEntries(
            Tim.Header(2) with { Founding = Old }, Id(5, 1), Entries(6, 2), At(6), ReadRound.None));
        Passes(seconds: 3);

        Assert.Matches("still runs the cluster of those backups", Problems);
        Assert.Equal(At(5), Indexes().Last);
        Assert.False(HasCampaigned());
    }

    [Theory, InlineData(true), InlineData(false)]
    public void Only_a_restore_from_a_target_overrides_raft_join(bool hasNote)
    {
        Settings = Settings with { Servers = [], Joins = true };
        NextStart = NextStart with { Backups = null };

        StartsRestored(hasNote ? Note with { Predecessor = FoundingId.None } : null, servers: 3);
        Passes(seconds: 2);

        Assert.Equal(hasNote, Ann.HearsAll().OfType<RequestPreVote>().Any());
        Assert.Equal(!hasNote, Problems.Contains("data without members", StringComparison.Ordinal));
    }

    [Fact]
    public void A_restored_server_that_finds_the_others_in_dns_waits_for_init()
    {
        Settings = Settings with { Servers = ["dns:raft.example:4053"] };
        StartsRestored(Note with { Predecessor = FoundingId.None });

        Passes(seconds: 3);

        Assert.False(HasCampaigned());
    }

    [Fact]
    public void A_restored_server_accepts_init_while_it_marks_the_target()
    {
        StartsRestored(Note);
        Passes(seconds: 3);

        AssertInit(InitOutcome.Founding, "sam tim");
    }

    [Fact]
    public void A_log_without_a_disk_id_belongs_to_a_cluster_that_the_backups_do_not_hold_up()
    {
        Settings = Settings with { Servers = [] };

        Follows(term: 1, log: [1]);
        Passes(seconds: 2);

        Assert.Contains(Ann.HearsAll(), message => message is RequestPreVote);
    }

    [Theory, InlineData("127.0.0.1:4051"), InlineData(Addresses.Placeholder)]
    public void A_server_that_no_operator_can_reach_fails_its_start_instead_of_waiting(string address)
    {
        var sam = new ServerFixture(
            change: settings => settings with { Members = [new(Sam, address)], BackupTarget = "backups" },
            changeParts: parts => parts with { Start = NextStart });
        var empty = Disk.Opened(term: 0, vote: null, LogSlice.Empty, cached: 0) with { Disk = SamsDisk };

        var failure = Assert.Throws<InvalidOperationException>(() => new RoleFixture(sam, empty));

        Assert.Matches("backups has backups", failure.Message);
    }

    [Fact]
    public void An_empty_target_and_a_restore_are_each_logged_once()
    {
        _target.HasNoBackups();
        LogsOnce("there is nothing to restore", () =>
        {
            StartsEmpty();
            Passes(seconds: 11);
        });

        _target.HasBackupsOf(5);
        LogsOnce("It has restored entry 5.", () => Passes(seconds: 10));
    }

    [Fact]
    public void Data_that_was_not_restored_from_the_target_starts_no_cluster_beside_its_backups()
    {
        StartsRestored(note: null);
        Passes(seconds: 2);

        AssertInit(InitOutcome.Refused, "its data was not restored from there");
    }

    [Theory]
    [InlineData("2030-01-01T00:00:00Z", false, true)]
    [InlineData("2030-01-01T00:00:00Z", true, false)]
    [InlineData("latest", false, false)]
    public void A_member_keeps_its_data_and_says_so_if_it_ignores_a_restore_to_the_past(
        string restore, bool hasStartedEmpty, bool isReported)
    {
        Settings = Settings with { BackupRestore = restore };
        if (hasStartedEmpty) _target.OnEmptyStart();
        var members = OfMembers(1, 1, Members("sam tim"));

        Opens(Disk.Opened(1, vote: null, LogSlice.Of(members), cached: 1) with
        {
            Configurations = [(members.Index, members.Payload)],
        });
        OpensSnapshots(newest: null);
        Passes(seconds: 2);

        Assert.Equal(isReported, Problems.Contains("restores nothing", StringComparison.Ordinal));
        Assert.Empty(_target.Calls);
    }

    private void Opens(LogOpened log, int servers = 1)
    {
        Starts(servers);
        Disk.Hears<OpenLog>();
        Disk.Says(log with { Disk = SamsDisk });
    }

    private void StartsEmpty()
    {
        Opens(Disk.Opened(term: 0, vote: null, LogSlice.Empty, cached: 0));
        OpensSnapshots(newest: null);
    }

    private void StartsRestored(RestoreNote? note, int servers = 1)
    {
        Opens(Disk.Opened(term: 1, vote: null, LogSlice.Empty, cached: 0, @base: Id(5, 1)), servers);
        Snapshots.Hears<OpenSnapshots>();
        Snapshots.Says(new SnapshotsOpened(Snapshot(5, 1)) { Restored = note });
        Machine.Hears<RestoreSnapshot>();
        Machine.Says(new SnapshotRestored(At(5)));
    }

    private void Passes(int seconds) => ForBeats(20 * seconds, () =>
    {
        if (_ofTim is not null) Tim.Says(_ofTim);
    });

    private RestartAs[] Restarts() => [.. Observer.HearsAll().OfType<RestartAs>()];

    private bool HasCampaigned() => Tim.HearsAll().OfType<RequestPreVote>().Any();

    private void AssertInit(InitOutcome outcome, string facts)
    {
        Cora.Says(new InitCluster(Cluster, Group));

        var answer = Cora.Hears<InitAnswer>();
        Assert.Matches(facts, answer.Facts);
        Assert.Equal(outcome, answer.Outcome);
    }
}
