using System.Text;
using RaftAkka.Tool.Output;

namespace RaftAkka.Tool.Tests.Help;

public sealed class HelpOnTerminalTests
{
    [Theory, InlineData(BothTools.Store), InlineData(BothTools.Journal)]
    public async Task A_terminal_has_each_command_once_in_a_group_and_a_pipe_has_one_list(string program)
    {
        var (terminal, pipe) = (await HelpAsync(program, true), await HelpAsync(program, false));

        Assert.Contains("\nBack up and recover:\n  backup ", terminal);
        Assert.DoesNotContain("\nCommands:", terminal);
        Assert.All(
            BothTools.Tree(program).Subcommands.Where(command => !command.Hidden),
            command => Assert.Equal(2, terminal.Split($"\n  {command.Name} ").Length));
        Assert.Contains("\nCommands:", pipe);
        Assert.DoesNotContain("Back up and recover:", pipe);
    }

    [Fact]
    public async Task Exit_statuses_are_a_paragraph_only_on_a_terminal()
    {
        Assert.Matches(@"\n *\n  Exit status 0", await HelpAsync(BothTools.Journal, true, "ids"));
        Assert.Contains("those events. Exit status 0", await HelpAsync(BothTools.Journal, false, "ids"));
    }

    private static async Task<string> HelpAsync(string program, bool isTerminal, params string[] command)
    {
        using var output = new MemoryStream();
        var console = new ToolConsole(Stream.Null, output, Stream.Null) { OutIsTerminal = isTerminal };
        var line = BothTools.Make(program, console, BothTools.NoServices, default);
        Assert.Equal(0, await line.RunAsync([.. command, "--help"]));
        return Encoding.UTF8.GetString(output.ToArray());
    }
}
