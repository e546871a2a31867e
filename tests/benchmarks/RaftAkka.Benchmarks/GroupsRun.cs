using System.Diagnostics;
using System.Globalization;
using Akka.Actor;
using Akka.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using RaftAkka.Hosting;
using RaftAkka.Testing.Disks;
using RaftAkka.Testing.Harness;
using RaftAkka.Tool.Up;

namespace RaftAkka.Benchmarks;

/// <summary>Three processes, each with a server and a client of every group, idle after one put.</summary>
internal static class GroupsRun
{
    /// <summary>The verb of the child processes.</summary>
    public const string NodeCommand = "groups-node";

    private const string Ready = "ready";

    // In the first of these, .NET still compiles.
    private static readonly TimeSpan FirstMinute = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan Later = TimeSpan.FromSeconds(15);

    public static async Task ShowAsync(int groups, int slower)
    {
        using var folder = new TempFolder();
        string[] addresses = [.. FreePorts.Find(3).Select(port => $"127.0.0.1:{port}")];
        var (program, clock) = (typeof(GroupsRun).Assembly.Location, Stopwatch.StartNew());
        using var nodes = new NodeGroup();
        for (var node = 1; node <= 3; node++)
        {
            string[] words = [NodeCommand, $"n{node}", folder.Path, $"{groups}", $"{slower}", .. addresses];
            nodes.Start(node, new(["dotnet", program, .. words]) { Consume = ShowUnlessReady });
        }

        await nodes.AllSayAsync(Ready, Timeout.InfiniteTimeSpan);
        var start = clock.Elapsed;
        var (first, later) = (await CpuAsync(nodes, FirstMinute), await CpuAsync(nodes, Later));
        var files = new DirectoryInfo(folder["n1"]).GetFiles("*", SearchOption.AllDirectories);
        Console.WriteLine(
            "| groups | threads | resident MiB | disk MiB | CPU, first minute | later | start |");
        Console.WriteLine("|---:|---:|---:|---:|---:|---:|---:|");
        Console.WriteLine(string.Create(CultureInfo.InvariantCulture,
            $"| {groups} | {Most(node => node.Threads.Count)} "
            + $"| {Most(node => node.WorkingSet64) >> 20} | {files.Sum(file => file.Length) >> 20} "
            + $"| {first:P1} | {later:P1} | {start.TotalSeconds:0} s |"));

        long Most(Func<Process, long> figure) => nodes.Processes.Max(node => node.Measure(figure));

        static bool ShowUnlessReady(string line)
        {
            if (line != Ready) Console.Error.WriteLine(line);
            return line != Ready;
        }
    }

    /// <summary>Runs one of the processes, until its input ends.</summary>
    public static async Task ServeAsync(string[] words)
    {
        var (server, folder, addresses) = (words[0], words[1], words[4..]);
        var count = int.Parse(words[2], CultureInfo.InvariantCulture);
        var slower = int.Parse(words[3], CultureInfo.InvariantCulture);
        string[] groups = [.. Enumerable.Range(1, count).Select(number => $"g{number}")];
        var builder = Host.CreateEmptyApplicationBuilder(settings: null);
        builder.Services.AddAkka("groups", akka =>
        {
            akka.AddHocon("akka.loglevel = ERROR", HoconAddMode.Prepend);
            akka.AddHocon(ReferenceConfig.Default, HoconAddMode.Append);
            foreach (var group in groups)
                Add(akka, group, server, Path.Combine(folder, server, group), addresses, slower);
        });
        using var host = builder.Build();
        await host.StartAsync();

        var system = host.Services.GetRequiredService<ActorSystem>();
        await Task.WhenAll(groups.Select(group =>
            new KeyValueClient(system.GetRaftClient(group)).PutAsync(server, "1", TimeSpan.FromMinutes(2))));
        Console.WriteLine(Ready);
        await Console.In.ReadToEndAsync();
    }

    // The share of a core that one process takes.
    private static async Task<double> CpuAsync(NodeGroup nodes, TimeSpan time)
    {
        var before = Used();
        await Task.Delay(time);
        return Used() - before;

        double Used() => nodes.Processes.Average(node => node.Measure(one => one.TotalProcessorTime) / time);
    }

    private static void Add(
        AkkaConfigurationBuilder akka, string group, string server, string directory, string[] addresses,
        int slower) =>
        akka.WithRaftInSharedSystem(options =>
        {
            (options.Cluster, options.Group, options.Server) = ("groups", group, server);
            foreach (var (at, address) in addresses.Index()) options.Members[$"n{at + 1}"] = address;
            options.DataDirectory = directory;
            options.StateMachine = () => new KeyValueMachine();
            options.Tune = settings => settings with
            {
                HeartbeatInterval = settings.HeartbeatInterval * slower,
                ElectionTimeoutMin = settings.ElectionTimeoutMin * slower,
                ElectionTimeoutMax = settings.ElectionTimeoutMax * slower,
            };
        })
        .WithRaftClientInSharedSystem(options =>
        {
            (options.Cluster, options.Group) = ("groups", group);
            foreach (var address in addresses) options.Seeds.Add(address);
        });
}
