using RaftAkka.Processes.Support;

namespace RaftAkka.Processes;

/// <summary>A program under <c>raftakka lock</c>, with real signals. All tests share one server.</summary>
[Needs(Need.Sockets | Need.Processes)]
public sealed class GuardedProgramTests(SharedServer server) : IClassFixture<SharedServer>
{
    // A trap interrupts "wait", but no other command.
    private const string Idles = "echo running; while :; do sleep 100 >&- 2>&- & wait $!; done";

    private readonly string _name = Guid.NewGuid().ToString("N");

    [FactOn(Systems.Linux)]
    public async Task Each_signal_reaches_the_program_as_itself_and_the_lock_stays()
    {
        using var holder = RunningTool.Start(Lock(
            $"for s in HUP USR1 USR2; do trap \"echo got $s\" $s; done; trap 'exit 7' TERM; {Idles}"));
        await holder.SaysAsync("running");

        holder.Signal(Signals.HangUp);
        await holder.SaysAsync("got HUP");
        holder.Signal(10);
        await holder.SaysAsync("got USR1");
        holder.Signal(12);
        await holder.SaysAsync("got USR2");
        Assert.Equal(1, (await RunningTool.RunAsync(["lock", _name, "--no-wait", .. server.Seed])).Status);

        holder.Signal(Signals.Terminate);
        Assert.Equal(new Ended(7, "running\ngot HUP\ngot USR1\ngot USR2\n", ""), await holder.EndedAsync());
    }

    [FactOn(Systems.Linux)]
    public async Task A_signal_for_the_process_group_reaches_the_program_once()
    {
        var script = "trap 'echo got USR1' USR1; trap 'exit 0' TERM; kill -USR1 0; " + Idles;
        using var holder = RunningTool.StartProgram("setsid", [Built.Executable, .. Lock(script)]);
        await holder.SaysAsync("running");

        holder.Signal(Signals.Terminate);

        Assert.Equal(new Ended(0, "got USR1\nrunning\n", ""), await holder.EndedAsync());
    }

    // Signals are passed on in order, so a second TERM would come before the HUP.
    [FactOn(Systems.Linux)]
    public async Task A_TERM_for_the_process_group_reaches_the_program_once_and_so_does_the_next_one()
    {
        var script = "trap 'echo got TERM $((n += 1))' TERM; trap 'echo got HUP' HUP; "
            + $"trap 'kill -TERM 0' USR1; {Idles}";
        using var holder = RunningTool.StartProgram("setsid", [Built.Executable, .. Lock(script)]);
        await holder.SaysAsync("running");

        holder.Signal(10);
        await holder.SaysAsync("got TERM 1");
        holder.Signal(Signals.HangUp);
        await holder.SaysAsync("got HUP");
        Assert.Equal("running\ngot TERM 1\ngot HUP\n", holder.Out);

        holder.Signal(Signals.Terminate);
        await holder.SaysAsync("got TERM 2");
    }

    [FactOn(Systems.Linux)]
    public async Task A_stop_of_the_holder_and_its_watchdog_reaches_the_program()
    {
        const string script = """
            trap 'exit 7' TERM
            children=$(grep -sl "^PPid:.$PPID$" /proc/[0-9]*/status | cut -d/ -f3)
            for id in $children; do [ $id = $$ ] || kill $id; done
            kill $PPID
            """;

        Assert.Equal(7, (await RunningTool.RunAsync(Lock($"{script}; {Idles}"))).Status);
    }

    [FactOn(Systems.Linux)]
    public async Task The_child_of_a_shell_that_a_signal_ends_keeps_the_lock_until_its_own_end()
    {
        using var holder = RunningTool.Start(Lock($"(trap 'echo stopping; read go; exit' TERM; {Idles}); :"));
        await holder.SaysAsync("running");

        holder.Signal(Signals.Terminate);
        await holder.SaysAsync("stopping");
        Assert.Equal(1, (await RunningTool.RunAsync(["lock", _name, "--no-wait", .. server.Seed])).Status);

        holder.Type("go");
        Assert.Equal(143, (await holder.EndedAsync()).Status);
    }

    // The output ends only when no process has it open any more.
    [FactOn(Systems.Linux)]
    public async Task A_killed_holder_takes_the_program_and_its_orphans_with_it()
    {
        using var holder = RunningTool.Start(Lock("(setsid sleep 100 &); echo running; exec sleep 100"));
        await holder.SaysAsync("running");

        await holder.KillAsync().WaitAsync(Patience.Limit);
    }

    [FactOn(Systems.Linux)]
    [Needs(Need.LongRun)]
    public async Task The_program_of_a_stopped_holder_no_longer_runs_when_the_next_one_begins()
    {
        using var holder = RunningTool.Start(Lock("echo $$ running; exec sleep 100", "--ttl", "10s"));
        await holder.SaysAsync("running");

        holder.Signal(Signals.Stop);
        var next = await RunningTool.RunAsync(Lock($"grep State /proc/{holder.Out.Split(' ')[0]}/status"));
        holder.Signal(Signals.Continue);

        // .NET stops a process, looks for its children, and then kills it.
        Assert.Matches("stopped|zombie", next.Out);
        Assert.Equal(3, (await holder.EndedAsync()).Status);
    }

    [FactOn(Systems.Linux)]
    public async Task A_program_is_found_by_the_path_needs_no_first_line_and_dies_of_a_broken_pipe()
    {
        const string script = """
            cd "$(mktemp -d)" && trap 'rm -r "$PWD"' EXIT && mkdir bin
            echo 'echo wrong' > job
            echo 'sh -c "kill -PIPE \$\$"; echo $?' > bin/job
            chmod +x job bin/job
            PATH=$PWD/bin:$PATH "$@" -- job
            """;

        using var shell = RunningTool.StartProgram(
            "sh", ["-c", script, "sh", Built.Executable, "lock", _name, .. server.Seed]);

        Assert.Equal(new Ended(0, "141\n", ""), await shell.EndedAsync());
    }

    private string[] Lock(string script, params string[] options) =>
        ["lock", _name, .. server.Seed, .. options, "--", "sh", "-c", script];
}
