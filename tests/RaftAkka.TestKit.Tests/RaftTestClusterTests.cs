using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Text;
using RaftAkka.Client;
using RaftAkka.Protocol;
using RaftAkka.Typed;

namespace RaftAkka.TestKit.Tests;

[Needs(Need.RealTime)]
public sealed class RaftTestClusterTests
{
    private static readonly TimeSpan Soon = TimeSpan.FromMilliseconds(300);

    [Theory, InlineData(1), InlineData(5)]
    public async Task Every_server_applies_the_commands(int servers)
    {
        await using var cluster = await RaftTestCluster.StartAsync(() => new Tally(), new RaftTestOptions { Servers = servers });

        Assert.Equal(3, await Add(cluster, 3));

        await cluster.WaitForReplicationAsync();
        Assert.Equal(Enumerable.Repeat(3, servers), cluster.Servers.Select(Total));
    }

    [Fact]
    public async Task A_leader_that_is_cut_off_acknowledges_nothing()
    {
        await using var cluster = await RaftTestCluster.StartAsync(() => new Tally());
        var old = await cluster.WaitForLeaderAsync();

        cluster.Partition(old);
        var next = await cluster.WaitForLeaderAsync();
        Assert.NotSame(old, next);
        Assert.Equal(1, await Add(cluster, 1));
        Assert.Equal(0, Total(old));

        cluster.Heal();
        await cluster.WaitForReplicationAsync();
        Assert.Equal(1, Total(old));
    }

