using RaftAkka.Machine;
using RaftAkka.Protocol.Sessions;
using RaftAkka.Server.Messages;
using RaftAkka.Tests.Server.Cast;
using static RaftAkka.Testing.Logs;

namespace RaftAkka.Tests.Server.Leadership;

public sealed class LoginGateTests : ServerStory
{
    [Fact]
    public void An_outside_client_waits_until_a_new_leader_has_applied_the_earlier_terms()
    {
        var payload = CommandBatch.Encode(new(9), default, [new Command(new(1), new byte[1])]);
        Leads(term: 5);
        AllAccept(term: 5, matched: 1);

        Cora.Says(new Propose(1, EntryKind.Commands, payload) { IsGuarded = true });
        Assert.Equal(RefusalReason.Busy, Cora.Hears<ProposalRefused>().Reason);

        Machine.Says(new Applied(At(1)));
        Cora.Says(new Propose(2, EntryKind.Commands, payload) { IsGuarded = true });
        Assert.Single(Disk.Takes().Entries);
    }
}
