using RaftAkka.Server.Startup;
using RaftAkka.Server.State;
using RaftAkka.Tests.Server.Cast;

namespace RaftAkka.Tests.Server.Startup;

/// <summary>A restore at the start. With the default loss-max, the target is watched for 12.5 s.</summary>
public sealed class RestoreAttemptsTests
{
    private static readonly ClusterId Other = new("other");

    private readonly ServerFixture _sam = new(change: settings => settings with { BackupTarget = "backups" });
    private readonly FakeRestoreSource _target = new();
    private readonly RestoreAttempts _attempts;

    public RestoreAttemptsTests()
    {
        _attempts = new RestoreAttempts(_sam.Server, _target);
        _target.HasBackupsOf(3, 5);
        _target.DownloadsBackupsOf(ServerStory.Cluster);
    }

    [Fact]
    public void A_restore_is_ready_only_after_the_target_has_stayed_unchanged()
    {
        Assert.Null(_attempts.Advance());
        Assert.Null(AdvanceAfter(12_499));

        Assert.NotNull(AdvanceAfter(1));
        _attempts.Adopt();

        Assert.Equal(["list", "download", "list", "adopt"], _target.Calls);
        Assert.Equal(FakeRestoreSource.OldFounding, _target.Silent?.Id.Founding);
    }

    [Theory, InlineData(3, 5, 8), InlineData(8), InlineData]
    public void A_cluster_that_writes_to_the_target_meanwhile_is_not_replaced(params int[] backups)
    {
        _attempts.Advance();
        _target.HasBackupsOf(backups);

        Assert.Null(AdvanceAfter(12_500));

        Assert.Matches("has written to backups during the restore", _attempts.Failure);
        Assert.Equal(1, _target.CountOf("discard"));
    }

    [Fact]
    public void The_expiry_of_an_old_backup_is_no_write()
    {
        _attempts.Advance();
        _target.HasBackupsOf(5);

        Assert.NotNull(AdvanceAfter(12_500));
    }

    [Fact]
    public void The_backups_of_another_cluster_are_not_watched_and_their_target_is_not_claimed()
    {
        _target.DownloadsBackupsOf(Other);

        Assert.NotNull(_attempts.Advance());
        _attempts.Adopt();

        Assert.Equal(Other, _attempts.OtherSource);
        Assert.Null(_target.Silent);
    }

    [Fact]
    public void The_other_cluster_is_forgotten_when_the_target_has_other_backups()
    {
        _target.DownloadsBackupsOf(Other);
        _attempts.Advance();

        _attempts.OnListed(FakeRestoreSource.ListingOf(FakeRestoreSource.OldFounding, 8).Catalogue);
        Assert.Equal(Other, _attempts.OtherSource);

        _attempts.OnListed(FakeRestoreSource.ListingOf(new FoundingId(88), 8).Catalogue);
        Assert.Null(_attempts.OtherSource);
    }

    [Fact]
    public void A_failed_download_is_deleted_and_begun_again()
    {
        _target.Download = Task.FromException<PreparedRestore>(new IOException("The link broke."));

        Assert.Null(_attempts.Advance());
        Assert.Equal("The link broke.", _attempts.Failure);
        _attempts.Advance();

        Assert.Equal(["list", "download", "discard", "list", "download", "discard"], _target.Calls);
    }

    [Theory, InlineData(1, 5), InlineData(2, 10), InlineData(8, 640), InlineData(9, 640)]
    public void The_pause_after_a_failure_doubles_up_to_a_limit(int failures, int seconds)
    {
        _target.FailsToList("Access is denied.");
        for (var failure = 0; failure < failures; failure++) _attempts.Advance();

        _sam.Pass((1000 * seconds) - 1);
        Assert.Equal("Access is denied.", _attempts.Failure);

        _sam.Pass(1);
        Assert.Null(_attempts.Failure);
        Assert.Equal(0, _target.CountOf("discard"));
    }

    [Fact]
    public void An_adopted_restore_is_neither_discarded_nor_repeated()
    {
        _attempts.Advance();
        AdvanceAfter(12_500);
        _attempts.Adopt();

        _attempts.Discard();

        Assert.Null(AdvanceAfter(60_000));
        Assert.Equal("adopt", _target.Calls[^1]);
    }

    private PreparedRestore? AdvanceAfter(int milliseconds)
    {
        _sam.Pass(milliseconds);
        return _attempts.Advance();
    }
}
