using RaftAkka.Server.Startup;
using RaftAkka.Snapshots;
using RaftAkka.Tests.Server.Cast;
using static RaftAkka.Testing.Logs;

namespace RaftAkka.Tests.Server.Startup;

/// <summary>A restored server must not take entries from the cluster that wrote its backups.</summary>
public sealed class OldClusterTests
{
    private static readonly FoundingId Old = new(77);

    private readonly ServerFixture _sam = new();
    private readonly OldCluster _cluster;
    private readonly MessageHeader _ofOld;

    public OldClusterTests()
    {
        _sam.Server.State.Restored = new RestoreNote(Id(5, 1), Old, Earlier: [Old]);
        _cluster = new OldCluster(_sam.Server);
        _ofOld = _sam.Server.Header with { Sender = ServerFixture.Ann, Founding = Old };
    }

    [Fact]
    public void Its_message_is_recognized_and_holds_up_the_bootstrap_for_ten_election_timeouts()
    {
        Assert.Null(_cluster.Sender);
        Assert.True(HasSent(_ofOld));

        _sam.Pass(4999);
        Assert.NotNull(_cluster.Sender);

        _sam.Pass(1);
        Assert.Null(_cluster.Sender);
    }

    [Fact]
    public void Another_founding_or_another_name_is_not_the_old_cluster()
    {
        Assert.False(HasSent(_ofOld with { Founding = new FoundingId(88) }));
        Assert.False(HasSent(_ofOld with { Cluster = new ClusterId("other") }));
        Assert.Null(_cluster.Sender);
    }

    [Fact]
    public void A_founded_cluster_leaves_the_check_to_its_founding_id()
    {
        _sam.Server.View.PublishFounding(new FoundingId(88));

        Assert.False(HasSent(_ofOld));
    }

    private bool HasSent(MessageHeader header) => _cluster.HasSent(header, _sam.Cora);
}
