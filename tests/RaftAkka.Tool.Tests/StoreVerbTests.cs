using RaftAkka.KeyValue;
using static RaftAkka.Tool.Tests.LeaseVerbTests;

namespace RaftAkka.Tool.Tests;

public sealed class StoreVerbTests
{
    private readonly Calling _call = new();

    public StoreVerbTests() => _call.Cluster.Store = new KeyValueClient(new MachineClient());

    [Fact]
    public void Setting_one_limit_keeps_the_others()
    {
        Run("set --size-max 2GiB --history-age 2d --history-revisions 5");
        Run("set --history-size-max 1MiB");

        Assert.Equal(
            """{"revision":0,"keys":0,"keyValueBytes":0,"sizeBytes":0,"sizeBytesMax":2147483648,"""
            + "\"automatic\":false,\"historyFrom\":0,\"historyBytes\":0,\"historyBytesMax\":1048576,"
            + "\"historyAgeSeconds\":172800,\"historyRevisions\":5}\n",
            Run("show --json"));
    }

    [Fact]
    public void The_size_limit_can_become_automatic_again()
    {
        Assert.Contains(" 2048 MiB\n", Run("set --size-max 2GiB"), StringComparison.Ordinal);
        Assert.Contains("(auto)", Run("set --size-max auto"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("set")]
    [InlineData("set --size-max -1")]
    [InlineData("set --history-size-max auto")]
    [InlineData("set --history-age soon")]
    public void A_missing_or_invalid_limit_is_wrong_usage(string line) => Assert.Empty(Run(line, status: 2));

    private string Run(string line, int status = 0)
    {
        var result = _call.With(["store", .. line.Split(' '), "--seed", "h:1"], CancellationToken.None);
        Assert.Equal(status, result.Status);
        return result.Out;
    }
}
