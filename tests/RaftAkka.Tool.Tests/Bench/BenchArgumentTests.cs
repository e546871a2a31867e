using RaftAkka.Tool.Bench;

namespace RaftAkka.Tool.Tests.Bench;

public sealed class BenchArgumentTests
{
    private readonly Calling _call = new();

    [Fact]
    public void The_default_is_a_hundred_puts_in_flight()
    {
        _call.With("bench", "--seed", "h:1");

        Assert.Equal(new BenchSettings(), _call.Bench!.Settings);
        Assert.Equal(["h:1"], _call.Bench.Target.Seeds);
        Assert.False(_call.Bench.Json);
    }

    [Fact]
    public void The_options_determine_the_run()
    {
        _call.With(
            "bench", "--config", "c.conf", "--op", "mixed", "--reads", "90", "--in-flight", "64", "--rate", "2.5",
            "--value-bytes", "16", "--keys", "7", "--distribution", "zipf", "--clients", "3", "--warm-up", "500ms",
            "--seconds", "30m", "--timeout", "3s", "--no-verify", "--json");

        Assert.Equal(
            new BenchSettings
            {
                Operation = BenchOperation.Mixed, MixedReadsPercent = 90, InFlight = 64, Rate = 2.5, ValueBytes = 16, Keys = 7,
                Distribution = KeyDistribution.Zipf, Clients = 3, WarmUp = TimeSpan.FromMilliseconds(500),
                Duration = TimeSpan.FromMinutes(30), Verify = false,
            },
            _call.Bench!.Settings);
        Assert.Equal(("c.conf", TimeSpan.FromSeconds(3)), (_call.Bench.Target.ConfigFile, _call.Bench.Target.Timeout));
        Assert.True(_call.Bench.Json);
    }

    [Theory]
    [InlineData("--rate 10", 1000)]
    [InlineData("--clients 200", 200)]
    [InlineData("--rate 10 --in-flight 5", 5)]
    public void The_default_number_in_flight_depends_on_the_other_options(string options, int inFlight)
    {
        _call.With(["bench", "--seed", "h:1", .. options.Split(' ')]);

        Assert.Equal(inFlight, _call.Bench!.Settings.InFlight);
    }

    [Theory]
    [InlineData("", "with --seed HOST:PORT")]
    [InlineData("--seed h:1 --op post", "put, get, mixed")]
    [InlineData("--seed h:1 --reads 50", "--op mixed")]
    [InlineData("--seed h:1 --op mixed --reads 101", "expected 0 to 100")]
    [InlineData("--seed h:1 --in-flight 0", "invalid number of operations in flight '0'")]
    [InlineData("--seed h:1 --rate 0", "invalid rate '0'")]
    [InlineData("--seed h:1 --rate -1", "invalid rate '-1'")]
    [InlineData("--seed h:1 --value-bytes 2097153", "expected at most 2 MiB")]
    [InlineData("--seed h:1 --keys 0", "invalid number of keys '0'")]
    [InlineData("--seed h:1 --distribution normal", "uniform, zipf, sequential")]
    [InlineData("--seed h:1 --clients 5 --in-flight 4", "5 clients need at least 5")]
    [InlineData("--seed h:1 --seconds never", "invalid duration 'never'")]
    public void An_invalid_option_gives_exit_status_2(string line, string complaint)
    {
        var called = _call.With(["bench", .. line.Split(' ', StringSplitOptions.RemoveEmptyEntries)]);

        Assert.Equal((2, ""), (called.Status, called.Out));
        Assert.Contains(complaint, called.Error, StringComparison.Ordinal);
        Assert.Null(_call.Bench);
    }
}
