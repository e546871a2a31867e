using System.ComponentModel;
using System.Diagnostics;
using System.Globalization;

namespace RaftAkka.Mutation;

internal enum TestEnd
{
    Passed,
    Failed,
    TimedOut,
}

/// <summary>How one test method ended, and the ids of the mutants that it reached.</summary>
internal sealed record TestRun(string Test, TestEnd End, TimeSpan Duration, TimeSpan ProcessorTime, string[] Reached)
{
    /// <summary>How often the code passed the switch of any mutant.</summary>
    public long Steps { get; init; }
}

/// <summary>Runs tests in a <see cref="TestHost"/>, and replaces the host when it hangs or crashes.</summary>
internal sealed class TestProcess(string folder, string testAssembly, string mutatedAssembly) : IDisposable
{
    private Process? _host;

    /// <summary>Starts a new host, and returns the full names of all test methods.</summary>
    public async Task<string[]> Start()
    {
        Dispose();
        string[] arguments =
        [
            "exec", "--depsfile", $"{testAssembly}.deps.json", "--runtimeconfig", $"{testAssembly}.runtimeconfig.json",
            "RaftAkka.Mutation.dll", "host", testAssembly, mutatedAssembly,
        ];
        _host = Process.Start(new ProcessStartInfo("dotnet", arguments)
        {
            WorkingDirectory = folder, RedirectStandardInput = true, RedirectStandardOutput = true,
            Environment = { ["DOTNET_GCHeapHardLimit"] = "40000000" },   // 1 GiB: a mutant may allocate without end.
        })!;
        return await Answer(_host.StandardOutput) ?? throw new InvalidOperationException("the test host did not start: see above");
    }

    /// <summary>
    /// Runs a test method. A crash or an endless loop fails it. Processor time tells an endless loop from a busy machine, so
    /// a test that exceeds only <paramref name="timeout"/> has not failed.
    /// </summary>
    public async Task<TestRun> Run(
        string test, Mutant? mutant, TimeSpan timeout, TimeSpan processorTimeMax, long stepsMax = long.MaxValue)
    {
        if (_host is null or { HasExited: true }) await Start();

        var (clock, before) = (Stopwatch.StartNew(), ProcessorTime());
        await _host!.StandardInput.WriteLineAsync($"{mutant?.Id} {test} {stepsMax}");
        var answer = Answer(_host.StandardOutput);
        while (!answer.IsCompleted && clock.Elapsed < timeout && ProcessorTime() - before < processorTimeMax)
            await Task.WhenAny(answer.WaitAsync(TimeSpan.FromSeconds(1)));

        var used = ProcessorTime() - before;
        if (answer.IsCompleted && await answer is [var end, var steps, .. var reached])
            return new TestRun(test, Enum.Parse<TestEnd>(end), clock.Elapsed, used, reached)
            {
                Steps = long.Parse(steps, CultureInfo.InvariantCulture),
            };

        var failed = answer.IsCompleted || used >= processorTimeMax;
        Dispose();
        return new TestRun(test, failed ? TestEnd.Failed : TestEnd.TimedOut, clock.Elapsed, used, []);
    }

    public void Dispose()
    {
        _host?.Kill(entireProcessTree: true);
        _host?.WaitForExit();
        _host?.Dispose();
        _host = null;
    }

    private TimeSpan ProcessorTime()
    {
        try
        {
            return _host!.TotalProcessorTime;
        }
        catch (Exception exited) when (exited is InvalidOperationException or Win32Exception)
        {
            return TimeSpan.Zero;   // The host has crashed, and the end of its output reports that.
        }
    }

    private static async Task<string[]?> Answer(StreamReader output)
    {
        while (await output.ReadLineAsync() is { } line)
        {
            if (line.Split(TestHost.AnswerMark) is [_, var answer]) return answer.Split(' ', StringSplitOptions.RemoveEmptyEntries);
        }
        return null;
    }
}
