using System.Net;
using System.Net.Sockets;
using System.Text;
using RaftAkka.Tool.Certificates;
using RaftAkka.Tool.Cli;
using RaftAkka.Tool.Node;
using RaftAkka.Tool.Output;

namespace RaftAkka.Tool.Tests;

public sealed class NodeRunnerTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("raft-node-runner-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task A_node_that_is_stopped_before_its_start_creates_no_files()
    {
        var file = Path.Combine(_folder, "node.conf");
        File.WriteAllText(file, """
            raft { cluster-id = c, id = n1, members = [{ id = n1, address = "127.0.0.1:4051" }], data-directory = d }
            """);
        using var output = new MemoryStream();
        using var error = new MemoryStream();
        var console = new ToolConsole(Stream.Null, output, error);

        var status = await new NodeRunner(console, new CancellationToken(canceled: true)).RunAsync(
            new NodeArguments(file, null, null, null, StopOnInputEnd: false));

        Assert.Equal((0, 0, 0), (status, output.Length, error.Length));
        Assert.False(Directory.Exists(Path.Combine(_folder, "d")));
    }

    // The start fails in any case: 192.0.2.1 is no address of this machine, and the port on 127.0.0.1 is in use.
    [Theory]
    [InlineData("192.0.2.1", "127.0.0.1:4061", false, 1)]
    [InlineData("127.0.0.1", "192.0.2.1:4061", false, 1)]
    [InlineData("192.0.2.1", "192.0.2.1:4061", true, 0)]
    [InlineData("127.0.0.1", "127.0.0.1:4061", false, 0)]
    [Needs(Need.RealTime | Need.Sockets)]
    public async Task A_node_that_others_can_reach_without_TLS_says_so_once(
        string host, string listenClients, bool usesTls, int warnings)
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        var certificates = new CertificateDirectory(_folder, TimeProvider.System);
        certificates.CreateAuthority("tests", TimeSpan.FromDays(1));
        certificates.Issue("n1", [host], TimeSpan.FromDays(1));
        var file = Path.Combine(_folder, "node.conf");
        File.WriteAllText(file, $$"""
            raft {
              cluster-id = c, id = n1, data-directory = d, listen-clients = "{{listenClients}}"
              members = [{ id = n1, address = "{{host}}:{{((IPEndPoint)listener.LocalEndpoint).Port}}" }]
              tls { enabled = {{(usesTls ? "on" : "off")}}, certificate = "n1.pem", key = "n1.key", authorities = "ca.pem" }
            }
            """);
        using var error = new MemoryStream();
        var runner = new NodeRunner(new ToolConsole(Stream.Null, Stream.Null, error), CancellationToken.None);

        var refused = await Assert.ThrowsAsync<ToolException>(() => runner.RunAsync(
            new NodeArguments(file, null, null, null, StopOnInputEnd: false) { LogFormat = LogFormat.Text }));

        Assert.Contains("cannot listen on", refused.Message, StringComparison.Ordinal);
        var lines = Encoding.UTF8.GetString(error.ToArray()).Split('\n');
        Assert.Equal(warnings, lines.Count(line => line.Contains(" listens on 192.0.2.1:", StringComparison.Ordinal)
            && line.Contains("without TLS, so everyone who can connect may read and change all data", StringComparison.Ordinal)));
    }
}
