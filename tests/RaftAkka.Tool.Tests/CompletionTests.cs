using System.Diagnostics;
using RaftAkka.Testing;
using RaftAkka.Tool.Tests.Help;

namespace RaftAkka.Tool.Tests;

/// <summary>What the Tab key offers in a shell.</summary>
[Needs(Need.Processes | Need.RealTime | Need.Sockets)]
public sealed class CompletionTests
{
    [TheoryOn(Systems.Unix)]
    [InlineData("sta", "status")]
    [InlineData("member a", "add")]
    [InlineData("member update --pri", "--priority")]
    [InlineData("put --conf", "--config")]
    [InlineData("get --config member --se", "--seed")]   // "member" is a file here.
    [InlineData("node ", "")]   // A file, which the shell completes itself.
    public async Task A_word_is_completed_where_it_stands(string line, string expected) =>
        Assert.Equal(expected, await CompleteAsync(BothTools.Store, line.Split(' ')));

    [FactOn(Systems.Unix)]
    public async Task All_commands_are_offered_first()
    {
        var offered = await CompleteAsync(BothTools.Store, "");

        Assert.StartsWith("up node init put get ", offered, StringComparison.Ordinal);
        Assert.DoesNotContain("--", offered, StringComparison.Ordinal);
    }

    [TheoryOn(Systems.Unix)]
    [InlineData("proj", "projections")]
    [InlineData("projections res", "resume reset")]
    [InlineData("events --plain", "--plain-json")]
    [InlineData("put", "")]
    public async Task The_journals_tool_completes_its_own_words(string line, string expected) =>
        Assert.Equal(expected, await CompleteAsync(BothTools.Journal, line.Split(' ')));

    [Fact]
    public async Task Another_shell_is_refused_with_the_names_of_the_known_ones()
    {
        var called = await BothTools.RunAsync([BothTools.Journal, "completion", "fish"]);

        Assert.Equal(2, called.Status);
        Assert.Contains("'fish': expected one of bash, zsh.", called.Error, StringComparison.Ordinal);
    }

    // With the scripts of both tools, as in an operator's startup file.
    private static async Task<string> CompleteAsync(string program, params string[] words)
    {
        var script = (await BothTools.RunAsync([BothTools.Journal, "completion", "bash"])).Out
            + (await BothTools.RunAsync([BothTools.Store, "completion", "bash"])).Out;
        var start = new ProcessStartInfo("bash") { RedirectStandardInput = true, RedirectStandardOutput = true };
        using var bash = Process.Start(start)!;
        await bash.StandardInput.WriteAsync($$"""
            {{script}}
            COMP_WORDS=({{program}} {{string.Join(' ', words.Select(word => $"'{word}'"))}})
            COMP_CWORD={{words.Length}}
            $(complete -p {{program}} | sed 's/.* -F //; s/ .*//')
            echo "${COMPREPLY[*]}"

            """);
        bash.StandardInput.Close();
        var offered = await bash.StandardOutput.ReadToEndAsync();
        await bash.WaitForExitAsync();
        return offered.TrimEnd('\n');
    }
}
