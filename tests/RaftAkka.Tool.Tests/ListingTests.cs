using System.Text;
using System.Threading.Channels;
using RaftAkka.Persistence.Server;
using RaftAkka.Tool.Output;

namespace RaftAkka.Tool.Tests;

public sealed class ListingTests : IDisposable
{
    private static readonly string[] Lines = ["sales\tfailing\tno database", "invoices-2\tcurrent\t"];

    private readonly MemoryStream _output = new();

    private string Written => Encoding.UTF8.GetString(_output.ToArray());

    public void Dispose() => _output.Dispose();

    [Fact]
    public async Task A_terminal_gets_the_same_lines_below_their_titles()
    {
        await Listing(isTerminal: true).WriteAsync(Lines.ToAsyncEnumerable());

        Assert.Equal($"NAME    STATE   ERROR\n{Lines[0]}\n{Lines[1]}\n", Written);
    }

    [Fact]
    public async Task A_pipe_gets_only_the_lines()
    {
        await Listing(isTerminal: false).WriteAsync(Lines.ToAsyncEnumerable());

        Assert.Equal($"{Lines[0]}\n{Lines[1]}\n", Written);
    }

    [Fact]
    public async Task A_row_does_not_wait_for_the_next_one()
    {
        var lines = Channel.CreateUnbounded<string>();
        lines.Writer.TryWrite(Lines[1]);

        var writing = Listing(isTerminal: true).WriteAsync(lines.Reader.ReadAllAsync());

        Assert.Equal($"NAME            STATE   ERROR\n{Lines[1]}\n", Written);
        lines.Writer.TryWrite("a\tb\tc\tkey: 1");
        lines.Writer.Complete();
        await writing;
        Assert.EndsWith("\na\tb\tc\tkey: 1\n", Written);
    }

    private Listing Listing(bool isTerminal) => new(
        new ToolConsole(Stream.Null, _output, Stream.Null) { OutIsTerminal = isTerminal },
        "NAME", "STATE", "ERROR");
}
