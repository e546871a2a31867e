using Akka.Actor;
using RaftAkka.Actors;
using RaftAkka.Client;
using RaftAkka.Protocol;
using RaftAkka.Typed;

namespace RaftAkka.TestKit.Tests;

/// <summary>A test whose state machine throws sees that exception, however it calls the cluster.</summary>
[Needs(Need.RealTime)]
public sealed class FailingMachineTests : PatientTestKit
{
    private readonly OverflowException _bug = new("too many seats");
    private volatile bool _isFixed;

    [Fact]
    public async Task A_probe_an_ask_a_client_and_a_wait_get_the_exception()
    {
        await using var cluster = await RaftTestCluster.StartAsync(() => new Buggy(this));
        var actor = Sys.ActorOf(StateMachineClientActor.Props<int, int>(cluster.Client));
        var client = new StateMachineClient<int, int>(cluster.Client);

        actor.Tell(1, TestActor);
        var failure = await ExpectMsgAsync<Status.Failure>();
        ShowsBug(Assert.IsType<OutcomeUnknownException>(failure.Cause));
        Assert.Contains(_bug.Message, $"{failure}", StringComparison.Ordinal);

        Task[] calls =
        [
            actor.Ask<int>(2), client.ExecuteAsync(3), client.QueryAsync(new Total()),
            cluster.Client.LongPollAsync(new byte[1]), cluster.WaitUntilAsync(() => false, TimeSpan.Zero),
        ];
        await Assert.AllAsync(calls, async call => ShowsBug(await Record.ExceptionAsync(() => call)));
    }

    [Fact]
    public async Task The_client_works_again_once_the_server_is_started()
    {
        await using var cluster =
            await RaftTestCluster.StartAsync(() => new Buggy(this), new() { Servers = 1 });
        var client = new StateMachineClient<int, int>(cluster.Client);
        var start = TimeProvider.System.GetTimestamp();
        ShowsBug(await Assert.ThrowsAsync<OutcomeUnknownException>(() => client.ExecuteAsync(1)));

        // A test has this long for a restart. A busy machine only lengthens it.
        Assert.True(TimeProvider.System.GetElapsedTime(start) >= TimeSpan.FromSeconds(2));

        _isFixed = true;
        cluster["n1"].Start();

        Assert.Equal(3, await client.ExecuteAsync(2));
    }

    [Fact]
    public async Task Calls_go_on_while_enough_servers_run_for_them()
    {
        var made = 0;
        await using var cluster =
            await RaftTestCluster.StartAsync(() => new Buggy(made++ == 0 ? this : null));
        var client = new StateMachineClient<int, int>(cluster.Client);
        Assert.Equal(1, await client.ExecuteAsync(1));
        await cluster.WaitUntilAsync(
            () => !cluster["n1"].IsRunning && cluster["n3"].Read(machine => machine.State) == 1);

        cluster["n2"].Kill();

        ShowsBug(await Record.ExceptionAsync(() => client.ExecuteAsync(2)));
        Assert.Equal(1, await client.WithReads(ReadConsistency.Stale).QueryAsync(new Total()));
    }

    [Fact]
    public async Task The_exception_is_printed_by_default()
    {
        var (original, printed) = (Console.Error, new StringWriter());
        Console.SetError(printed);
        try
        {
            await using var cluster =
                await RaftTestCluster.StartAsync(() => new Buggy(this), new() { Servers = 1 });
            _ = new StateMachineClient<int, int>(cluster.Client).ExecuteAsync(1);
            await cluster.WaitUntilAsync(() => cluster["n1"].Failure is not null);
        }
        finally
        {
            Console.SetError(original);
        }

        Assert.Matches("(?s)Server n1 has failed:.*too many seats.*Buggy.Apply", $"{printed}");
    }

    private void ShowsBug(Exception? seen)
    {
        Assert.Contains(_bug.Message, seen?.Message, StringComparison.Ordinal);
        Assert.Same(_bug, seen?.GetBaseException());
    }

    private sealed record Total : IQuery<int>;

    private sealed class Buggy(FailingMachineTests? test)
        : StateMachine<int, int, int>(0), IQueryHandler<Total, int>
    {
        public override int Apply(int command, CommandContext context) =>
            test is { _isFixed: false } ? throw test._bug : State += command;

        public int Query(Total query) => State;
    }
}
