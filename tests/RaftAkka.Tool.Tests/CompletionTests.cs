using System.Diagnostics;
using RaftAkka.Testing;

namespace RaftAkka.Tool.Tests;

/// <summary>What the Tab key offers in a shell.</summary>
[Needs(Need.Processes)]
public sealed class CompletionTests
{
    private readonly Calling _call = new();

    [TheoryOn(Systems.Unix)]
    [InlineData("sta", "status")]
    [InlineData("member a", "add")]
    [InlineData("member update --pri", "--priority")]
    [InlineData("put --conf", "--config")]
    [InlineData("get --config member --se", "--seed")]   // "member" is a file here.
    [InlineData("node ", "")]   // A file, which the shell completes itself.
    public async Task A_word_is_completed_where_it_stands(string line, string expected) =>
        Assert.Equal(expected, await CompleteAsync(line.Split(' ')));

    [FactOn(Systems.Unix)]
    public async Task All_commands_are_offered_first()
    {
        var offered = await CompleteAsync("");

        Assert.StartsWith("up node init put get ", offered, StringComparison.Ordinal);
        Assert.DoesNotContain("--", offered, StringComparison.Ordinal);
    }

    private async Task<string> CompleteAsync(params string[] words)
    {
        var script = _call.With("completion", "bash").Out;
        var start = new ProcessStartInfo("bash") { RedirectStandardInput = true, RedirectStandardOutput = true };
        using var bash = Process.Start(start)!;
        await bash.StandardInput.WriteAsync($$"""
            {{script}}
            COMP_WORDS=(raftakka {{string.Join(' ', words.Select(word => $"'{word}'"))}})
            COMP_CWORD={{words.Length}}
            _raftakka
            echo "${COMPREPLY[*]}"

            """);
        bash.StandardInput.Close();
        var offered = await bash.StandardOutput.ReadToEndAsync();
        await bash.WaitForExitAsync();
        return offered.TrimEnd('\n');
    }
}
