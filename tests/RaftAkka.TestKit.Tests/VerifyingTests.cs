using RaftAkka.Client;
using RaftAkka.Protocol;

namespace RaftAkka.TestKit.Tests;

[Needs(Need.RealTime)]
public sealed class VerifyingTests
{
    // A stall of this machine must not change the leader, or leave a silent server out of a comparison.
    private static readonly RaftTestOptions Patient = new()
    {
        Tune = Patience.ForServer,
        TuneClient = Patience.ForClient,
    };

    [Fact]
    public async Task An_outvoted_leader_is_repaired_and_clients_get_the_state_of_the_majority()
    {
        await using var cluster = await RaftTestCluster.StartAsync(
            () => new Cell { DigestFormat = "1" }, Patient);
        var admin = new RaftAdminClient(cluster.Client);
        var wrong = await cluster.WaitForLeaderAsync(Patience.Limit);
        wrong.Read(cell => cell.Value = 7);

        Assert.Equal(ReplicaState.Outvoted, StateOf(wrong.Id, await admin.VerifyAsync()));
        Assert.Equal([0], (await cluster.Client.QueryAsync(new byte[1])).ToArray());

        Assert.True((await admin.RepairAsync(wrong.Id)).AreEqual);
        Assert.Equal(0, wrong.Read(cell => cell.Value));
    }

    [Fact]
    public async Task A_machine_without_a_canonical_format_is_reported_and_repaired_only_by_force()
    {
        await using var cluster = await RaftTestCluster.StartAsync(() => new Cell(), Patient);
        var admin = new RaftAdminClient(cluster.Client);
        var leader = await cluster.WaitForLeaderAsync(Patience.Limit);
        var wrong = cluster.Servers.First(server => server != leader);
        wrong.Read(cell => cell.Value = 7);

        Assert.Equal(ReplicaState.Differs, StateOf(wrong.Id, await admin.VerifyAsync()));
        await Assert.ThrowsAsync<VerificationFailedException>(() => admin.RepairAsync(wrong.Id));
        Assert.Equal(7, wrong.Read(cell => cell.Value));

        Assert.True((await admin.RepairAsync(wrong.Id, force: true)).AreEqual);
    }

    [Fact]
    public async Task A_repair_says_if_the_snapshot_does_not_restore_the_state()
    {
        await using var cluster = await RaftTestCluster.StartAsync(
            () => new Cell { DigestFormat = "1" }, Patient);
        cluster["n2"].Read(cell => (cell.Value, cell.IgnoresSnapshots) = (7, true));

        var failure = await Assert.ThrowsAsync<VerificationFailedException>(
            () => new RaftAdminClient(cluster.Client).RepairAsync(new ServerId("n2")));

        Assert.Contains("differs again", failure.Message, StringComparison.Ordinal);
    }

    private static ReplicaState StateOf(ServerId id, ReplicaComparison comparison) =>
        comparison.Servers.Single(server => server.Server == id).State;

    private sealed class Cell : IStateMachine, IStateDigest
    {
        public byte Value { get; set; }

        public bool IgnoresSnapshots { get; set; }

        public string? DigestFormat { get; init; }

        public ReadOnlyMemory<byte> Apply(in CommittedCommand command) => new[] { ++Value };

        public ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query) => new[] { Value };

        public ISnapshotSource CaptureSnapshot() => new Captured(Value);

        public ISnapshotSource CaptureDigest() => new Captured(Value);

        public void Restore(Stream snapshot)
        {
            var stored = (byte)snapshot.ReadByte();
            if (!IgnoresSnapshots) Value = stored;
        }
    }

    private sealed class Captured(byte value) : ISnapshotSource
    {
        public void WriteTo(Stream destination) => destination.WriteByte(value);

        public void Dispose()
        {
        }
    }
}
