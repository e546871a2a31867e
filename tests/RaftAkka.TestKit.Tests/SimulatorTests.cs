using Manual;
using RaftAkka.Client;

namespace RaftAkka.TestKit.Tests;

public sealed class SimulatorTests
{
    private static readonly byte[] Add = [.. "add"u8];
    private static readonly SimulationOptions Calm = new() { Seeds = 1, Servers = 3, Steps = 3000, Faults = SimulatedFaults.None };

    public static TheoryData<string, SimulationOptions> InvalidOptions => new()
    {
        { "Seeds", new() { Seeds = 0 } },
        { "FirstSeed", new() { FirstSeed = -1 } },
        { "FirstSeed", new() { FirstSeed = long.MaxValue } },
        { "Servers", new() { Servers = 10 } },
        { "Steps", new() { Steps = 0 } },
        { "Workers", new() { Workers = 0 } },
        { "TraceFile", new() { TraceFile = "trace.txt" } },
    };

    [Fact]
    public void The_bank_of_the_documentation_keeps_its_promises()
    {
        var report = BankSimulation.Run(seeds: 8);

        Assert.True(report is { Seeds: 8, AnsweredCalls: > 100, Elections: > 8, SnapshotsInstalled: > 0 }, $"{report}");
    }

    [Theory]
    [InlineData(TallyBug.RandomResult, "every machine applies the same and answers alike")]
    [InlineData(TallyBug.QueryWrites, "linearizability")]
    [InlineData(TallyBug.Throws, "no command throws")]
    [InlineData(TallyBug.RandomSnapshot, "every server has the same state")]
    public void A_bug_is_found_without_a_promise_of_the_user(TallyBug bug, string promise) =>
        Assert.Equal(promise, Broken(AddAndRead, Calm, bug).Promise);

    [Fact]
    public void A_single_server_is_compared_with_a_replay() =>
        Assert.Contains("another snapshot than", Broken(AddAndRead, Calm with { Servers = 1 }, TallyBug.RandomSnapshot).Message);

    [Fact]
    public void A_machine_needs_no_snapshots() =>
        Assert.True(Run(AddAndRead, Calm with { Seeds = 4 }, TallyBug.NoSnapshots).AnsweredCalls > 0);

    [Fact]
    public void A_broken_seed_repeats_alone_with_the_same_report()
    {
        var found = Broken(SetUp, new() { Workers = 3 }, TallyBug.RestoreForgets);

        var again = Broken(SetUp, new() { FirstSeed = found.Seed, Seeds = 1 }, TallyBug.RestoreForgets);

        Assert.Equal(found.Message, again.Message);
        Assert.Matches(@"not negative: false on s\d+ after it restored a snapshot\nThe last commands:\n  entry \d+: add\n", found.Message);

        static void SetUp(SimulatedCluster<Tally> cluster)
        {
            AddAndRead(cluster);
            cluster.Always("not negative", tally => tally.Count >= 0);
        }
    }

    [Fact]
    public void A_promise_is_checked_after_each_command() => Assert.Equal("never three", Broken(cluster =>
    {
        AddAndRead(cluster);
        cluster.Always("never three", tally => tally.Count != 3);
    }).Promise);

    [Fact]
    public void A_client_that_takes_an_unknown_outcome_for_a_failure_is_caught() => Assert.Equal("counted", Broken(cluster =>
    {
        var confirmed = 0;
        cluster.AddUsers(3, async user =>
        {
            await user.Client.ExecuteAsync(Add, TimeSpan.FromMilliseconds(100));
            confirmed++;
        });
        cluster.AtEnd("counted", tally => tally.Count == confirmed);
    }, new()).Promise);

    [Fact]
    public void A_false_requirement_is_reported_with_its_source() => Assert.Contains("short: answer.IsEmpty", Broken(cluster =>
        cluster.AddUsers(1, async user =>
        {
            var answer = await user.Client.QueryAsync(Add);
            cluster.Require("short", answer.IsEmpty);
        })).Message);

