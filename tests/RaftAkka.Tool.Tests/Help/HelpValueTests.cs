using RaftAkka.Testing;

namespace RaftAkka.Tool.Tests.Help;

/// <summary>
/// Runs every example and every value that the help of both tools offers. The lines come from the help
/// itself, so a new value runs without a change here. ShellSessionTests does the same for the shell.
/// </summary>
public sealed class HelpValueTests(ExampleServers servers) : IClassFixture<ExampleServers>
{
    public static TheoryData<string> Lines() =>
        [.. new HelpLines(BothTools.Store).All(), .. new HelpLines(BothTools.Journal).All()];

    [TheoryOn(Systems.Linux)]
    [MemberData(nameof(Lines))]
    [Needs(Need.RealTime | Need.Sockets | Need.Processes | Need.LongRun)]
    public async Task What_the_help_offers_works(string line)
    {
        using var run = new ExampleRun(line, servers);

        var called = await run.RunAsync().WaitAsync(Patience.Limit);

        Assert.True(IsAsDocumented(line, called), $"{line}\nExit status {called.Status}: {called.Error}");
    }

    [Theory]
    [InlineData("The moment: latest, or a time, such as 12:00Z. Default: latest.", "12:00Z", "latest")]
    [InlineData("The form: text, json (one per line) or systemd.", "text", "json", "systemd")]
    [InlineData("It's 'auto', or a size such as 100 or 4KiB.", "auto", "100", "4KiB")]
    [InlineData("From 100ms to 365d. Default: as raft.x, or 10s; see above.", "100ms", "365d", "10s")]
    [InlineData("'a = 1'; instead of = also < or >. Default: no condition.", "a = 1", "a < 1", "a > 1")]
    [InlineData("A folder, or s3://b/p. The value - is standard input.", "s3://b/p", "-")]
    public void The_usual_wordings_offer_their_values(string help, params string[] values) =>
        Assert.Equal(values, OfferedValues.In(help).Distinct());

    private static bool IsAsDocumented(string line, Called called) => called.Status switch
    {
        0 => true,

        // A condition does not hold.
        1 => line.StartsWith("raftakka txn ", StringComparison.Ordinal)
            && !called.Error.StartsWith("raftakka:", StringComparison.Ordinal),

        // On a busy machine, a short time may pass without an answer.
        3 => line.Contains(" --timeout ", StringComparison.Ordinal)
            || called.Error.Contains("no operation succeeded in the measured", StringComparison.Ordinal),
        _ => false,
    };
}
