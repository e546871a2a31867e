using System.Diagnostics;
using System.Globalization;
using Akka.Actor;
using Akka.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using RaftAkka.Hosting;
using RaftAkka.Testing.Disks;
using RaftAkka.Tool.Up;

namespace RaftAkka.Benchmarks;

/// <summary>Three processes, each with a server and a client of every group, idle after one put.</summary>
internal static class GroupsRun
{
    /// <summary>The verb of the child processes.</summary>
    public const string NodeCommand = "groups-node";

    private const string Ready = "ready";

    private static readonly TimeSpan Settling = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan Measuring = TimeSpan.FromSeconds(10);

    public static async Task ShowAsync(int groups)
    {
        using var folder = new TempFolder();
        string[] addresses = [.. FreePorts.Find(3).Select(port => $"127.0.0.1:{port}")];
        var (program, clock) = (typeof(GroupsRun).Assembly.Location, Stopwatch.StartNew());
        List<Process> nodes = [.. Enumerable.Range(1, 3).Select(Start)];
        try
        {
            foreach (var node in nodes)
                while (await node.StandardOutput.ReadLineAsync() is var line and not Ready)
                    Console.Error.WriteLine(line ?? throw new InvalidOperationException("A node has ended."));
            var start = clock.Elapsed;
            await Task.Delay(Settling);
            var before = nodes.Sum(node => node.TotalProcessorTime.TotalSeconds);
            await Task.Delay(Measuring);
            nodes.ForEach(node => node.Refresh());

            var cpu = (nodes.Sum(node => node.TotalProcessorTime.TotalSeconds) - before) / nodes.Count;
            var files = new DirectoryInfo(folder["n1"]).GetFiles("*", SearchOption.AllDirectories);
            Console.WriteLine("| groups | threads | resident MiB | disk MiB | CPU of a core | start |");
            Console.WriteLine("|---:|---:|---:|---:|---:|---:|");
            Console.WriteLine(string.Create(CultureInfo.InvariantCulture,
                $"| {groups} | {nodes.Max(node => node.Threads.Count)} "
                + $"| {nodes.Max(node => node.WorkingSet64) >> 20} | {files.Sum(file => file.Length) >> 20} "
                + $"| {cpu / Measuring.TotalSeconds:P1} | {start.TotalSeconds:0} s |"));
        }
        finally
        {
            nodes.ForEach(node => node.Kill());
            foreach (var node in nodes) await node.WaitForExitAsync();
        }

        Process Start(int node) => Process.Start(new ProcessStartInfo(
            "dotnet",
            [program, NodeCommand, $"n{node}", folder.Path, $"{groups}", .. addresses])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
        })!;
    }

    /// <summary>Runs one of the processes, until its input ends.</summary>
    public static async Task ServeAsync(string[] words)
    {
        var (server, folder, addresses) = (words[0], words[1], words[3..]);
        var count = int.Parse(words[2], CultureInfo.InvariantCulture);
        string[] groups = [.. Enumerable.Range(1, count).Select(number => $"g{number}")];
        var builder = Host.CreateEmptyApplicationBuilder(settings: null);
        builder.Services.AddAkka("groups", akka =>
        {
            akka.AddHocon("akka.loglevel = ERROR", HoconAddMode.Prepend);
            akka.AddHocon(ReferenceConfig.Default, HoconAddMode.Append);
            foreach (var group in groups)
                Add(akka, group, server, Path.Combine(folder, server, group), addresses);
        });
        using var host = builder.Build();
        await host.StartAsync();

        var system = host.Services.GetRequiredService<ActorSystem>();
        await Task.WhenAll(groups.Select(group =>
            new KeyValueClient(system.GetRaftClient(group)).PutAsync(server, "1", TimeSpan.FromMinutes(2))));
        Console.WriteLine(Ready);
        await Console.In.ReadToEndAsync();
    }

    private static void Add(
        AkkaConfigurationBuilder akka, string group, string server, string directory, string[] addresses) =>
        akka.WithRaftInSharedSystem(options =>
        {
            (options.Cluster, options.Group, options.Server) = ("groups", group, server);
            foreach (var (at, address) in addresses.Index()) options.Members[$"n{at + 1}"] = address;
            options.DataDirectory = directory;
            options.StateMachine = () => new KeyValueMachine();
        })
        .WithRaftClientInSharedSystem(options =>
        {
            (options.Cluster, options.Group) = ("groups", group);
            foreach (var address in addresses) options.Seeds.Add(address);
        });
}
