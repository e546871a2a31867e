namespace RaftAkka.Processes;

/// <summary>What the judges of all scenarios rely on.</summary>
[Needs(Need.Processes)]
public sealed class HarnessTests
{
    // The tutorials run with 'set -x', which prints each command before its output.
    [FactOn(Systems.Unix)]
    public async Task A_line_counts_only_if_it_starts_with_the_text()
    {
        using var child = new ChildProcess(new("cat"));

        child.Type("+ echo port: 1", "  port: 2 ");

        Assert.Equal("2", await child.RestOfLineAsync("port: "));
    }

    [FactOn(Systems.Unix)]
    public async Task A_wait_for_a_text_that_never_comes_fails_with_the_reason()
    {
        using var child = new ChildProcess(new("sh", "-c", "echo ready $((6 * 7)) >&2"));

        var failure = await Assert.ThrowsAsync<InvalidOperationException>(() => child.SaysAsync("ready"));

        Assert.Contains("ready 42", failure.Message, StringComparison.Ordinal);
    }

    [FactOn(Systems.Unix)]
    public async Task A_process_that_ignores_sigterm_is_killed_after_the_grace_period()
    {
        using var child = new ChildProcess(new("sh", "-c", "trap '' TERM; echo ready; read line"));
        await child.SaysAsync("ready");

        Assert.Equal(137, (await child.StopAsync(TimeSpan.Zero)).Status);
        Assert.Throws<InvalidOperationException>(() => child.Signal(Signals.Terminate));
    }

    [FactOn(Systems.Unix)]
    public async Task A_group_reports_each_exit_once_and_no_kill()
    {
        using var nodes = new NodeGroup();
        var killed = nodes.Start(0, new("cat"));
        nodes.Start(1, new("cat"));
        await nodes.Start(2, new("sh", "-c", "exit 3")).EndedAsync();

        nodes.Kill(0);

        Assert.Equal(137, killed.ExitCode);
        Assert.Equal([(2, 3)], nodes.RemoveEnded());
        Assert.Equal([1], nodes.Nodes);
    }
}
