using System.Diagnostics;
using System.Text.Json.Nodes;
using System.Xml.Linq;
using RaftAkka.Testing;
using RaftAkka.Testing.Disks;
using RaftAkka.Views.Reading;

namespace RaftAkka.Persistence.Tests.Views;

/// <summary>Synchronous queries in a process whose environment fixes the limits of the thread pool.</summary>
public sealed class BlockedThreadsTests
{
    // By itself, the pool takes minutes to start so many threads.
    private const int Queries = 600;
    private const int Threads = 4;

    /// <summary>The child process. The answer is in the pool's queue behind all queries.</summary>
    public static int RunBurst()
    {
        var answer = new TaskCompletionSource<int>();
        var queries = Enumerable.Range(0, Queries).Select(_ => Task.Run(() =>
        {
            try
            {
                return BlockedThreads.Wait(answer.Task, Within.Deadline);
            }
            catch (LastThreadException)
            {
                return 0;
            }
        })).ToArray();
        ThreadPool.QueueUserWorkItem(_ => answer.SetResult(1));

        var answered = queries.Sum(query => query.Result);
        Console.WriteLine(answered == Queries ? "all" : answered > 0 ? "some" : "none");
        return 0;
    }

    /// <summary>A child process whose last thread answers the others' queries, and then runs one.</summary>
    public static int RunRelays()
    {
        var failure = Record.Exception(() =>
        {
            for (var round = 0; round < 100; round++) Relay();
        });
        Console.WriteLine(failure is null ? "answered" : failure.Message);
        return 0;
    }

    [Fact]
    public async Task All_are_answered_under_a_fixed_minimum() =>
        Assert.Equal("all", await RunChildAsync("burst", "DOTNET_ThreadPool_ForceMinWorkerThreads"));

    [Fact]
    public async Task Under_a_fixed_maximum_they_leave_a_thread_to_the_rest_of_the_process() =>
        Assert.Equal("some", await RunChildAsync("burst", "DOTNET_ThreadPool_ForceMaxWorkerThreads"));

    [Fact]
    public async Task The_last_thread_may_wait_once_another_query_has_its_answer() =>
        Assert.Equal("answered", await RunChildAsync("relay", "DOTNET_ThreadPool_ForceMaxWorkerThreads"));

    private static void Relay()
    {
        var (first, second) = (new TaskCompletionSource<int>(), new TaskCompletionSource<int>());
        using var begun = new CountdownEvent(Threads - 1);
        var others = Enumerable.Range(0, Threads - 1).Select(_ => Task.Run(() =>
        {
            begun.Signal();
            second.TrySetResult(BlockedThreads.Wait(first.Task, Within.Deadline));
        })).ToArray();
        begun.Wait();

        var last = Task.Run(() =>
        {
            first.SetResult(1);
            BlockedThreads.Wait(second.Task, Within.Deadline);
        });
        Task.WaitAll([last, .. others]);
    }

    private static async Task<string> RunChildAsync(string mode, string variable)
    {
        using var folder = new TempFolder();
        var (program, config) = (typeof(BlockedThreadsTests).Assembly.Location, folder["runtimeconfig.json"]);
        await File.WriteAllTextAsync(config, WithOptionsOfPackage(program));
        var start = new ProcessStartInfo("dotnet", ["exec", "--runtimeconfig", config, program, mode])
        {
            RedirectStandardOutput = true,
            Environment = { [variable] = $"{Threads}" },
        };
        using var child = Process.Start(start)!;
        try
        {
            return (await child.StandardOutput.ReadToEndAsync().WaitAsync(Within.Deadline)).Trim();
        }
        finally
        {
            child.Kill();
        }
    }

    // The other tests run without these options, as an application does that references the project.
    private static string WithOptionsOfPackage(string program)
    {
        var config = JsonNode.Parse(File.ReadAllText(Path.ChangeExtension(program, "runtimeconfig.json")))!;
        var targets = XDocument.Load(Path.Combine(AppContext.BaseDirectory, "RaftAkka.Views.targets"));
        foreach (var option in targets.Descendants("RuntimeHostConfigurationOption"))
            config["runtimeOptions"]!["configProperties"]![option.Attribute("Include")!.Value] =
                option.Attribute("Value")!.Value;
        return config.ToJsonString();
    }
}
