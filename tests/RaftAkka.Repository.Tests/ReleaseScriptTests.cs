using System.Diagnostics;

namespace RaftAkka.Repository.Tests;

/// <summary><c>tests/release.sh</c> with a tiny table, in a git repository of its own.</summary>
[Needs(Need.Processes)]
public sealed class ReleaseScriptTests : IDisposable
{
    private const string TwoSteps = """
        first    echo first >>out/ran

        # This one fails while the file exists.
        second   test ! -e out/broken
                 echo second >>out/ran
        """;

    private readonly string _root = Directory.CreateTempSubdirectory("raftakka-release-").FullName;

    private string[] Ran => File.Exists(PathOf("out/ran")) ? File.ReadAllLines(PathOf("out/ran")) : [];

    public void Dispose() => Directory.Delete(_root, recursive: true);

    [SkippableFact]
    public void A_second_call_runs_only_the_steps_that_have_not_passed()
    {
        Commit(TwoSteps);
        File.WriteAllText(PathOf("out/broken"), "");

        Assert.Matches(@"first +passed .*\nsecond +failed ", Release(status: 1));
        File.Delete(PathOf("out/broken"));

        Assert.Contains("2 of 2 steps have passed", Release(status: 0), StringComparison.Ordinal);
        Assert.Equal(["first", "second"], Ran);
    }

    [SkippableFact]
    public void A_pass_on_an_earlier_commit_is_shown_and_does_not_count()
    {
        Commit(TwoSteps);
        Release(status: 0);
        var earlier = Run(status: 0, "git rev-parse HEAD")[..8];
        Commit(TwoSteps + "\n# A change.");

        Assert.Matches($"first +passed on another commit .* {earlier}", Release(status: 1, "--check"));
        Release(status: 0, $"--check {earlier}");

        Release(status: 0);
        Assert.Equal(["first", "second", "first", "second"], Ran);
    }

    [SkippableFact]
    public void Chosen_steps_run_again_and_decide_the_status()
    {
        Commit(TwoSteps);

        Assert.Matches("first +not run", Release(status: 0, "second"));
        Release(status: 0, "second");
        Assert.Equal(["second", "second"], Ran);

        File.WriteAllText(PathOf("out/broken"), "");
        Assert.Matches("second +failed", Release(status: 1, "second"));
    }

    [SkippableFact]
    public void A_list_or_an_unknown_step_runs_nothing()
    {
        Commit(TwoSteps);

        Assert.Equal("first\nsecond\n", Release(status: 0, "--list"));
        Assert.Contains("no step 'third'", Release(status: 2, "first third"), StringComparison.Ordinal);
        Assert.Empty(Ran);
    }

    [SkippableTheory]
    [InlineData("tests/release/tools.sh")]
    [InlineData("untracked.txt")]
    public void Uncommitted_changes_are_refused(string file)
    {
        Commit(TwoSteps);
        File.AppendAllText(PathOf(file), "# A change.\n");

        Assert.Contains(file, Release(status: 2), StringComparison.Ordinal);
        Assert.Empty(Ran);
    }

    [SkippableFact]
    public void A_step_during_which_the_files_change_has_not_passed()
    {
        Commit("edits touch new.txt\n" + TwoSteps);

        Assert.Matches("edits +failed", Release(status: 1));
        Assert.Empty(Ran);
    }

    [SkippableFact]
    public void Later_steps_run_after_one_that_lacks_its_tool_or_reads_its_input()
    {
        Commit("lacks no-such-program\nreads cat\n" + TwoSteps);

        Assert.Matches(@"lacks +failed .*\nreads +passed ", Release(status: 1));
        Assert.Equal(["first", "second"], Ran);
    }

    // The step sends the signal to the script, and then ends well, as the simulator does after Ctrl+C.
    [SkippableTheory]
    [InlineData("INT")]
    [InlineData("TERM")]
    [InlineData("KILL")]
    public void A_signal_leaves_no_pass(string signal)
    {
        Commit($"stopped test ! -e out/stop || kill -{signal} $PPID");
        Release(status: 0);
        File.WriteAllText(PathOf("out/stop"), "");

        Release(status: signal == "KILL" ? 137 : 1, "stopped");

        Assert.Matches("stopped +unfinished", Release(status: 1, "--check"));
    }

