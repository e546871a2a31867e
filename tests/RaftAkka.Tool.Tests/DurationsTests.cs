namespace RaftAkka.Tool.Tests;

public sealed class DurationsTests
{
    private readonly Calling _calling = new();

    [Theory]
    [InlineData("500ms", 500)]
    [InlineData("5s", 5_000)]
    [InlineData("5 seconds", 5_000)]
    [InlineData("1.5s", 1_500)]
    [InlineData("2m", 120_000)]
    [InlineData("1h", 3_600_000)]
    [InlineData("3", 3_000)]
    [InlineData("1ms", 1)]
    public void A_duration_has_a_unit_or_is_in_seconds(string text, int milliseconds)
    {
        Get(text);

        Assert.Equal(TimeSpan.FromMilliseconds(milliseconds), _calling.Target?.Timeout);
    }

    [Theory]
    [InlineData("")]
    [InlineData("s")]
    [InlineData("0")]
    [InlineData("0.1ms")]
    [InlineData("-1s")]
    [InlineData("1e9")]
    [InlineData("5d")]
    [InlineData("1,5s")]
    [InlineData("2000m")]
    [InlineData("99999999999999999999")]
    public void Anything_else_is_refused(string text) => Assert.Equal(2, Get(text).Status);

    private Called Get(string timeout) => _calling.With("get", "--seed", "h:1", "--timeout", timeout, "k");
}
