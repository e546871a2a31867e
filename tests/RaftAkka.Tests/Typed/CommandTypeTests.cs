using System.Collections.Concurrent;
using Akka.Actor;
using RaftAkka.Actors;
using RaftAkka.Client;
using RaftAkka.TestKit;
using RaftAkka.Typed;

namespace RaftAkka.Tests.Typed;

/// <summary>A machine, its clients and its log disagree about the type of the commands.</summary>
public sealed class CommandTypeTests : TimerlessTestKit
{
    private readonly ConcurrentQueue<string> _log = new();

    private interface ISeatCommand;

    [Fact, Needs(Need.RealTime)]
    public async Task Even_a_first_command_of_another_type_is_refused_with_both_names()
    {
        await using var cluster = await StartAsync(() => new Counter<Reserve>());
        var actor = Sys.ActorOf(StateMachineClientActor.Props<Cancel, int>(cluster.Client));

        var refusal = await Assert.ThrowsAsync<CommandNotAppliedException>(
            () => new StateMachineClient<Cancel, int>(cluster.Client).ExecuteAsync(new(7)));
        await Assert.ThrowsAsync<CommandNotAppliedException>(
            () => actor.Ask<int>(new Cancel(8), Patience.Limit));

        Assert.Matches(@"is a \S+Cancel, but .* of type \S+Reserve.*\[StoredName", refusal.Message);
        Assert.Equal(1, await new StateMachineClient<Reserve, int>(cluster.Client).ExecuteAsync(new(9)));
    }

    [Fact, Needs(Need.RealTime)]
    public async Task A_renamed_class_with_its_stored_name_is_applied()
    {
        await using var cluster = await StartAsync(() => new Counter<Renamed>());

        Assert.Equal(1, await new StateMachineClient<Cancel, int>(cluster.Client).ExecuteAsync(new(7)));
    }

    [Fact, Needs(Need.RealTime)]
    public async Task A_subtype_is_applied_even_if_its_base_has_another_name()
    {
        await using var cluster = await StartAsync(() => new Counter<SeatCommand>());

        var client = new StateMachineClient<ISeatCommand, int>(cluster.Client);

        Assert.Equal(1, await client.ExecuteAsync(new Reserve(7)));
    }

    [Theory, Needs(Need.RealTime)]
    [InlineData(typeof(Counter<Reserve>)), InlineData(typeof(Counter<Book>))]
    [InlineData(typeof(Counter<RoomCommand>))]
    public async Task A_subtype_that_the_machine_lacks_is_refused(Type machine)
    {
        await using var cluster = await StartAsync(() => (IStateMachine)Activator.CreateInstance(machine)!);
        var client = new StateMachineClient<SeatCommand, int>(cluster.Client);

        await Assert.ThrowsAsync<CommandNotAppliedException>(() => client.ExecuteAsync(new Cancel(7)));
    }

    [Fact, Needs(Need.RealTime)]
    public async Task An_only_command_gets_a_base_in_the_way_that_the_refusal_names()
    {
        var hasBase = false;
        await using var cluster =
            await StartAsync(() => hasBase ? new Counter<SeatCommand>() : new Counter<Reserve>());
        var server = cluster.Servers[0];
        var earlier = new StateMachineClient<Reserve, int>(cluster.Client);
        var later = new StateMachineClient<SeatCommand, int>(cluster.Client);
        await earlier.ExecuteAsync(new(7));

        Restart(withBase: true);
        Assert.Matches("new base type.*'raftakka snapshot'", await LineAsync(cluster, "is suspended"));
        Assert.True((await cluster.Client.StatusAsync(Patience.Limit)).Servers[0].Status!.IsSuspended);

        Restart(withBase: false);
        Assert.Equal(2, await earlier.ExecuteAsync(new(8)));
        await cluster.Client.TakeSnapshotAsync(server.Address);

        Restart(withBase: true);
        Assert.Equal(3, await later.ExecuteAsync(new Cancel(7)));
        var refused = await Assert.ThrowsAsync<CommandNotAppliedException>(
            () => earlier.ExecuteAsync(new(9)));
        Assert.Matches("did not declare this base type", refused.Message);

        void Restart(bool withBase)
        {
            server.Kill();
            hasBase = withBase;
            server.Start();
        }
    }

    private Task<RaftTestCluster<IStateMachine>> StartAsync(Func<IStateMachine> machine) =>
        RaftTestCluster.StartAsync(machine, new RaftTestOptions
        {
            Servers = 1,
            Log = _log.Enqueue,
            Tune = Patience.ForServer,
            TuneClient = Patience.ForClient,
        });

    private async Task<string> LineAsync(RaftTestCluster<IStateMachine> cluster, string part)
    {
        await cluster.WaitUntilAsync(() => _log.Any(HasPart), Patience.Limit);
        return _log.First(HasPart);

        bool HasPart(string line) => line.Contains(part, StringComparison.Ordinal);
    }

    private abstract record SeatCommand : ISeatCommand;

    private sealed record Reserve(int Seat) : SeatCommand;

    private sealed record Cancel(int Seat) : SeatCommand;

    private abstract record RoomCommand;

    private record Book(int Seat) : RoomCommand;

    private sealed record BookSuite(int Seat) : Book(Seat);

    [StoredName("CommandTypeTests.Cancel")]
    private sealed record Renamed(int Seat);

    private sealed class Counter<TCommand>() : StateMachine<int, TCommand, int>(0)
    {
        public override int Apply(TCommand command, CommandContext context) => ++State;
    }
}
