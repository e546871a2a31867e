using System.Diagnostics;
using System.Diagnostics.Metrics;
using RaftAkka.Simulation.Cli;
using RaftAkka.Simulation.Workloads;
using RaftAkka.Telemetry;
using RaftAkka.TestKit.Faults;
using RaftAkka.TestKit.Runs;

namespace RaftAkka.Simulation.Tests;

public sealed class SeedTests
{
    public static TheoryData<string> OtherWorkloads => [.. AllWorkloads.Names.Where(name => name != AllWorkloads.Default)];

    [Fact]
    public void Seeds_with_all_faults_keep_every_promise()
    {
        var output = new StringWriter();

        var exit = SimulateCommand.Run(["--seeds", $"1..{Sweep.Of(200, part: 15)}"], output, output);

        Assert.True(exit == SimulateCommand.Held, output.ToString());
        Assert.Contains("violations: 0", output.ToString(), StringComparison.Ordinal);
    }

    [Theory, MemberData(nameof(OtherWorkloads))]
    public void Seeds_of_another_workload_keep_every_promise(string name)
    {
        var output = new StringWriter();

        var exit = SimulateCommand.Run(["--seeds", $"1..{Sweep.Of(20, part: 2)}", "--workload", name], output, output);

        Assert.True(exit == SimulateCommand.Held, output.ToString());
    }

    [Fact]
    public void The_judge_for_any_state_machine_catches_stale_reads()
    {
        var output = new StringWriter();

        SimulateCommand.Run(["--workload", "counters", "--break", "stale-read"], output, output);

        Assert.Contains("linearizability: ", output.ToString(), StringComparison.Ordinal);
        Assert.Contains("--workload counters --break stale-read", output.ToString(), StringComparison.Ordinal);
    }

    // Retention deletes the backup that a status has named, and keeps one of an older history.
    [Fact]
    public void A_position_that_expires_after_its_status_is_no_violation()
    {
        var output = new StringWriter();

        var exit = SimulateCommand.Run(
            ["--seeds", "1799153042381..1799153042381", "--workload", "backups"], output, output);

        Assert.True(exit == SimulateCommand.Held, output.ToString());
    }

    [Fact]
    public void An_exception_outside_of_actors_is_reported_with_its_seed()
    {
        var result = new SeedRun(5, AllWorkloads.Registers with { Steps = 500 }, new UnwritableTrace()).Run();

        Assert.Equal(5ul, result.Seed);
        var told = Assert.Single(result.Violations);
        Assert.Equal(RunResult.SimulatorFails, told.Promise);
        Assert.Contains("nobody takes this trace", told.Facts, StringComparison.Ordinal);
    }

    [Fact]
    public void Two_runs_of_a_seed_give_the_same_trace_to_the_byte()
    {
        Assert.Equal(TraceOf(seed: 5), TraceOf(seed: 5));
        Assert.NotEqual(TraceOf(seed: 5), TraceOf(seed: 6));
    }

    [Fact]
    public void A_run_whose_metrics_somebody_collects_gives_the_same_trace()
    {
        var unobserved = TraceOf(seed: 5);
        var measured = 0L;
        using var meters = new MeterListener();
        meters.InstrumentPublished = (instrument, listener) =>
        {
            if (instrument.Meter.Name == RaftTelemetry.MeterName) listener.EnableMeasurementEvents(instrument);
        };
        meters.SetMeasurementEventCallback<double>((_, _, _, _) => Interlocked.Increment(ref measured));
        meters.Start();

        Assert.Equal(unobserved, TraceOf(seed: 5));
        Assert.True(measured > 0);
    }

    // Hashes of strings and references differ between processes, so that an order that comes from them would show.
    [Fact]
    [Needs(Need.Processes)]
    public void Two_processes_give_the_same_trace_to_the_byte()
    {
        var folder = Directory.CreateTempSubdirectory("raftakka-simulation-");
        try
        {
            var first = TraceFromProcess(Path.Combine(folder.FullName, "first"));
            var second = TraceFromProcess(Path.Combine(folder.FullName, "second"));

            Assert.NotEmpty(first);
            Assert.Equal(first, second);
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    [Fact]
    public void Parallel_seeds_give_the_same_results_as_single_ones()
    {
        var settings = AllWorkloads.Registers with { Steps = 3000 };
        var alone = Enumerable.Range(1, Sweep.Of(12, part: 4))
            .Select(seed => Fingerprint(seed, settings)).ToArray();
        var together = new ulong[alone.Length];

        var threads = together.Select((_, place) => new Thread(() =>
            together[place] = Fingerprint(place + 1, settings))).ToArray();
        foreach (var thread in threads) thread.Start();
        foreach (var thread in threads) thread.Join();

        Assert.Equal(alone, together);
    }

    [Fact]
    public void Without_faults_nothing_is_lost_and_one_election_is_enough()
    {
        var result = new SeedRun(1, AllWorkloads.Registers with { Faults = FaultKinds.None }).Run();

        Assert.Empty(result.Violations);
        Assert.Equal((1, 0), (result.Elections, result.Clients.Unknown));
        Assert.All(result.Faults.Values, count => Assert.Equal(0, count));
    }

    private sealed class UnwritableTrace : StringWriter
    {
        public override void Write(char value) => throw new IOException("nobody takes this trace");

        public override void Write(string? value) => Write(' ');

        public override void WriteLine(string? value) => Write(' ');
    }

    private static ulong Fingerprint(int seed, RunSettings settings) =>
        new SeedRun((ulong)seed, settings).Run().Fingerprint;

    private static string TraceOf(ulong seed)
    {
        var trace = new StringWriter();
        new SeedRun(seed, AllWorkloads.Registers with { Steps = 5000 }, trace).Run();
        return trace.ToString();
    }

    private static byte[] TraceFromProcess(string file)
    {
        var start = new ProcessStartInfo("dotnet")
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            ArgumentList =
            {
                typeof(SeedTests).Assembly.Location, "--seeds", "5..5", "--steps", "5000", "--trace", file,
            },
        };
        using var process = Process.Start(start)!;
        var errors = process.StandardError.ReadToEndAsync();
        var output = process.StandardOutput.ReadToEnd();
        process.WaitForExit();
        Assert.True(process.ExitCode == SimulateCommand.Held, output + errors.Result);
        return File.ReadAllBytes(file);
    }
}
