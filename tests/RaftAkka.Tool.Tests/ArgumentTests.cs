using System.Text;
using RaftAkka.KeyValue.Data;
using RaftAkka.Tool.Cli;
using RaftAkka.Tool.Shell;

namespace RaftAkka.Tool.Tests;

public sealed class ArgumentTests
{
    private readonly Calling _calling = new();

    [Theory]
    [InlineData("node ", "is empty")]
    [InlineData("inspect ", "is empty")]
    [InlineData("status --config ", "is empty")]
    [InlineData("up --dir ", "is empty")]
    [InlineData("cert ca --dir ", "is empty")]
    [InlineData("node n.conf --data=~/raft", "only a shell")]
    [InlineData("lease grant --seed h:1 366d", "365d")]
    [InlineData("txn --seed h:1 --then put\tj\t{\"a\":1}", "would lose its quotes")]
    [InlineData("get k --timeout \e[2J\nx", @"'\u001b[2J\nx'")]
    public void An_unusable_argument_is_refused(string line, string cause)
    {
        var called = _calling.With(line.Split(' '));

        Assert.Equal(2, called.Status);
        Assert.Contains(cause, called.Error, StringComparison.Ordinal);
    }

    [Fact]
    public void A_dash_names_a_file_with_a_warning()
    {
        var called = _calling.With("backup", "--seed", "h:1", "-");

        Assert.Equal((0, "-"), (called.Status, _calling.Cluster.BackupAsked?.File));
        Assert.Contains("not for standard input or output", called.Error, StringComparison.Ordinal);
        Assert.DoesNotContain(
            "warning", _calling.With("backup", "--seed", "h:1", "./-").Error, StringComparison.Ordinal);
    }

    [Fact]
    public void A_key_or_value_may_look_like_the_help_flag_of_Windows()
    {
        _calling.With("put", "--seed", "h:1", "/h", "/?");

        Assert.Equal("/?", _calling.With("get", "--seed", "h:1", "/h").Out.TrimEnd());
    }

    [Theory]
    [InlineData("/?")]
    [InlineData("put /h")]
    [InlineData("node /?")]
    [InlineData("status --seed h:1 /h")]
    public void Elsewhere_that_flag_shows_the_help(string line) =>
        Assert.Contains("Usage:", _calling.With(line.Split(' ')).Out, StringComparison.Ordinal);

    [Theory]
    [InlineData(1, 0)]
    [InlineData(8, 2)]
    public void Standard_input_is_only_read_up_to_the_largest_value(int times, int status)
    {
        _calling.Input = new MemoryStream(new byte[times * KeyValueLimits.ValueBytesMax]);

        Assert.Equal(status, _calling.With("put", "--seed", "h:1", "k", "-").Status);
        Assert.InRange(_calling.Input.Position, 1, KeyValueLimits.ValueBytesMax + 1);
    }

    [Fact]
    public void A_script_ends_at_a_word_that_is_not_UTF_8()
    {
        using var script = ScriptReader.Open(new MemoryStream(Encoding.Latin1.GetBytes("# é\nput café 1\n")));

        Assert.NotNull(ScriptReader.ReadLine(script));
        Assert.Equal(2, Assert.Throws<ToolException>(() => ScriptReader.ReadLine(script)).ExitCode);
    }
}
