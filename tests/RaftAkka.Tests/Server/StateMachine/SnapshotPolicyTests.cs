using RaftAkka.Server.StateMachine;
using RaftAkka.Settings;
using static RaftAkka.Testing.Logs;

namespace RaftAkka.Tests.Server.StateMachine;

public sealed class SnapshotPolicyTests
{
    private static readonly TimeSpan Now = TimeSpan.FromHours(1);

    [Fact]
    public void A_snapshot_is_due_after_the_configured_number_of_entries()
    {
        var policy = Policy(everyEntries: 100);

        Assert.False(policy.IsDue(At(99), Now));
        Assert.True(policy.IsDue(At(100), Now));

        Take(policy, 100);
        Assert.False(policy.IsDue(At(199), Now));
        Assert.True(policy.IsDue(At(200), Now));
    }

    [Fact]
    public void A_snapshot_is_due_after_the_configured_number_of_bytes()
    {
        var policy = Policy(everyBytes: 1000);
        policy.OnApplied(999);
        Assert.False(policy.IsDue(At(5), Now));
        policy.OnApplied(1);
        Assert.True(policy.IsDue(At(6), Now));
    }

    [Theory]
    [InlineData(512, 1), InlineData(768, 1.5), InlineData(2048, 4)]
    public void By_default_the_log_between_snapshots_beyond_512_MiB_grows_with_their_size(long mebibytes, double times)
    {
        var (policy, size) = (Policy(everyEntries: 500_000, everyBytes: 256 << 20), mebibytes << 20);
        var entries = (int)(500_000 * times);
        policy.OnApplied((long)((256 << 20) * times) - 1);
        Assert.False(policy.IsDue(At(entries - 1), Now, snapshotBytes: size));
        Assert.True(policy.IsDue(At(entries), Now, snapshotBytes: size));

        policy.OnApplied(1);
        Assert.True(policy.IsDue(At(1), Now, snapshotBytes: size));
    }

    [Theory]
    [InlineData(1000, 256 << 20), InlineData(500_000, 1000)]
    public void An_operators_own_value_holds_for_snapshots_of_any_size(int everyEntries, int everyBytes) =>
        Assert.True(Policy(everyEntries, everyBytes).IsDue(At(everyEntries), Now, snapshotBytes: 4L << 30));

    [Fact]
    public void Entries_applied_during_a_snapshot_count_for_the_next_one()
    {
        var policy = Policy(everyBytes: 1000);
        policy.OnApplied(1000);
        policy.OnCapture();
        policy.OnApplied(600);
        policy.OnWritten(At(6), laterBytes: 600);

        Assert.False(policy.IsDue(At(9), Now));
        policy.OnApplied(400);
        Assert.True(policy.IsDue(At(10), Now));
    }

    [Fact]
    public void Entries_applied_during_a_flush_count_for_the_period_but_not_as_later_than_the_checkpoint()
    {
        var policy = Policy(everyBytes: 1000);
        policy.OnCapture();
        policy.OnApplied(1000);

        policy.OnWritten(At(6), laterBytes: 100);

        Assert.Equal((100, 100), (policy.BytesSinceNewest, policy.BytesAfter(At(6))));
        Assert.True(policy.IsDue(At(7), Now));
    }

    [Fact]
    public void There_is_one_snapshot_at_a_time()
    {
        var policy = Policy(everyEntries: 100);
        policy.OnCapture();

        Assert.False(policy.IsDue(At(500), Now));
    }

    [Fact]
    public void A_failed_snapshot_is_retried_after_a_delay()
    {
        var policy = Policy(everyEntries: 100);
        policy.OnCapture();
        policy.OnNotWritten(Now);

        Assert.False(policy.IsDue(At(500), Now + SnapshotPolicy.RetryAfter - TimeSpan.FromTicks(1)));
        Assert.True(policy.IsDue(At(500), Now + SnapshotPolicy.RetryAfter));
    }

    [Fact]
    public void The_log_starts_at_the_oldest_kept_snapshot()
    {
        var policy = Policy(everyEntries: 100, keepEntries: 10, kept: 2);

        Assert.Equal(At(90), Take(policy, 100));
        Assert.Equal(At(100), Take(policy, 200));
        Assert.Equal(At(200), Take(policy, 300));
    }

    [Fact]
    public void The_configured_number_of_entries_is_kept_for_slow_followers()
    {
        var policy = Policy(everyEntries: 100, keepEntries: 30, kept: 1);

        Assert.Equal(At(70), Take(policy, 100));
        Assert.Equal(At(170), Take(policy, 200));
    }

    [Fact]
    public void Entries_older_than_the_last_deleted_snapshot_are_never_kept()
    {
        var policy = Policy(everyEntries: 100, keepEntries: 1_000_000, kept: 2);

        Take(policy, 100);
        Take(policy, 200);
        Assert.Equal(At(100), Take(policy, 300));
        Assert.Equal(At(200), Take(policy, 400));
    }

    [Fact]
    public void The_log_is_not_compacted_beyond_its_snapshot()
    {
        var policy = Policy(everyEntries: 100, keepEntries: 0, kept: 1);

        Assert.Equal(At(100), Take(policy, 100));
    }

    [Fact]
    public void The_log_remains_for_followers_until_it_is_larger_than_a_snapshot()
    {
        var policy = Policy(everyEntries: 100, kept: 1);
        for (var index = 100; index <= 500; index += 100)
        {
            policy.OnApplied(300);
            Take(policy, index);
            Assert.Equal(At(100), policy.BaseFor(At(0), [At(250), At(100)], snapshotBytes: 1_200));
        }

        Assert.Equal(At(250), policy.BaseFor(At(100), [At(250), At(100)], snapshotBytes: 1_199));
        Assert.Equal(At(500), policy.BaseFor(At(250), [At(250), At(100)], snapshotBytes: 0));
    }

    [Fact]
    public void Followers_that_need_compacted_entries_do_not_keep_the_log()
    {
        var policy = Policy(everyEntries: 100, kept: 1);
        Take(policy, 100);
        Take(policy, 200);
        Take(policy, 300);

        Assert.Equal(At(300), policy.BaseFor(At(200), [At(0), At(100)], snapshotBytes: 1_000));
    }

    [Fact]
    public void A_snapshot_older_than_an_installed_one_has_no_effect()
    {
        var policy = Policy(everyEntries: 100);
        policy.OnCapture();
        policy.StartFrom(At(500));

        Assert.False(policy.OnWritten(At(120), laterBytes: 0));
        Assert.False(policy.IsTaking);
        Assert.False(policy.IsDue(At(599), Now));
        Assert.True(policy.IsDue(At(600), Now));
    }

    private static LogIndex Take(SnapshotPolicy policy, int index)
    {
        policy.OnCapture();
        Assert.True(policy.OnWritten(At(index), laterBytes: 0));
        return policy.Base;
    }

    private static SnapshotPolicy Policy(
        int everyEntries = 1_000_000, int everyBytes = 1_000_000, int keepEntries = 0, int kept = 1) => new(
        new RaftNodeSettings
        {
            Cluster = new ClusterId("c"), Server = new ServerId("n"), Members = [], DataDirectory = "d",
            SnapshotEveryEntries = everyEntries,
            SnapshotEveryBytes = everyBytes,
            SnapshotKeepEntries = keepEntries,
            SnapshotsKept = kept,
        });
}