    [SkippableFact]
    public void The_gate_runs_and_demands_only_its_own_steps()
    {
        Commit("gate: second\n" + TwoSteps);
        Release(status: 1, "--gate --check");

        Assert.Contains("1 of 1 steps have passed", Release(status: 0, "--gate"), StringComparison.Ordinal);

        Assert.Equal(["second"], Ran);
        Release(status: 0, "--gate --check");
        Release(status: 1, "--check");
    }

    [SkippableTheory]
    [InlineData("", "has no gate")]
    [InlineData("gate: first third", "'third', which is no step")]
    public void A_gate_without_steps_or_with_an_unknown_one_is_refused(string gate, string reason)
    {
        Commit($"{gate}\n{TwoSteps}");

        Assert.Contains(reason, Release(status: 2, "--gate --check"), StringComparison.Ordinal);
    }

    [SkippableFact]
    public void The_real_table_has_a_gate_that_begins_with_CI()
    {
        Commit(File.ReadAllText(Checkout.PathOf("tests/release/release-steps.txt")));

        Assert.StartsWith("ci\n", Release(status: 0, "--gate --list"), StringComparison.Ordinal);
    }

    [SkippableFact]
    public void A_release_is_recorded_only_once_its_whole_gate_has_passed_on_its_commit()
    {
        // The recording begins with a call of dotnet, which here ends the script with the status 42.
        const string record = "zip() { :; }; dotnet() { exit 42; }; export -f zip dotnet; "
            + "tests/compatibility/add-release.sh HEAD";
        const string table = "gate: first second\nother false\n" + TwoSteps;
        Commit(table);
        Release(status: 0, "first");
        Commit(table + "\n# A change.");
        Release(status: 0, "second");

        Assert.Contains("The gate has not passed", Run(status: 1, record), StringComparison.Ordinal);

        Release(status: 0, "--gate");
        Run(status: 42, record);
    }

    private string PathOf(string file) => Path.Combine(_root, file);

    private void Commit(string table)
    {
        Skip.IfNot(OperatingSystem.IsLinux(), "the script is for Linux");
        Directory.CreateDirectory(PathOf("tests/compatibility"));
        Directory.CreateDirectory(PathOf("tests/release"));
        Directory.CreateDirectory(PathOf("out"));
        string[] files =
        [
            ".gitignore", "tests/release.sh", "tests/release/release-functions.sh", "tests/release/tools.sh",
            "tests/compatibility/add-release.sh",
        ];
        foreach (var file in files) File.Copy(Checkout.PathOf(file), PathOf(file), overwrite: true);
        File.WriteAllText(PathOf("tests/release/release-steps.txt"), table);

        Run(status: 0, "git init && git add . && git -c user.name=T -c user.email=t@example.org commit -m T");
    }

    // If the tests are a background job, they ignore SIGINT, and the script would inherit that.
    private string Release(int status, string arguments = "") =>
        Run(status, $"env --default-signal=INT bash tests/release.sh {arguments}");

    private string Run(int status, string command)
    {
        var start = new ProcessStartInfo("bash", ["-c", $"exec 2>&1; {command}"])
        {
            WorkingDirectory = _root,
            RedirectStandardOutput = true,
        };

        // Git must use neither the user's settings, nor the repository of a hook that runs the tests.
        var ofGit = start.Environment.Keys.Where(name => name.StartsWith("GIT_", StringComparison.Ordinal));
        foreach (var name in ofGit.ToList()) start.Environment.Remove(name);
        start.Environment["GIT_CONFIG_GLOBAL"] = "/dev/null";
        start.Environment["GIT_CONFIG_NOSYSTEM"] = "1";

        using var process = Process.Start(start)!;
        var output = process.StandardOutput.ReadToEnd();
        process.WaitForExit();
        Assert.True(process.ExitCode == status, $"{command} ended with status {process.ExitCode}:\n{output}");
        return output;
    }
}
