using Akka.Actor;
using RaftAkka.Protocol.Sessions;
using RaftAkka.Tests.Support;
using RaftAkka.Wire;
using Proto = RaftAkka.Wire.Proto;

namespace RaftAkka.Tests.Wire;

/// <summary>
/// A server of a later release may answer with a value that this one does not know. The rest of the message remains
/// readable.
/// </summary>
public sealed class LaterReleaseTests : StillTestKit
{
    private readonly RaftSerializer _serializer;

    public LaterReleaseTests() => _serializer = new RaftSerializer((ExtendedActorSystem)Sys);

    [Fact]
    public void An_unknown_status_does_not_affect_the_other_results()
    {
        var read = Read(new BatchResults(1, [new(new(1), (CommandStatus)99, default), new(new(2), CommandStatus.Done, default)]));

        Assert.Equal([CommandStatus.Unknown, CommandStatus.Done], read.Results.Select(result => result.Status));
    }

    [Fact]
    public void An_unknown_reason_of_a_refusal_is_accepted() =>
        Assert.Equal(RefusalReason.Unknown, Read(new BatchRefused(1, (RefusalReason)99, ClusterView.Empty, "")).Reason);

    [Fact]
    public void A_client_can_connect_despite_an_unknown_role_of_a_member()
    {
        var view = new ClusterView(new(3), null, [new(new("n1"), "h1:1") { Role = (MemberRole)9 }, new(new("n2"), "h2:1")]);
        var read = Read(new ClientConnected(new("n1"), view, 1, 1));

        Assert.Equal([MemberRole.Unknown, MemberRole.Voter], read.View.Members.Select(member => member.Role));
    }

    [Fact]
    public void A_notice_keeps_its_recovery_which_earlier_releases_do_not_send()
    {
        var notice = WireMessages.Golden.OfType<RemovalNotice>().Single();
        var mark = new RecoveryMark(new Term(12));

        Assert.Equal(RecoveryMark.None, Read(notice).Recovery);
        Assert.Equal(mark, Read(notice with { Recovery = mark }).Recovery);
    }

    [Fact]
    public void An_unknown_role_of_a_server_is_accepted() => Assert.Equal(
        ServerRole.Unknown,
        Read(new ServerStatus(new("n1"), (ServerRole)99, ClusterView.Empty, default, default, default)).Role);

    [Fact]
    public void An_unknown_reason_of_a_refused_change_is_accepted() => Assert.Equal(
        MembershipRefusal.Unknown, Read(new MembersNotChanged(1, (MembershipRefusal)99, "", ClusterView.Empty)).Reason);

    [Fact]
    public void A_refusal_that_would_cost_the_quorum_is_read_in_the_form_of_0_8_0_too()
    {
        var refused = new MembersNotChanged(1, MembershipRefusal.NoQuorumLeft, "", ClusterView.Empty);
        var released = Proto.MembersNotChanged.Parser.ParseFrom(_serializer.ToBinary(refused));
        (released.Reason, released.ExactReason) = ((int)MembershipRefusal.NoOwnTermCommit, released.Reason);

        Assert.Equal(refused.Reason, MemberMessages.FromProto(Manifests.MembersNotChanged, released).Reason);
        Assert.Equal(refused.Reason, Read(refused).Reason);
    }

    [Fact]
    public void An_unknown_role_in_a_membership_change_is_refused()
    {
        var asks = new ChangeMembership(new("c"), new("g"), 1, [new MemberChange.SetRole(new("n1"), MemberRole.Unknown)]);

        Assert.Throws<WireFormatException>(() => Read(asks));
    }

    [Fact]
    public void Ten_thousand_removed_servers_do_not_make_a_report_too_long()
    {
        var gone = Enumerable.Range(0, Configuration.RemovedMax).Select(n => new ServerId($"{n:D6}-7f6a2c30-1d9e-4d2b-9b5a-0c8f1e2d3a4b"));
        var members = Configuration.Of([new Member(new("n1"), "h1:1", MemberRole.Voter)], [], gone);

        var report = Read(new MembersReport(new("n1"), ClusterView.Empty, new(7), true, members, new(9), []));
        var changed = Read(new MembersChanged(1, new("n1"), new(7), members));

        Assert.Equal(WireLimits.RemovedMax, report.Members.Removed.Length);
        Assert.Equal(members.Removed[^1], changed.Members.Removed[^1]);
        Assert.Equal(members.Members.AsEnumerable(), report.Members.Members.AsEnumerable());
    }

    private T Read<T>(T message) where T : class =>
        (T)_serializer.FromBinary(_serializer.ToBinary(message), _serializer.Manifest(message));
}
