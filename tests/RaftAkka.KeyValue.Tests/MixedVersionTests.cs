using RaftAkka.TestKit;

namespace RaftAkka.KeyValue.Tests;

/// <summary>This version of the store beside a later one, which has one more command.</summary>
[Needs(Need.RealTime)]
public sealed class MixedVersionTests
{
    private const byte NextLevel = Request.FeatureLevelMax + 1;
    private static readonly byte[] NewCommand = [NextLevel + 1, 99];

    [Fact]
    public async Task An_older_server_suspends_at_a_new_command_and_applies_it_after_its_upgrade()
    {
        var isNew = true;
        await using var cluster = await RaftTestCluster.StartAsync(() => new Release(isNew), PatientCluster.OfThree);
        await cluster.WaitForLeaderAsync(Patience.Limit);
        await cluster.WaitForReplicationAsync(Patience.Limit);
        var older = cluster.Servers[0];
        older.Kill();
        await cluster.Client.ExecuteAsync(NewCommand);

        isNew = false;
        older.Start();
        await cluster.WaitUntilAsync(() => older.Read(machine => machine.Commands) > 0, Patience.Limit);
        Assert.Contains("Upgrade this server", older.Read(machine => machine.Suspension), StringComparison.Ordinal);
        await new KeyValueClient(cluster.Client).PutAsync("key", "");
        Assert.True(older.IsRunning);

        isNew = true;
        older.Kill();
        older.Start();
        await cluster.WaitForReplicationAsync(Patience.Limit);
        Assert.All(cluster.Servers, server => Assert.Equal(2, server.Read(machine => machine.Store.Count)));
    }

    [Fact]
    public async Task All_versions_refuse_a_command_that_its_leader_did_not_know()
    {
        var isNew = false;
        await using var cluster = await RaftTestCluster.StartAsync(() => new Release(isNew), PatientCluster.OfThree);
        Assert.Equal(ReplyStatus.Malformed, ReplyReader.Status(await cluster.Client.ExecuteAsync(NewCommand)));

        isNew = true;
        cluster.Servers[0].Kill();
        cluster.Servers[0].Start();
        await new KeyValueClient(cluster.Client).PutAsync("key", "");

        await cluster.WaitForReplicationAsync(Patience.Limit);
        Assert.All(cluster.Servers, server => Assert.Equal(1, server.Read(machine => machine.Store.Count)));
    }

    private sealed class Release(bool isNew) : IStateMachine, IFeatureLevels
    {
        public KeyValueMachine Store { get; } = new();

        public int Commands { get; private set; }

        public string? Suspension { get; private set; }

        public byte FeatureLevelOf(ReadOnlySpan<byte> command) =>
            isNew && command.SequenceEqual(NewCommand) ? NextLevel : Store.FeatureLevelOf(command);

        public ReadOnlyMemory<byte> Apply(in CommittedCommand command)
        {
            Commands++;
            if (isNew && command.FeatureLevel == NextLevel)
                return Store.Apply(command with { Body = Request.Put("new"u8, []), FeatureLevel = 0 });

            try
            {
                return Store.Apply(command);
            }
            catch (UnknownCommandException e)
            {
                Suspension = e.Message;
                throw;
            }
        }

        public ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query) => Store.Query(query);

        public ISnapshotSource CaptureSnapshot() => Store.CaptureSnapshot();

        public void Restore(Stream snapshot) => Store.Restore(snapshot);
    }
}
