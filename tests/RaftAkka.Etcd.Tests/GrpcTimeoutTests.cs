using RaftAkka.Etcd.Http;

namespace RaftAkka.Etcd.Tests;

public sealed class GrpcTimeoutTests
{
    [Theory]
    [InlineData("45S", 45), InlineData("2M", 120), InlineData("30000m", 30), InlineData("59000000u", 59)]
    [InlineData("99999999H", 3600)]
    [InlineData("5S", 10), InlineData("99999999n", 10)]
    [InlineData(null, 10), InlineData("", 10), InlineData("S", 10)]
    [InlineData("-20S", 10), InlineData("20s", 10)]
    public void A_callers_deadline_only_lengthens_the_timeout(string? header, int seconds) =>
        Assert.Equal(seconds, GrpcTimeout.Lengthen(TimeSpan.FromSeconds(10), header).TotalSeconds, 3);

    // etcd's Go client repeats a write that gets DEADLINE_EXCEEDED before its own timer has fired.
    [Theory]
    [InlineData("4999999u", 5.999999), InlineData("1n", 1.0), InlineData("2H", 7201.0)]
    [InlineData(null, null), InlineData("0S", null), InlineData("20s", null), InlineData("99999999H", null)]
    public void The_endpoint_ends_a_call_a_second_after_its_deadline(string? header, double? seconds) =>
        Assert.Equal(seconds, GrpcTimeout.EndOf(header) is { } end ? Math.Round(end.TotalSeconds, 6) : null);
}
