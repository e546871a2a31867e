using RaftAkka.Processes.Support;

namespace RaftAkka.Processes;

/// <summary><c>raftakka up</c> at a terminal: a pseudo-terminal of the <c>script</c> program.</summary>
[Needs(Need.Processes)]
public sealed class TerminalTests : IDisposable
{
    private const string CtrlC = "\u0003";
    private const string CtrlD = "\u0004";
    private const string Up = "\eOA";
    private const string Left = "\eOD";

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

    [SkippableFact]
    public async Task Tab_and_the_arrows_edit_lines_in_a_terminal_with_a_size()
    {
        using var terminal = StartAtTerminal(size: "rows 24 cols 80");

        await PressAtPromptAsync(terminal, after: "lists the commands", "pu\tk ac\r");
        await PressAtPromptAsync(terminal, after: "ok, revision 1", $"{Up}{Left}b\r");
        await PressAtPromptAsync(terminal, after: "ok, revision 2", "get k\r");
        await PressAtPromptAsync(terminal, after: "abc\r\n", CtrlD);

        Assert.Equal(0, (await terminal.EndedAsync()).Status);
    }

    // Before each prompt, the editor asks the terminal for the position of the cursor.
    private static async Task PressAtPromptAsync(ChildProcess terminal, string after, string keys)
    {
        await terminal.SaysAsync(after);
        var start = terminal.Out.LastIndexOf(after, StringComparison.Ordinal);
        await terminal.SaysAsync("\e[6n", start);
        terminal.Press("\e[1;1R");
        await terminal.SaysAsync("raftakka> ", start);
        terminal.Press(keys);
    }

    private ChildProcess StartAtTerminal(string environment = "", string size = "rows 0 cols 0")
    {
        try
        {
            // Replaces the shell that 'script' starts, which would also get Ctrl-C and report its own exit status.
            var command = $"stty {size}; exec env {environment}{Built.Executable} up --nodes 1 --dir {_folder.Path}";
            Skip.IfNot(OperatingSystem.IsLinux(), "it needs the options of Linux's script");
            return RunningTool.StartProgram("script", "-qec", command, "/dev/null");
        }
        catch (System.ComponentModel.Win32Exception)
        {
            throw new SkipException("script (of util-linux or bsdutils) is missing; it makes the pseudo-terminal");
        }
    }
}