    [Fact]
    public async Task Without_a_majority_there_is_no_leader_and_the_message_says_why()
    {
        await using var cluster = await RaftTestCluster.StartAsync(() => new Tally());
        cluster["n1"].Kill();
        cluster.Partition(cluster["n2"]);

        var failure = await Assert.ThrowsAsync<TimeoutException>(() => cluster.WaitForLeaderAsync(Soon));

        Assert.Contains("After 0.3 s, no server leads. n1 was killed; n2", failure.Message, StringComparison.Ordinal);
        Assert.Contains("cut off from n1 and n3", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Acknowledged_commands_survive_a_crash_of_all_servers()
    {
        await using var cluster = await RaftTestCluster.StartAsync(() => new Tally());
        await Add(cluster, 4);

        foreach (var server in cluster.Servers) server.Kill();
        Assert.Throws<InvalidOperationException>(() => Total(cluster["n1"]));
        foreach (var server in cluster.Servers) server.Start();

        Assert.Equal(5, await Add(cluster, 1));
    }

    [Fact]
    public async Task A_server_that_was_away_for_long_continues_with_a_snapshot()
    {
        await using var cluster = await RaftTestCluster.StartAsync(
            () => new Tally(),
            new RaftTestOptions { Tune = settings => settings with { SnapshotEveryEntries = 5, SnapshotKeepEntries = 0 } });
        cluster["n3"].Kill();
        await AddOnes(cluster, 20);

        cluster["n3"].Start();
        await cluster.WaitForReplicationAsync();

        Assert.Equal(20, Total(cluster["n3"]));
        Assert.InRange(cluster["n3"].Read(machine => machine.Applied), 0, 19);
    }

    [Fact]
    public async Task A_state_machine_that_throws_fails_the_test_at_once()
    {
        var log = new ConcurrentQueue<string>();
        await using var cluster = await RaftTestCluster.StartAsync(
            () => new Tally(), new RaftTestOptions { Servers = 1, Log = log.Enqueue });

        var add = Add(cluster, -1);
        await cluster.WaitUntilAsync(() => !cluster["n1"].IsRunning);

        var failure = await Assert.ThrowsAsync<InvalidOperationException>(() => cluster.WaitForReplicationAsync());
        Assert.Contains("n1 has failed", failure.Message, StringComparison.Ordinal);
        Assert.Same(cluster["n1"].Failure, failure.InnerException);
        Assert.Contains(log, line => line.Contains("cannot add -1", StringComparison.Ordinal));
        await cluster.Client.StopAsync();
        await Assert.ThrowsAsync<OutcomeUnknownException>(() => add);
    }

    // These bytes look like a command of a typed state machine. With more servers, a slow leader may be replaced
    // before it has refused them, and the outcome is then unknown.
    [Fact]
    public async Task A_command_that_cannot_be_decoded_never_reaches_the_log()
    {
        await using var cluster = await RaftTestCluster.StartAsync(() => new Tally(), new RaftTestOptions { Servers = 1 });

        var refused = await Assert.ThrowsAsync<CommandNotAppliedException>(
            () => cluster.Client.ExecuteAsync(new byte[] { 0xF9, 1, 0 }));

        Assert.Contains("JsonException", refused.Message, StringComparison.Ordinal);
        Assert.Equal(1, await Add(cluster, 1));
        await cluster.WaitForReplicationAsync();
    }

    // A rolling upgrade in which clients were upgraded too early: only the leader knows the new command.
    [Fact]
    public async Task Servers_that_do_not_know_a_command_still_vote_and_store_entries()
    {
        var isNew = false;
        await using var cluster = await RaftTestCluster.StartAsync(() => new Growing { IsNew = isNew });
        var leader = await cluster.WaitForLeaderAsync();
        leader.Read(machine => machine.IsNew = true);

        Assert.Equal(1, await Execute("new"));
        Assert.Equal(2, await Execute("old"));
        Assert.All(cluster.Servers, server => Assert.True(server.IsRunning));

        isNew = true;
        foreach (var server in cluster.Servers.Where(server => server != leader))
        {
            server.Kill();
            server.Start();
        }

        await cluster.WaitForReplicationAsync();
        Assert.All(cluster.Servers, server => Assert.Equal(2, server.Read(machine => machine.Applied)));

        async Task<int> Execute(string command) =>
            (await cluster.Client.ExecuteAsync(Encoding.UTF8.GetBytes(command))).Span[0];
    }

    [Fact]
    public async Task An_output_that_throws_stops_no_server()
    {
        await using var cluster = await RaftTestCluster.StartAsync(
            () => new Tally(), new RaftTestOptions { Log = _ => throw new InvalidOperationException("no test is running") });

        Assert.Equal(1, await Add(cluster, 1));
    }

    [Theory, InlineData(0), InlineData(6)]
    public Task A_cluster_has_one_to_five_servers(int servers) => Assert.ThrowsAsync<ArgumentOutOfRangeException>(
        () => RaftTestCluster.StartAsync(() => new Tally(), new RaftTestOptions { Servers = servers }));

    [Fact]
    public async Task Nothing_of_a_disposed_cluster_runs()
    {
        var cluster = await RaftTestCluster.StartAsync(() => new Tally());

        await cluster.DisposeAsync();

        Assert.All(cluster.Servers, server => Assert.False(server.IsRunning));
        await Assert.ThrowsAsync<CommandNotAppliedException>(() => Add(cluster, 1));
    }

    private static Task<int> Add(RaftTestCluster<Tally> cluster, int number) =>
        new StateMachineClient<int, int>(cluster.Client).ExecuteAsync(number);

    private static async Task AddOnes(RaftTestCluster<Tally> cluster, int times)
    {
        for (var command = 0; command < times; command++) await Add(cluster, 1);
    }

    private static int Total(RaftTestServer<Tally> server) => server.Read(machine => machine.State.Sum());

    /// <summary>Counts its commands; those of version 1 do not include "new".</summary>
    private sealed class Growing : IStateMachine
    {
        public bool IsNew { get; set; }

        public int Applied { get; private set; }

        public ReadOnlyMemory<byte> Apply(in CommittedCommand command)
        {
            if (!IsNew && command.Body.Span.SequenceEqual("new"u8)) throw new UnknownCommandException("upgrade this server");

            Applied++;
            return new[] { (byte)Applied };
        }

        public ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query) => default;

        public ISnapshotSource CaptureSnapshot() => throw new NotSupportedException();

        public void Restore(Stream snapshot) => throw new NotSupportedException();
    }

    /// <summary>Adds numbers, and throws at negative ones.</summary>
    private sealed class Tally() : StateMachine<ImmutableList<int>, int, int>([])
    {
        /// <summary>How many commands this instance has applied, and did not get in a snapshot.</summary>
        public int Applied { get; private set; }

        public override int Apply(int command, CommandContext context)
        {
            if (command < 0) throw new InvalidOperationException($"cannot add {command}");

            Applied++;
            State = State.Add(command);
            return State.Sum();
        }
    }
}
