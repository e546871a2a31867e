using System.Diagnostics;
using System.Runtime.InteropServices;
using RaftAkka.TestKit.Runs;
using RaftAkka.Testing.Judging;

namespace RaftAkka.Simulation.Cli;

/// <summary>Runs seeds as the command line says.</summary>
[Exempt(Need.RealTime, "The clock only ends a campaign, and times the summary.")]
internal static class SimulateCommand
{
    public const int Held = 0;

    private const int Broken = 1;
    private const int WrongArguments = 2;
    private const int EventsShown = 60;

    /// <returns>The process's exit code.</returns>
    public static int Run(IReadOnlyList<string> arguments, TextWriter output, TextWriter errors)
    {
        if (arguments.Contains("--help"))
        {
            output.WriteLine("Runs the real actors in hostile worlds, each drawn from a seed; or judges a history.");
            WriteUsage(output);
            return Held;
        }

        SimulatorArguments line;
        try
        {
            line = SimulatorArguments.Parse(arguments);
        }
        catch (FormatException wrong)
        {
            errors.WriteLine(wrong.Message);
            WriteUsage(errors);
            return WrongArguments;
        }

        using var interrupted = new CancellationTokenSource();
        using var interrupt = PosixSignalRegistration.Create(PosixSignal.SIGINT, signal =>
        {
            signal.Cancel = true;   // Print the summary of the seeds so far.
            interrupted.Cancel();
        });

        var progress = new ProgressBar(errors, isShown: IsTerminal(errors));
        var status = Held;
        foreach (var part in line.ByWorkload())
        {
            if (interrupted.IsCancellationRequested) break;
            if (line.HasAllWorkloads) output.WriteLine($"Workload {part.Workload}:");
            if (Simulate(part, output, progress, interrupted.Token) == Broken) status = Broken;
        }

        return status;
    }

    private static int Simulate(
        SimulatorArguments line, TextWriter output, ProgressBar progress, CancellationToken interrupted)
    {
        var watch = Stopwatch.StartNew();
        var campaign = new Campaign(line.Run, line.First, line.Campaign is null ? line.Last : ulong.MaxValue)
        {
            Workers = line.Workers, ViolationsMax = line.ViolationsMax, TraceFile = line.TraceFile,
        };
        campaign.SeedEnded = result =>
        {
            var seeds = campaign.Summary.Seeds;
            progress.Show(watch.Elapsed / line.Campaign ?? seeds / (double)(line.Last - line.First + 1), seeds);
            if (watch.Elapsed >= line.Campaign) campaign.Stop();
            if (line.First == line.Last && line.Campaign is null) output.WriteLine($"Seed {result.Seed}: {result.Plan}");
        };
        using var stop = interrupted.Register(campaign.Stop);
        campaign.Run();

        progress.Clear();
        var broken = campaign.Broken;
        if (broken.Count > 0) output.WriteLine(ViolationReport.Of(broken[0], EventsShown, line.Replay(broken[0].Seed)));
        if (broken.Count > 1) output.WriteLine($"Broken by {broken.Count} seeds: {string.Join(", ", broken.Select(run => run.Seed))}");
        output.WriteLine(campaign.Summary.Line(watch.Elapsed));
        return broken.Count == 0 ? Held : Broken;
    }

    private static bool IsTerminal(TextWriter errors) => errors == Console.Error && !Console.IsErrorRedirected;

    private static void WriteUsage(TextWriter to)
    {
        to.WriteLine(SimulatorArguments.Usage);
        to.WriteLine(JudgeCommand.Usage);
    }
}
