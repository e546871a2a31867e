using RaftAkka.Simulation.Breaks;
using RaftAkka.Simulation.Cli;
using RaftAkka.Simulation.Workloads;
using RaftAkka.TestKit.Faults;

namespace RaftAkka.Simulation.Tests;

public sealed class CommandLineTests
{
    [Fact]
    public void Without_arguments_two_hundred_seeds_run_with_all_faults()
    {
        var line = SimulatorArguments.Parse([]);

        Assert.Equal((1ul, 200ul), (line.First, line.Last));
        Assert.Equal(FaultKinds.All, line.Run.Faults);
        Assert.Null(line.Run.Servers);
    }

    [Fact]
    public void Every_argument_is_understood()
    {
        var line = SimulatorArguments.Parse([
            "--seeds", "7..9", "--servers", "5", "--steps", "123", "--faults", "network,crash",
            "--break", "stale-read", "--campaign", "1.5", "--workers", "3",
        ]);

        Assert.Equal((7ul, 9ul, 3), (line.First, line.Last, line.Workers));
        Assert.Equal(FaultKinds.Network | FaultKinds.Crash, line.Run.Faults);
        Assert.Equal((5, 123, "stale-read"), (line.Run.Servers, line.Run.Steps, line.Break));
        Assert.Equal(TimeSpan.FromSeconds(90), line.Campaign);
    }

    [Theory]
    [InlineData("--seeds", "9..7")]
    [InlineData("--seeds", "some")]
    [InlineData("--faults", "3")]
    [InlineData("--faults", "flood")]
    [InlineData("--servers", "0")]
    [InlineData("--steps", "-1")]
    [InlineData("--break", "everything")]
    [InlineData("--workload", "everything")]
    [InlineData("--speed", "9")]
    [InlineData("--trace", "file")]
    [InlineData("--seeds")]
    public void Invalid_arguments_are_refused_by_name(params string[] arguments)
    {
        var errors = new StringWriter();

        Assert.Equal(2, SimulateCommand.Run(arguments, TextWriter.Null, errors));

        Assert.Contains(arguments[0], errors.ToString(), StringComparison.Ordinal);
        Assert.Contains("--campaign MINUTES", errors.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public void Help_names_every_argument_every_bug_and_the_judge()
    {
        var output = new StringWriter();

        Assert.Equal(0, SimulateCommand.Run(["--help"], output, TextWriter.Null));

        string[] named = ["--seeds", "--campaign", "--faults", "--trace", "--judge", "--timeout", .. AllBreaks.Names];
        Assert.All(named, name => Assert.Contains(name, output.ToString(), StringComparison.Ordinal));
    }

    [Fact]
    public void A_campaign_runs_fresh_seeds()
    {
        Assert.True(SimulatorArguments.Parse(["--campaign", "1"]).First > 1_000_000);
        Assert.Equal(7ul, SimulatorArguments.Parse(["--campaign", "1", "--seeds", "7..7"]).First);
    }

    [Fact]
    public void A_campaign_shares_its_time_among_all_workloads()
    {
        var line = SimulatorArguments.Parse(["--campaign", $"{AllWorkloads.Names.Count}"]);

        var parts = line.ByWorkload().ToList();

        Assert.Equal(AllWorkloads.Names, parts.Select(part => part.Workload));
        Assert.All(parts, part => Assert.Equal(TimeSpan.FromMinutes(1), part.Campaign));
        Assert.All(parts, part => Assert.Same(AllWorkloads.Named(part.Workload), part.Run.Workload));
    }

    [Theory]
    [InlineData("--workload", "registers")]
    [InlineData("--break", "double-apply")]
    public void A_campaign_keeps_a_chosen_workload(string option, string value)
    {
        var part = Assert.Single(SimulatorArguments.Parse(["--campaign", "1", option, value]).ByWorkload());

        Assert.Equal(("registers", TimeSpan.FromMinutes(1)), (part.Workload, part.Campaign));
    }

    [Fact]
    public void A_run_ends_with_one_summary_line()
    {
        var output = new StringWriter();

        var exit = SimulateCommand.Run(["--seeds", "3..4", "--steps", "500"], output, TextWriter.Null);

        Assert.Equal(0, exit);
        var line = Assert.Single(output.ToString().TrimEnd().Split('\n'));
        Assert.Matches(@"^2 seeds \(3\.\.4\), \d+ events .* simulated .* elections, .* answered, .*; faults: .*; violations: 0$", line);
    }

    [Fact]
    public void A_single_seed_prints_its_fault_rates()
    {
        var output = new StringWriter();

        SimulateCommand.Run(["--seeds", "3", "--steps", "500"], output, TextWriter.Null);

        Assert.Contains("Seed 3: drop ", output.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public void A_broken_promise_is_reported_with_events_and_a_command_to_replay_it()
    {
        var output = new StringWriter();
        var exit = SimulateCommand.Run(
            ["--seeds", "1..1", "--break", "double-apply", "--servers", "3"], output, TextWriter.Null);

        Assert.Equal(1, exit);
        Assert.Contains("Seed 1 with 3 servers broke a promise", output.ToString(), StringComparison.Ordinal);
        Assert.Contains("every command is applied at most once", output.ToString(), StringComparison.Ordinal);
        Assert.Matches(@"s\d machine +<- ApplyEntries", output.ToString());
        Assert.Contains(
            "-- --seeds 1..1 --steps 20000 --servers 3 --break double-apply --trace trace.txt",
            output.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public void A_failure_of_the_simulator_is_reported_with_a_command_to_replay_it()
    {
        var output = new StringWriter();
        var folder = Path.Combine(Path.GetTempPath(), Path.GetRandomFileName(), "trace.txt");

        var exit = SimulateCommand.Run(["--seeds", "7", "--trace", folder], output, TextWriter.Null);

        Assert.Equal(1, exit);
        Assert.Contains("Seed 7 ", output.ToString(), StringComparison.Ordinal);
        Assert.Contains(nameof(DirectoryNotFoundException), output.ToString(), StringComparison.Ordinal);
        Assert.Contains("-- --seeds 7..7", output.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public void All_failed_seeds_are_named_if_more_than_one_is_requested()
    {
        var output = new StringWriter();

        var exit = SimulateCommand.Run(
            ["--seeds", "1..9", "--violations", "2", "--workers", "1", "--break", "double-apply"], output, TextWriter.Null);

        Assert.Equal(1, exit);
        Assert.Matches(@"Broken by 2 seeds: \d, \d\n", output.ToString());
    }

    [Fact]
    public void The_command_that_replays_a_seed_works_and_prints_the_same()
    {
        var line = SimulatorArguments.Parse(["--servers", "7", "--steps", "99", "--faults", "disk,network"]);

        var replayed = SimulatorArguments.Parse(line.Replay(12).Split(" -- ")[1].Split(' '));

        Assert.Equal(line.Run, replayed.Run);
        Assert.Equal((12ul, 12ul), (replayed.First, replayed.Last));
    }
}
