using Akka.Event;
using RaftAkka.Protocol.Membership;
using RaftAkka.Settings;
using RaftAkka.Testing;
using RaftAkka.Tool.Cli;
using RaftAkka.Tool.Node;
using RaftAkka.Tool.Up;

namespace RaftAkka.Tool.Tests;

public sealed class NodeFileTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("raft-node-file-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Theory]
    [InlineData("akka.remote.dot-netty.tcp.hostname = \"0.0.0.0\"", ".hostname has no effect here. Set raft.listen")]
    [InlineData("akka { remote { dot-netty { tcp { port = 5 } } } }", "akka.remote.dot-netty.tcp.port has no effect here. Set raft.listen")]
    [InlineData("akka.remote.dot-netty.tcp.public-port = 5", "Others use the server's address in raft.members.")]
    [InlineData("akka.loggers = [x]", "akka.loggers has no effect here. A node logs to standard error.")]
    public void Settings_without_an_effect_on_a_node_are_refused(string line, string mistake) => Assert.Contains(
        mistake, Assert.Single(Assert.Throws<RaftConfigurationException>(() => Load(line)).Mistakes), StringComparison.Ordinal);

    [Fact]
    public void The_command_line_overrides_the_listen_address_of_the_file()
    {
        Assert.Equal("127.0.0.1:7", Load("raft.listen = \"127.0.0.1:7\"").Settings.Listen);
        Assert.Equal(
            "127.0.0.2:8", Load("raft.listen = \"127.0.0.1:7\"", listen: "127.0.0.2:8").Settings.Listen);
    }

    [Fact]
    [Needs(Need.RealTime | Need.Sockets)]
    public async Task The_error_names_an_own_host_name_that_does_not_resolve()
    {
        var refused = await Assert.ThrowsAsync<ToolException>(() => OwnAddress.EnsureIsFreeAsync(With("no-such-host.invalid:4051", "h:1")));

        Assert.Null(NodeFailures.ExplainStart(refused, With("no-such-host.invalid:4051", "h:1")));   // The text stays.
        Assert.Equal(2, refused.ExitCode);
        Assert.StartsWith(
            "Server n1 cannot listen on no-such-host.invalid:4051: the name 'no-such-host.invalid' does not resolve on this machine (",
            refused.Message, StringComparison.Ordinal);
        Assert.Contains("Nothing was started. Correct the name in raft.members", refused.Message, StringComparison.Ordinal);
    }

    [FactOn(Systems.WithLoopbackRange)]
    [Needs(Need.Sockets)]
    public async Task Two_members_with_names_of_the_same_address_are_refused()
    {
        var port = FreePorts.Find(1)[0];
        var refused = await Assert.ThrowsAsync<ToolException>(
            () => OwnAddress.EnsureIsFreeAsync(With($"127.0.0.1:{port}", $"localhost:{port}")));

        Assert.Equal(2, refused.ExitCode);
        Assert.Contains("have the same address under two names: both resolve to 127.0.0.1", refused.Message, StringComparison.Ordinal);

        await OwnAddress.EnsureIsFreeAsync(With($"127.0.0.1:{port}", $"127.0.0.2:{port}"));
        await OwnAddress.EnsureIsFreeAsync(With($"127.0.0.1:{port}", $"no-such-host.invalid:{port}"));
    }

    [Fact]
    [Needs(Need.Sockets)]
    public async Task A_server_that_listens_on_a_wildcard_need_not_resolve_its_own_name()
    {
        var settings = With("no-such-host.invalid:4051", "h:1");

        await OwnAddress.EnsureIsFreeAsync(settings with { Listen = $"0.0.0.0:{FreePorts.Find(1)[0]}" });
        await OwnAddress.EnsureIsFreeAsync(settings with { Listen = $"[::]:{FreePorts.Find(1)[0]}" });
    }

    [Theory]
    [InlineData("", null, LogLevel.InfoLevel)]
    [InlineData("akka.loglevel = warning", null, LogLevel.WarningLevel)]
    [InlineData("akka.loglevel = warning", LogLevel.DebugLevel, LogLevel.DebugLevel)]
    public void The_log_level_comes_from_the_option_or_the_file_or_is_info(string line, LogLevel? option, LogLevel expected) =>
        Assert.Equal(expected, Load(line, level: option).LogLevel);

    [Fact]
    public void A_log_level_that_does_not_exist_is_a_mistake_of_the_file()
    {
        var refused = Assert.Throws<RaftConfigurationException>(() => Load("akka.loglevel = loud"));

        Assert.Contains("akka.loglevel is 'loud'. Expected ERROR, WARNING, INFO or DEBUG.", refused.Message, StringComparison.Ordinal);
    }

    private static RaftNodeSettings With(string own, string other) => new()
    {
        Cluster = new ClusterId("c"), Server = new ServerId("n1"), DataDirectory = "d",
        Members = [new MemberAddress(new ServerId("n1"), own), new MemberAddress(new ServerId("n2"), other)],
    };

    private NodeFile Load(string line, string? listen = null, LogLevel? level = null)
    {
        var file = Path.Combine(_folder, "node.conf");
        File.WriteAllText(file, $$"""
            raft { cluster-id = c, id = n1, members = [{ id = n1, address = "127.0.0.1:4051" }], data-directory = d }
            {{line}}
            """);
        return NodeFile.Load(new NodeArguments(file, null, null, null, StopOnInputEnd: false) { Listen = listen, LogLevel = level });
    }
}
