using Akka.Hosting;
using RaftAkka.Cluster.Tests.Guarantees;
using RaftAkka.JournalTesting;
using RaftAkka.Testing;
using RaftAkka.Testing.Disks;
using RaftAkka.Tool.Up;

namespace RaftAkka.Cluster.Tests.Operating;

/// <summary>The copies of an application called shop, which are numbered from 0, and its operator.</summary>
internal sealed class OperatedShop : IDisposable
{
    public const string Account = "account";

    private readonly TempFolder _folder = new();
    private readonly Dictionary<int, HostedNode> _running = [];

    public IReadOnlyList<string> Addresses { get; } =
        [.. FreePorts.Find(4).Select(port => $"127.0.0.1:{port}")];

    /// <summary>How many of the addresses are in the list of a copy that starts.</summary>
    public int Servers { get; set; } = 3;

    /// <summary>The settings of a copy that starts.</summary>
    public string Hocon { get; set; } = "akka {}";

    public string Environment { get; init; } = "Development";

    /// <summary>The tool, with only the address of the first copy.</summary>
    public JournalTool Tool => new("--seed", Addresses[0], "--timeout", PatientApplication.ToolTimeout);

    public string this[string path] => Path.GetFullPath(_folder[path]);

    public DiaryApplication Copy(int number) => new(_running[number].System);

    public string DirectoryOf(int number) => this[$"copy-{number}"];

    /// <summary>The id that a copy derives from its address.</summary>
    public string IdOf(int number) => Addresses[number].Replace(':', '-');

    public Task StartAsync(params int[] numbers) => Task.WhenAll(numbers.Select(async number =>
    {
        var servers = string.Join(',', Addresses.Take(Servers));
        var hocon = Servers > 1 ? $"{PatientApplication.Elections}\n{Hocon}" : Hocon;
        var node = await HostedNode.StartAsync(
            akka => akka.AddHocon(hocon, HoconAddMode.Prepend)
                .WithRaftCluster(DirectoryOf(number), servers, Addresses[number]),
            Environment);
        lock (_running) _running[number] = node;
    }));

    public async Task StopAsync(params int[] numbers)
    {
        await Task.WhenAll(numbers.Select(number => _running[number].DisposeAsync().AsTask()));
        Array.ForEach(numbers, number => _running.Remove(number));
    }

    /// <summary>Waits until both groups have that many voters, and no change is under way.</summary>
    public Task AwaitVotersAsync(int count, JournalTool? tool = null) => Within.Eventually(
        $"both groups have {count} voters", () => (tool ?? Tool).RunAsync("member", "list"),
        listed => listed.Out.Split(" voter ").Length == (2 * count) + 1
            && !listed.Out.Contains("in progress", StringComparison.Ordinal));

    /// <summary>Makes a copy lead both groups. On a busy machine, another may win the election.</summary>
    /// <returns>The output of the transfer that has succeeded.</returns>
    public async Task<string> MakeLeaderAsync(int number, JournalTool tool) => (await Within.Eventually(
        "the transfer ends", () => tool.RunAsync("transfer", IdOf(number)), ended => ended.Status == 0)).Out;

    public Task StopAllAsync() => StopAsync([.. _running.Keys]);

    public void Dispose() => _folder.Dispose();
}
