using RaftAkka.Log;
using RaftAkka.Server.Healing;
using RaftAkka.Tests.Server.Cast;
using static RaftAkka.Testing.Logs;

namespace RaftAkka.Tests.Server.StateMachine;

/// <summary>The server reports damage from its record, whatever the text of an exception.</summary>
public sealed class ScrubReportTests : ServerStory
{
    [Fact]
    public void A_finding_has_the_facts_of_the_damage()
    {
        FollowsAnn(term: 5, [5], commit: 1);
        var damage = new FoundDamage(DamageKind.InvalidBytes, "byte 7 in /data\nold is damaged.");
        var cause = new UnusableLogException("The node stops.\nCheck the disk.") { Damage = damage };

        Disk.Says(new SegmentFound(new FindSegment(1, ReadFailure.Of(cause), Drops: false), At(1)));

        Assert.Contains(
            ": byte 7 in /data\nold is damaged. The server continues", Assert.Single(Status().Problems),
            StringComparison.Ordinal);
    }

    [Fact]
    public void A_segment_that_no_snapshot_replaces_is_reported_to_the_node_without_a_failure()
    {
        FollowsAnn(term: 5, [5], commit: 1);
        var failure = new ReadFailure(ReadFailureKind.Damaged, "byte 7 is damaged");
        var found = new SegmentFound(new FindSegment(1, failure, Drops: true), At(1));

        Every(Milliseconds(200), 302, () =>
        {
            Ann.Beats(5, Id(1, 5), commit: 1);
            Disk.Says(found);
        });

        NothingFailed();
        Assert.Equal(
            new FoundDamage(DamageKind.NotMended, "byte 7 is damaged."),
            Observer.HearsAll().OfType<GiveUpLog>().First().Damage);
    }
}