    [Fact]
    public void An_exception_of_a_round_breaks_a_promise() => Assert.Contains(
        "no user throws: user1: System.FormatException", Broken(cluster => cluster.AddUsers(1, _ => throw new FormatException())).Message);

    [Fact]
    public void A_round_that_never_ends_is_reported() => Assert.Equal(
        "every round ends",
        Broken(cluster => cluster.AddUsers(1, _ => new TaskCompletionSource().Task), Calm with { Servers = 1 }).Promise);

    [Fact]
    public void A_call_from_another_thread_is_reported() => Assert.Contains("one thread", Broken(cluster => cluster.AddUsers(1, user =>
    {
        var thread = new Thread(() => user.Client.ExecuteAsync(Add));
        thread.Start();
        thread.Join();
        return user.DelayAsync(Timeout.InfiniteTimeSpan, user.Stopping);
    })).Message);

    [Fact]
    public void Delays_and_cancellation_run_in_simulated_time()
    {
        var waited = TimeSpan.Zero;

        Run(cluster => cluster.AddUsers(1, async user =>
        {
            var start = user.Clock.GetTimestamp();
            using var soon = new CancellationTokenSource(TimeSpan.FromMilliseconds(1), user.Clock);
            await Assert.ThrowsAsync<CallCanceledException>(() => user.Client.ExecuteAsync(Add, cancellationToken: soon.Token));
            await user.DelayAsync(TimeSpan.FromSeconds(20));
            waited = user.Clock.GetElapsedTime(start);
            await user.DelayAsync(Timeout.InfiniteTimeSpan, user.Stopping);
        }));

        Assert.Equal(20, waited.TotalSeconds, precision: 1);
    }

    [Fact]
    public void The_machine_validates_commands_as_in_production() => Assert.True(Run(cluster => cluster.AddUsers(1, async user =>
    {
        await Assert.ThrowsAsync<CommandNotAppliedException>(() => user.Client.ExecuteAsync("subtract"u8.ToArray()));
        await user.Client.ExecuteAsync(Add);
    })).AnsweredCalls > 0);

    [Fact]
    public void A_trace_shows_the_calls()
    {
        var file = Path.GetTempFileName();
        try
        {
            Run(AddAndRead, Calm with { TraceFile = file });

            Assert.Matches("user1 +calls add", File.ReadAllText(file));
        }
        finally
        {
            File.Delete(file);
        }
    }

    [Fact]
    public void A_simulation_without_users_fails() => Assert.Contains(
        "Call AddUsers", Assert.Throws<InvalidOperationException>(() => Simulator.Run(() => new Tally(), _ => { })).Message);

    [Fact]
    public void A_canceled_simulation_does_not_pass() => Assert.Throws<OperationCanceledException>(
        () => Simulator.Run(() => new Tally(), AddAndRead, cancellationToken: new CancellationToken(canceled: true)));

    [Theory, MemberData(nameof(InvalidOptions), DisableDiscoveryEnumeration = true)]
    public void An_invalid_option_is_refused_by_name(string name, SimulationOptions options) =>
        Assert.Contains(name, Assert.ThrowsAny<ArgumentException>(() => Run(AddAndRead, options)).Message);

    private static void AddAndRead(SimulatedCluster<Tally> cluster) => cluster.AddUsers(3, async user =>
    {
        await user.Client.ExecuteAsync(Add);
        await Task.WhenAll(user.Client.QueryAsync(Add), user.Client.QueryAsync(Add));
    });

    private static SimulationReport Run(Action<SimulatedCluster<Tally>> setUp, SimulationOptions? options = null, TallyBug bug = default) =>
        Simulator.Run(() => new Tally(bug), setUp, options ?? Calm);

    private static BrokenPromiseException Broken(
        Action<SimulatedCluster<Tally>> setUp, SimulationOptions? options = null, TallyBug bug = default) =>
        Assert.Throws<BrokenPromiseException>(() => Run(setUp, options, bug));
}
