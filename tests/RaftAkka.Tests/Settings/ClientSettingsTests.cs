using RaftAkka.Settings;

namespace RaftAkka.Tests.Settings;

public sealed class ClientSettingsTests
{
    [Fact]
    public void Every_setting_is_read_from_its_key()
    {
        var settings = Written.Client("""
            group = ledger
            client {
              server-system = my-servers
              timeout = 20 s
              server-timeout = 2 s
              keep-alive-interval = 3 s
              read-from = any
              batch-bytes-max = 2 KiB
              batches-in-flight-max = 4
              calls-in-flight-max = 5
            }
            """);

        Assert.Equal(
            new RaftClientSettings
            {
                Cluster = new ClusterId("orders"),
                Group = new GroupName("ledger"),
                Seeds = settings.Seeds,
                ServerSystem = "my-servers",
                Timeout = TimeSpan.FromSeconds(20),
                ServerTimeout = TimeSpan.FromSeconds(2),
                KeepAliveInterval = TimeSpan.FromSeconds(3),
                ReadFrom = ReadFrom.Any,
                BatchBytesMax = 2048,
                BatchesInFlightMax = 4,
                CallsInFlightMax = 5,
            },
            settings);
        Assert.Equal(["10.0.0.1:4051"], settings.Seeds);
    }

    [Fact]
    public void A_servers_file_can_also_configure_a_client() =>
        Assert.Equal("orders", Written.Client($"id = n1\n{Written.Members}\nheartbeat-interval = 50 ms").Cluster.Value);

    [Fact]
    public void The_members_are_the_seeds_of_a_client_that_has_none()
    {
        Assert.Equal(
            ["10.0.0.1:4051", "10.0.0.2:4051", "10.0.0.3:4051"],
            Written.Client($"id = n1\ndata-directory = data\n{Written.Members}", seeds: "").Seeds);
        Assert.Equal(["10.0.0.1:4051"], Written.Client(Written.Members).Seeds);
    }

    [Theory]
    [InlineData("members = [{ id = n1, address = host }]", "raft.members: the address \"host\" of n1")]
    [InlineData("members = [{ id = n1 }]", "raft.members, number 1, needs an id and an address")]
    [InlineData("client.seeds = []", "raft.client.seeds is not set, and has no default.")]
    [InlineData("", "raft.client.seeds is not set, and has no default.")]
    [InlineData("client.seeds = \"10.0.0.1:4051\"", "raft.client.seeds is '10.0.0.1:4051'. Expected a list")]
    [InlineData("client.seeds = [{ id = n1 }]", "raft.client.seeds is a list of other values. Expected a list of texts")]
    [InlineData("client.seeds = [\"host\"]", "raft.client.seeds: the address \"host\" has no port.")]
    [InlineData("client.seeds = [\"h:1\", \"H:1\"]", "raft.client.seeds has the address \"h:1\" 2 times.")]
    public void Seeds_are_a_list_of_addresses(string seeds, string expected) =>
        Assert.Contains(expected, Written.MistakeIn(() => Written.Client(seeds: seeds)), StringComparison.Ordinal);

    [Theory]
    [InlineData("client.timeout = 1 s", "(1 s) is not less than raft.client.timeout (1 s)")]
    [InlineData("client.keep-alive-interval = 0 ms", "raft.client.keep-alive-interval is 0 ms")]
    [InlineData("client.server-system = \"a b\"", "raft.client.server-system is 'a b'.")]
    [InlineData("client.batch-bytes-max = 1", "raft.client.batch-bytes-max is 1 B; expected 1 KiB to 2112 KiB.")]
    [InlineData("client.read-from = nobody", "raft.client.read-from is 'nobody'. Expected leader or any.")]
    [InlineData("client.calls-in-flight-max = 0", "raft.client.calls-in-flight-max is 0; expected 1 or more.")]
    [InlineData("client.batches-in-flight-max = 0", "raft.client.batches-in-flight-max is 0; expected 1 or more.")]
    [InlineData("client = 5", "raft.client is '5'. Expected a section", "client.seeds is not set")]
    public void Invalid_settings_are_reported(string lines, params string[] expected)
    {
        var seeds = expected.Length > 1 ? "" : "client.seeds = [\"10.0.0.1:4051\"]";
        var mistakes = Written.MistakesIn(() => Written.Client(lines, seeds: seeds));

        Assert.Equal(expected.Length, mistakes.Count);
        Assert.All(expected.Zip(mistakes), pair => Assert.Contains(pair.First, pair.Second, StringComparison.Ordinal));
    }

    [Fact]
    public void White_space_at_the_end_of_an_address_is_named() =>
        Assert.Contains("white space", AddressRules.Mistake("host:4051 "), StringComparison.Ordinal);

    [Fact]
    public void Seeds_are_compared_in_canonical_form() => Assert.Contains(
        "raft.client.seeds has the address \"[::1]:1\" 2 times.",
        Written.MistakeIn(() => Written.Client(seeds: "client.seeds = [\"[::1]:1\", \"[0:0::1]:1\"]")), StringComparison.Ordinal);
}
