using RaftAkka.Settings;

namespace RaftAkka.Tests.Settings;

/// <summary>A file of variables, or a list in a Compose file, passes its quotes and brackets on.</summary>
public sealed class QuotedValueTests
{
    public static TheoryData<string, string> Settings => new()
    {
        { "backup.target", "backups" }, { "backup.target", "s3://bucket/shop" },
        { "backup.restore", "latest" },
        { "backup.restore", "raft/000001-0000000700000001-1@5" }, { "listen", "0.0.0.0:4051" },
        { "cluster-id", "shop" }, { "join", "off" }, { "heartbeat-interval", "50 ms" },
        { "snapshots.keep", "2" }, { "reads", "lease" },
    };

    [Theory, MemberData(nameof(Settings))]
    public void The_refusal_of_a_quoted_value_asks_to_remove_the_quotes(string key, string value) =>
        Assert.All(["\\\"", "'"], quote => Assert.Contains(
            Written.MistakesIn(() => Written.Node($"{key} = \"{quote}{value}{quote}\"")),
            mistake => mistake.Contains("Remove the quotes", StringComparison.Ordinal)));

    [Theory]
    [InlineData("\"127.0.0.1:4851\"", "Remove the quotes"), InlineData("'a:1,b:1'", "Remove the quotes")]
    [InlineData("\"n{1..3}:1\"", "Remove the quotes"), InlineData("\"dns:raft:1\"", "Remove the quotes")]
    [InlineData("“a:1”", "Remove the quotes"), InlineData("\"[::1]:1\"", "Remove the quotes")]
    [InlineData("[\"127.0.0.1:4851\"]", "without brackets and quotes")]
    [InlineData("[a:1, b:1]", "without brackets"), InlineData("['a:1', 'b:1']", "without brackets")]
    [InlineData("[ \"a:1\" ]", "an environment variable"), InlineData("[[::1]:1]", "without brackets")]
    public void Quotes_and_brackets_around_servers_are_named(string servers, string advice)
    {
        var mistakes = ServerList.Mistakes(ServerList.Split([servers]), "servers").ToList();

        Assert.NotEmpty(mistakes);
        Assert.All(mistakes, mistake => Assert.Contains(advice, mistake, StringComparison.Ordinal));
    }
}
