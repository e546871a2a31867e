using Akka.Actor;
using RaftAkka.Log;
using RaftAkka.Server.Roles;
using RaftAkka.Snapshots;

namespace RaftAkka.Tests.Server.Cast;

/// <summary>
/// Starts the server of a <see cref="ServerFixture"/> as a follower, so that a test sees what the roles leave
/// in its parts. No timer fires.
/// </summary>
internal sealed class RoleFixture : IRoleFrame
{
    public RoleFixture(ServerFixture sam, LogOpened log, SnapshotsOpened? snapshots = null)
    {
        Context = new RoleContext(sam.Server, this, archive: null);
        Role = new Recovering(Context);
        Role.Begin();
        Role.Receive(log);
        Role.Receive(snapshots ?? new SnapshotsOpened(null));
    }

    public RoleContext Context { get; }

    public Role Role { get; private set; }

    IActorRef IRoleFrame.Sender => ActorRefs.Nobody;

    void IRoleFrame.BecomeFollower(ServerId? leader, Ballot? election) =>
        Role = new Follower(Context, leader);

    void IRoleFrame.BecomePreCandidate(bool isDisconnected, Ballot? election) => Assert.Fail("it campaigns");

    void IRoleFrame.BecomeCandidate(bool isTransfer) => Assert.Fail("it campaigns");

    void IRoleFrame.BecomeLeader(Ballot won) => Assert.Fail("it leads");

    void IRoleFrame.ReceiveInEveryRole(object message) => Assert.Fail($"the role does not handle {message}");

    ICancelable IRoleFrame.TellSelfAfter(TimeSpan delay, object message) => Cancelable.CreateCanceled();

    void IRoleFrame.StartTimer(TimeSpan delay, RoleTimer timer)
    {
    }
}
