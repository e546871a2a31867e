using PrettyPrompt.Consoles;
using RaftAkka.Tool.Shell;

namespace RaftAkka.Tool.Tests;

/// <summary>The keys in the shell of <c>raftakka up</c>.</summary>
public sealed class LineEditorTests
{
    [Theory]
    [InlineData("tr\tn2\n", "transfer n2")]
    [InlineData("help me\t\n", "help members ")]
    [InlineData("kill \t↓\t\n", "kill n2")]
    [InlineData("kill l\t\n", "kill leader ")]
    [InlineData("get n\t\n", "get n")]
    public void Tab_completes_commands_and_servers(string keys, string line) => Assert.Equal(line, Typing(keys)());

    [Fact]
    public void The_arrows_recall_and_edit_an_earlier_line()
    {
        var read = Typing("get a\nstatus\n↑↑←b\n");

        Assert.Equal(("get a", "status", "get ba"), (read(), read(), read()));
    }

    [Fact]
    public void Ctrl_D_ends_the_input_only_on_an_empty_line()
    {
        var read = Typing("list\u0004\n\u0004");

        Assert.Equal("list", read());
        Assert.Null(read());
    }

    private static Func<string?> Typing(string keys) =>
        new LineEditor(words => ShellCommands.ChoicesAfter(words, ["n1", "n2"])).Reader("> ", new Keyboard(new Queue<char>(keys)));

    private sealed class Keyboard(Queue<char> keys) : ShellTerminal, IConsole
    {
        bool IConsole.KeyAvailable => false;

        int IConsole.CursorTop => 0;

        int IConsole.BufferWidth => 80;

        int IConsole.WindowHeight => 24;

        int IConsole.WindowTop => 0;

        public override ConsoleKeyInfo ReadKey(bool intercept) => keys.Dequeue() switch
        {
            '\n' => Key('\r', ConsoleKey.Enter),
            '\t' => Key('\t', ConsoleKey.Tab),
            '↑' => Key('\0', ConsoleKey.UpArrow),
            '↓' => Key('\0', ConsoleKey.DownArrow),
            '←' => Key('\0', ConsoleKey.LeftArrow),
            '\u0004' => Key('\u0004', ConsoleKey.D, control: true),
            var letter => Key(letter, (ConsoleKey)char.ToUpperInvariant(letter)),
        };

        public override void Write(ReadOnlySpan<char> value)
        {
        }

        private static ConsoleKeyInfo Key(char letter, ConsoleKey key, bool control = false) => new(letter, key, false, false, control);
    }
}
