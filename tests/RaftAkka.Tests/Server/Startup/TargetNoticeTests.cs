using RaftAkka.Server.Startup;
using RaftAkka.Server.State;
using RaftAkka.Snapshots;
using RaftAkka.Tests.Server.Cast;
using static RaftAkka.Testing.Logs;

namespace RaftAkka.Tests.Server.Startup;

/// <summary>A restored server marks its restore in the target before the first election.</summary>
public sealed class TargetNoticeTests
{
    private static readonly RestoreNote Note = new(Id(5, 1), FakeRestoreSource.OldFounding, Earlier: []);

    private readonly ServerFixture _sam = new(change: settings => settings with { BackupTarget = "backups" });
    private readonly FakeRestoreSource _target = new();
    private readonly TargetNotice _notice;

    public TargetNoticeTests()
    {
        _sam.Server.State.Restored = Note;
        _notice = new TargetNotice(_sam.Server, _target);
    }

    [Fact]
    public void Only_a_restore_that_replaces_a_cluster_needs_a_mark()
    {
        Assert.True(_notice.IsDue);

        _sam.Server.State.Restored = Note with { Predecessor = FoundingId.None };
        Assert.False(_notice.IsDue);

        _sam.Server.State.Restored = null;
        Assert.False(_notice.IsDue);
    }

    [Fact]
    public void A_stored_mark_ends_the_wait()
    {
        _target.Mark = Task.CompletedTask;

        AdvanceAfter(0);

        Assert.False(_notice.IsDue);
    }

    [Fact]
    public void A_failing_target_is_tried_each_second_for_ever_and_is_logged_once()
    {
        _target.Mark = Task.FromException(new IOException("Access is denied."));

        foreach (var pause in new[] { 0, 999, 1, 3_600_000 }) AdvanceAfter(pause);

        Assert.Equal((true, "Access is denied."), (_notice.IsDue, _notice.Failure));
        Assert.Equal(3, _target.CountOf("mark"));
        Assert.Single(_sam.Lines.With("could not note that in backups. Access is denied."));
    }

    [Fact]
    public void A_silent_target_is_reported_after_ten_seconds_and_still_awaited()
    {
        AdvanceAfter(0);
        AdvanceAfter(10_000);
        Assert.Null(_notice.Failure);

        AdvanceAfter(1);

        Assert.Equal((true, "The target has not answered."), (_notice.IsDue, _notice.Failure));
        Assert.Equal(1, _target.CountOf("mark"));
    }

    [Fact]
    public void A_restore_that_has_undone_nothing_gives_up_on_a_read_only_target_after_five_seconds()
    {
        _target.Mark = Task.FromException(new HarmlessRefusalException(new IOException("It is read-only.")));
        AdvanceAfter(0);
        AdvanceAfter(4000);
        Assert.True(_notice.IsDue);

        AdvanceAfter(1000);

        Assert.False(_notice.IsDue);
        Assert.Single(_sam.Lines.With("bootstraps the cluster anyway"));
    }

    private void AdvanceAfter(int milliseconds)
    {
        _sam.Pass(milliseconds);
        _notice.Advance(Members("ann bea sam"));
    }
}
