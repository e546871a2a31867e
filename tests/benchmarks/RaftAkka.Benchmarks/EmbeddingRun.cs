using System.Diagnostics;
using Akka.Actor;
using Akka.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using RaftAkka.Client;
using RaftAkka.Hosting;
using RaftAkka.Protocol;
using RaftAkka.Tool.Up;
using RaftAkka.Typed;

namespace RaftAkka.Benchmarks;

/// <summary>What actor systems of Raft's own, and typed commands, add to a call: one server and one caller in this process.</summary>
internal static class EmbeddingRun
{
    public static async Task ShowAsync(int seconds)
    {
        Console.WriteLine("| hosted by | machine | call | median µs | CPU µs | allocated bytes |\n|---|---|---|---|---|---|");
        foreach (var (isShared, isTyped) in new[] { (true, false), (false, false), (false, true) })
        {
            var directory = Directory.CreateTempSubdirectory("raftakka-embedding-");
            try
            {
                await ShowAsync(isShared, isTyped, directory.FullName, TimeSpan.FromSeconds(seconds));
            }
            finally
            {
                directory.Delete(recursive: true);
            }
        }
    }

    private static async Task ShowAsync(bool isShared, bool isTyped, string directory, TimeSpan duration)
    {
        using var host = Build(isShared, () => isTyped ? new TypedRegister() : new KeyValueMachine(), directory);
        await host.StartAsync();
        var client = host.Services.GetService<IRaftClient>() ?? host.Services.GetRequiredService<ActorSystem>().GetRaftClient();
        var (store, register) = (new KeyValueClient(client), new StateMachineClient<SetText, bool>(client));

        await RowAsync("command", () => isTyped ? register.ExecuteAsync(new SetText("a", "value")) : store.PutAsync("a", "value"));
        await RowAsync("query", () => isTyped ? register.QueryAsync(new GetText("a")) : store.GetAsync("a"));
        await host.StopAsync();

        async Task RowAsync(string name, Func<Task> call)
        {
            await MeasureAsync(call, duration);   // The first round compiles the code.
            var figures = await MeasureAsync(call, duration);
            Console.WriteLine($"| {(isShared ? "shared system" : "AddRaft")} | {(isTyped ? "typed" : "bytes")} | {name} | {figures} |");
        }
    }

    private static async Task<string> MeasureAsync(Func<Task> call, TimeSpan duration)
    {
        var latencies = new List<double>(capacity: 1_000_000);
        var (cpu, allocated) = (Environment.CpuUsage.TotalTime, GC.GetTotalAllocatedBytes(precise: true));
        for (var watch = Stopwatch.StartNew(); watch.Elapsed < duration || latencies.Count == 0;)
        {
            var start = watch.Elapsed;
            await call();
            latencies.Add((watch.Elapsed - start).TotalMicroseconds);
        }

        (cpu, allocated) = (Environment.CpuUsage.TotalTime - cpu, GC.GetTotalAllocatedBytes(precise: true) - allocated);
        latencies.Sort();
        return $"{latencies[latencies.Count / 2]:0} | {cpu.TotalMicroseconds / latencies.Count:0} | {allocated / latencies.Count}";
    }

    private static IHost Build(bool isShared, Func<IStateMachine> machine, string directory)
    {
        var address = $"127.0.0.1:{FreePorts.Find(1)[0]}";
        var builder = Host.CreateEmptyApplicationBuilder(settings: null);
        if (isShared) builder.Services.AddAkka("app", InSharedSystem);
        else builder.Services.AddRaft(Server);
        return builder.Build();

        void Server(RaftOptions raft)
        {
            (raft.Cluster, raft.Server, raft.Members["n1"]) = ("app", "n1", address);
            (raft.DataDirectory, raft.StateMachine) = (directory, machine);
        }

        void InSharedSystem(AkkaConfigurationBuilder akka) => akka
            .AddHocon("akka { loglevel = ERROR, stdout-loglevel = ERROR }", HoconAddMode.Append)
            .AddHocon(ReferenceConfig.Default, HoconAddMode.Append)
            .WithRaftInSharedSystem(Server)
            .WithRaftClientInSharedSystem(client =>
            {
                client.Cluster = "app";
                client.Seeds.Add(address);
            });
    }

    private sealed record SetText(string Key, string Text);

    private sealed record GetText(string Key) : IQuery<string>;

    private sealed class TypedRegister() : StateMachine<Dictionary<string, string>, SetText, bool>([]), IQueryHandler<GetText, string>
    {
        public override bool Apply(SetText command, CommandContext context)
        {
            State[command.Key] = command.Text;
            return true;
        }

        public string Query(GetText query) => State[query.Key];
    }
}
