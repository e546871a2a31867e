using System.Collections.Concurrent;
using Akka.Actor;
using RaftAkka.Actors;
using RaftAkka.Telemetry;
using RaftAkka.TestKit;
using RaftAkka.Typed;
using Envelope = RaftAkka.Typed.Envelope;

namespace RaftAkka.Tests.Typed;

/// <summary>The warning of a possible rename reaches the log of each server and client, once.</summary>
[Needs(Need.RealTime)]
public sealed class TypeWarningTests : TimerlessTestKit
{
    private static readonly byte[] Released = """{"IsActive" :false,"Kept" :0} """u8.ToArray();

    private readonly ConcurrentQueue<string> _log = new();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Each_server_warns_once_of_older_commands(bool hasOwnCodec)
    {
        await using var cluster = await StartAsync(servers: 3, hasOwnCodec ? new Forwarding() : null);

        await cluster.Client.ExecuteAsync(Envelope.Wrap(Released));
        await cluster.Client.ExecuteAsync(Envelope.Wrap(Released));

        await cluster.WaitForReplicationAsync(Patience.Limit);
        await cluster.WaitUntilAsync(() => Warnings("raft n").Count >= 3, Patience.Limit);
        Assert.All(cluster.Servers, server => Assert.Single(Warnings($"raft {server.Id}:")));
    }

    [Fact]
    public async Task A_leader_refuses_a_new_command_before_it_enters_the_log()
    {
        await using var cluster = await StartAsync();
        var older = new StateMachineClient<Active, Active>(cluster.Client);

        var refused = await Assert.ThrowsAnyAsync<Exception>(() => older.ExecuteAsync(new(false)));

        Assert.Matches("'IsActive'.*IsEnabled", refused.Message);
        Assert.All(cluster.Servers, server => Assert.Equal(0, server.Read(machine => machine.State)));
    }

    [Fact]
    public async Task A_client_warns_once_of_results_and_refuses_an_answer()
    {
        await using var cluster = await StartAsync();
        var client = new StateMachineClient<Enabled, Enabled>(cluster.Client);

        Assert.True((await client.ExecuteAsync(new())).IsEnabled);
        Assert.True((await client.WithReads(ReadConsistency.Stale).ExecuteAsync(new())).IsEnabled);
        var refused = await Assert.ThrowsAnyAsync<Exception>(() => client.QueryAsync(new Next.Find()));

        Assert.Matches("'IsActive'.*IsEnabled", refused.Message);
        await cluster.WaitUntilAsync(() => Warnings("raft client").Count > 0, Patience.Limit);
        Assert.Single(Warnings("raft client"));
    }

    [Fact]
    public async Task A_client_actor_warns_in_the_log_of_its_client()
    {
        await using var cluster = await StartAsync();
        var actor = Sys.ActorOf(StateMachineClientActor.Props<Enabled, Enabled>(cluster.Client));

        Assert.Equal(new Enabled(), await actor.Ask<Enabled>(new Enabled(), Patience.Limit));

        await cluster.WaitUntilAsync(() => Warnings("raft client").Count == 1, Patience.Limit);
    }

    [Fact]
    public void A_server_warns_of_an_older_snapshot()
    {
        var machine = new Keeper<Enabled>(new());
        ((IHasTypeWarnings)machine).TypeWarnings!.LogTo(Sys.Log, "n1");

        EventFilter.Warning(contains: "'IsActive'").ExpectOne(
            () => ((IStateMachine)machine).Restore(new MemoryStream(Envelope.Wrap(Released))));
    }

    private Task<RaftTestCluster<Logins>> StartAsync(int servers = 1, IStateMachineCodec? codec = null) =>
        RaftTestCluster.StartAsync(() => new Logins(codec), new RaftTestOptions
        {
            Servers = servers,
            Log = _log.Enqueue,
            Tune = Patience.ForServer,
            TuneClient = Patience.ForClient,
        });

    private List<string> Warnings(string source) =>
    [
        .. _log.Where(line => line.Contains(source, StringComparison.Ordinal)
            && line.Contains("a value may have changed", StringComparison.Ordinal)),
    ];

    // The earlier version of Enabled.
    [StoredName("TypeWarningTests.Enabled")]
    private sealed record Active(bool IsActive, int Kept = 0);

    private sealed record Enabled(bool IsEnabled = true, int Kept = 0);

    private sealed record Find : IQuery<Active>;

    private static class Next
    {
        public sealed record Find : IQuery<Enabled>;
    }

    private sealed class Logins(IStateMachineCodec? codec)
        : StateMachine<int, Enabled, Active>(0, codec), IQueryHandler<Find, Active>
    {
        public override Active Apply(Enabled command, CommandContext context)
        {
            State++;
            return new(false);
        }

        public Active Query(Find query) => new(false);
    }

    // Such a codec may compress or encrypt the JSON.
    private sealed class Forwarding : IStateMachineCodec
    {
        public byte[] Encode(object? value, Type type) => Trips.Codec.Encode(value, type);

        public object? DecodeRequest(ReadOnlySpan<byte> request, Type type) =>
            Trips.Codec.DecodeRequest(request, type);

        public object? DecodeReply(ReadOnlySpan<byte> reply, Type type) =>
            Trips.Codec.DecodeReply(reply, type);

        public void CheckState(Type type) => Trips.Codec.CheckState(type);

        public void WriteState(Stream destination, object state, Type type) =>
            Trips.Codec.WriteState(destination, state, type);

        public object ReadState(Stream snapshot, Type type) => Trips.Codec.ReadState(snapshot, type);
    }
}
