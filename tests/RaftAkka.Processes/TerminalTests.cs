using RaftAkka.Processes.Support;

namespace RaftAkka.Processes;

/// <summary><c>raftakka up</c> at a terminal: a pseudo-terminal of the <c>script</c> program.</summary>
public sealed class TerminalTests : IDisposable
{
    private const string CtrlC = "\u0003";

    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [SkippableFact]
    public async Task A_terminal_gets_a_prompt_and_colours()
    {
        using var terminal = StartAtTerminal();
        await terminal.SaysAsync("raftakka> ");

        terminal.Type("put k \"a value\"");
        await terminal.SaysAsync("ok, revision 1");
        terminal.Type("get k");
        await terminal.SaysAsync("\na value\r\n");
        terminal.Type("get absent");
        await terminal.SaysAsync("absent: no such key");
        terminal.Type("exit");
        var ended = await terminal.EndedAsync();

        Assert.Equal(1, ended.Status);   // As in a script: a line has failed.
        Assert.Contains("\e[32mn", ended.Out, StringComparison.Ordinal);
        Assert.Empty(ProcessList.With(_folder.Path));
    }

    [SkippableFact]
    public async Task Ctrl_C_ends_the_shell_and_all_servers()
    {
        using var terminal = StartAtTerminal();
        await terminal.SaysAsync("raftakka> ");

        terminal.Type(CtrlC);
        var ended = await terminal.EndedAsync();

        Assert.Equal(0, ended.Status);
        Assert.Empty(ProcessList.With(_folder.Path));
    }

    [SkippableFact]
    public async Task The_environment_can_turn_colours_off()
    {
        using var terminal = StartAtTerminal("NO_COLOR=1 ");
        await terminal.SaysAsync("raftakka> ");

        terminal.Type("exit");
        var ended = await terminal.EndedAsync();

        Assert.DoesNotContain("\e[32m", ended.Out, StringComparison.Ordinal);
    }

    private RunningTool StartAtTerminal(string environment = "")
    {
        try
        {
            // Replaces the shell that 'script' starts, which would also get Ctrl-C and report its own exit status.
            var command = $"exec env {environment}{Built.Executable} up --nodes 1 --dir {_folder.Path}";
            Skip.IfNot(OperatingSystem.IsLinux(), "it needs the options of Linux's script");
            return RunningTool.StartProgram("script", "-qec", command, "/dev/null");
        }
        catch (System.ComponentModel.Win32Exception)
        {
            throw new SkipException("script (of util-linux or bsdutils) is missing; it makes the pseudo-terminal");
        }
    }
}
