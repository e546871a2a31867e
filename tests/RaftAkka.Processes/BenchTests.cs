using System.Text.Json;
using RaftAkka.Processes.Support;

namespace RaftAkka.Processes;

/// <summary>
/// The load generator against a real server. The measured figures depend on the machine, so the tests ignore them.
/// </summary>
[Needs(Need.Sockets | Need.Processes)]
public sealed class BenchTests
{
    [Theory]
    [InlineData("mixed", 100), InlineData("txn", 10), InlineData("watch", 10)]
    [Needs(Need.LongRun)]
    public async Task A_short_run_reports_in_json_and_finds_all_of_its_writes(string operation, int keys)
    {
        using var server = new OneServer();
        using var node = await server.StartAsync();

        var ended = await RunningTool.RunAsync([
            "bench", "--seed", server.Address, "--op", operation, "--in-flight", "20", "--clients", "2", "--keys", $"{keys}",
            "--distribution", "sequential", "--warm-up", "200ms", "--seconds", "1", "--json", .. Patient.Timeout]);

        Assert.Equal((0, ""), (ended.Status, ended.Error));
        var result = JsonElement.Parse(ended.Out);
        Assert.True(result.GetProperty("operations").GetInt64() > 0);
        Assert.True(result.GetProperty("operationsPerSecond").GetDouble() > 0);
        Assert.True(result.GetProperty("maxMs").GetDouble() >= result.GetProperty("p50Ms").GetDouble());
        Assert.Equal(0, result.GetProperty("unknown").GetInt64());
        Assert.Equal(0, result.GetProperty("wrongReads").GetInt64());
        Assert.Equal(
            JsonValueKind.Number, result.GetProperty("cpuMicrosPerOperation").GetProperty("nodes").GetProperty("n1").ValueKind);

        var verification = result.GetProperty("verification");
        Assert.True(verification.GetProperty("ok").GetBoolean());
        Assert.Equal(keys, verification.GetProperty("checked").GetInt64());
    }

    [Fact]
    public async Task Without_a_server_the_run_fails()
    {
        using var server = new OneServer();

        var ended = await RunningTool.RunAsync("bench", "--seed", server.Address, "--seconds", "1", "--timeout", "1s");

        Assert.Equal((3, ""), (ended.Status, ended.Out));
        Assert.Contains("no quorum to measure", ended.Error, StringComparison.Ordinal);
    }
}
