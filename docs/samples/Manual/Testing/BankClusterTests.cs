using RaftAkka.TestKit;
using RaftAkka.Typed;
using Xunit;

namespace Manual;

/// <summary>Your own state machine on three servers in one process.</summary>
[Needs(Need.RealTime)]
public sealed class BankClusterTests
{
    [Fact]
    public async Task No_transfer_is_lost_when_the_leader_dies()
    {
        await using var cluster = await RaftTestCluster.StartAsync(() => new Bank());
        var bank = new StateMachineClient<BankCommand, Receipt>(cluster.Client);
        await bank.ExecuteAsync(new Deposit("ann", 5));

        var leader = await cluster.WaitForLeaderAsync();
        leader.Kill();
        await bank.ExecuteAsync(new Transfer("ann", "bea", 2));

        leader.Start();
        await cluster.WaitForReplicationAsync();
        Assert.All(cluster.Servers, server => Assert.Equal(2, server.Read(machine => machine.State["bea"].Balance)));
    }
}
