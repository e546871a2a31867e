using RaftAkka.Processes.Support;
using RaftAkka.Tool.Up;

namespace RaftAkka.Processes;

/// <summary>Servers and clients that all read <c>hocon/local.conf</c>.</summary>
[Needs(Need.RealTime | Need.Sockets | Need.Processes | Need.LongRun)]
public sealed class OneFileTests : IDisposable
{
    private readonly TempFolder _folder = new();
    private readonly IReadOnlyList<int> _ports = FreePorts.Find(4);

    private string Settings => _folder["local.conf"];

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Init_founds_a_cluster_once_and_a_fourth_server_joins_by_itself()
    {
        var servers = string.Join(',', _ports.Take(3).Select(port => $"127.0.0.1:{port}"));
        var sample = await File.ReadAllTextAsync(Path.Combine(Built.Hocon, "local.conf"));
        await File.WriteAllTextAsync(
            Settings, $"{sample}\nraft.servers = \"{servers}\"{Patient.Node}{Patient.Attempts}");
        using ChildProcess first = Node(0), second = Node(1), third = Node(2);

        var founded = await RunAsync("init");
        Assert.True(founded.Status == 0, $"{founded}\n{first}\n{second}\n{third}");
        Assert.Contains("ok, bootstrapped cluster demo", founded.Error);
        Assert.Equal(0, (await RunAsync("put", "greeting", "hello")).Status);

        // Only a voter can take over the leadership.
        using var fourth = Node(3);
        await Within.Eventually(
            "the fourth server leads", () => RunAsync("transfer", $"127.0.0.1-{_ports[3]}"),
            ended => ended.Status == 0);

        var again = await RunAsync("init", "--json");
        Assert.Equal((0, """{"cluster":"demo","founded":false}"""), (again.Status, again.Out.Trim()));
        Assert.Equal("hello", (await RunAsync("get", "greeting")).Out);
    }

    private ChildProcess Node(int number) =>
        RunningTool.Start("node", Settings, "--port", $"{_ports[number]}", "--data", _folder[$"{number}"]);

    private Task<Ended> RunAsync(params string[] words) =>
        EmbeddedTool.RunAsync([.. words, "--config", Settings]);
}
