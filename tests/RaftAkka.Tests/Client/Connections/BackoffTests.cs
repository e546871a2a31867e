using RaftAkka.Client.Connections;
using RaftAkka.Settings;

namespace RaftAkka.Tests.Client.Connections;

public sealed class BackoffTests
{
    private static readonly RaftClientSettings Settings = new()
    {
        Cluster = new ClusterId("orders"), Seeds = ["n1:1"], KeepAliveInterval = TimeSpan.FromSeconds(5),
    };

    [Theory]
    [InlineData(0, 20)]
    [InlineData(1, 40)]
    [InlineData(3, 160)]
    [InlineData(4, 200)]
    [InlineData(1000, 200)]
    public void The_delay_doubles_up_to_200_ms_while_a_caller_waits(int failures, int milliseconds) =>
        AssertUpTo(milliseconds, new Backoff(Settings, new Random(7), () => true), failures);

    [Theory]
    [InlineData(4, 320)]
    [InlineData(1000, 5000)]
    public void Without_calls_the_delay_doubles_up_to_the_keep_alive_interval(int failures, int milliseconds) =>
        AssertUpTo(milliseconds, new Backoff(Settings, new Random(7), () => false), failures);

    // Jitter shortens the delay by up to half.
    private static void AssertUpTo(int milliseconds, Backoff backoff, int failures)
    {
        var waits = Enumerable.Range(0, 100).Select(_ => backoff.After(failures).TotalMilliseconds).ToArray();

        Assert.All(waits, wait => Assert.InRange(wait, milliseconds / 2.0, milliseconds));
        Assert.True(waits.Max() - waits.Min() > milliseconds / 4.0, "many clients would retry in step");
    }
}
