using Akka.Actor;
using RaftAkka.JournalTesting;
using RaftAkka.Testing.Disks;
using RaftAkka.Testing.Harness;
using RaftAkka.Views.Reading;
using static RaftAkka.JournalTesting.DiaryApplication;

namespace RaftAkka.Persistence.Tests.Views;

/// <summary>Synchronous queries in a process whose thread pool has limits.</summary>
[Needs(Need.Processes)]
public sealed class BlockedThreadsTests : IDisposable
{
    private const string FixedMinimum = "DOTNET_ThreadPool_ForceMinWorkerThreads";
    private const string FixedMaximum = "DOTNET_ThreadPool_ForceMaxWorkerThreads";

    // By itself, the pool takes minutes to start so many threads.
    private const int Queries = 600;
    private const int Threads = 4;
    private const int StarvedQueries = 9;

    private static readonly TimeSpan StarvedTime = TimeSpan.FromSeconds(4);

    private readonly TempFolder _folder = new();

    /// <summary>
    /// A child process whose pool runs nothing while a query waits for two events. If a task ends just while
    /// an <c>await</c> registers with it, .NET continues on the pool, which happens to one such query in a
    /// hundred. A step that needs the pool by design holds up all of them.
    /// </summary>
    public static int RunStarved(string directory)
    {
        var copy = new LedgerCopy(At($"{directory}/journal"), $"{directory}/views").Start();
        copy.Views.WaitForEndAsync(LedgerCopy.Name, Patience.Limit).Wait();
        var diary = copy.Application.Open("a");

        var answered = Enumerable.Range(1, StarvedQueries)
            .Count(round => AnswersWithoutPool(copy, diary, total: 3 * round));
        Console.WriteLine(answered > StarvedQueries / 2 ? "most" : $"only {answered}");
        return 0;
    }

    /// <summary>A child process. The answer needs the pool, and is in its queue behind all queries.</summary>
    /// <param name="gap">
    /// Unless it is zero, each thread begins with a query that times out this much later than the one before.
    /// The next queries then turn slow one by one.
    /// </param>
    public static int RunBurst(TimeSpan gap)
    {
        var answer = new TaskCompletionSource<int>();
        var queries = Enumerable.Range(0, Queries).Select(number => Task.Run(() =>
        {
            try
            {
                if (number < Threads && gap > TimeSpan.Zero)
                    Assert.Throws<TimeoutException>(() => BlockedThreads.Wait(answer.Task, number * gap));
                return BlockedThreads.Wait(answer.Task, Patience.Limit);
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

    /// <summary>A child process with a few more slow queries than threads. Prints how they end.</summary>
    public static int RunFew()
    {
        var never = new TaskCompletionSource<int>().Task;
        var queries = Enumerable.Range(0, 15).Select(_ => Task.Run(
            () => Record.Exception(() => BlockedThreads.Wait(never, TimeSpan.FromSeconds(0.6))))).ToArray();
        Console.WriteLine(string.Join(' ', queries.Select(query => query.Result?.GetType().Name).Distinct()));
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
    [Needs(Need.LongRun)]
    public async Task The_client_the_server_and_the_view_answer_without_a_thread_of_the_pool() =>
        Assert.Equal("most", await RunChildAsync(FixedMaximum, "starved", _folder.Path));

    [Theory]
    [InlineData(FixedMinimum), InlineData(FixedMaximum)]
    public async Task Slow_queries_leave_a_thread_to_the_rest_of_the_process(string limit) =>
        Assert.Equal("some", await RunChildAsync(limit, "burst"));

    [Fact]
    public async Task Queries_that_turn_slow_one_by_one_leave_a_thread_too() =>
        Assert.Equal("some", await RunChildAsync(FixedMaximum, "staggered"));

    [Fact]
    public async Task A_fixed_minimum_refuses_no_query_while_the_pool_keeps_up_by_itself() =>
        Assert.Equal(nameof(TimeoutException), await RunChildAsync(FixedMinimum, "few"));

    [Fact]
    public async Task The_last_thread_may_wait_once_another_query_has_its_answer() =>
        Assert.Equal("answered", await RunChildAsync(FixedMaximum, "relay"));

    [Theory]
    [InlineData("0::/pod/app", "", "unlimited", 30L), InlineData("8:pids:/pod/app", "pids", "unlimited", 30L)]
    [InlineData("0::/pod/app", "", "25", 5L), InlineData("1:cpu:/pod/app", "cpu", "unlimited", null)]
    public void The_tightest_limit_of_the_system_counts(
        string group, string controller, string processes, long? free)
    {
        Write("proc/self/cgroup", group);
        Write("proc/self/limits", $"Max open files   8   8   files\nMax processes   {processes}   90");
        Write("proc/self/status", "Name:\tapp\nThreads:\t20");
        Write($"sys/fs/cgroup/{controller}/pod/app/pids.max", "max");
        Write($"sys/fs/cgroup/{controller}/pod/app/pids.current", "20");
        Write($"sys/fs/cgroup/{controller}/pod/pids.max", "100");
        Write($"sys/fs/cgroup/{controller}/pod/pids.current", "70");

        Assert.Equal(free, new ThreadLimits(_folder.Path).Free());
    }

    public void Dispose() => _folder.Dispose();

    private static bool AnswersWithoutPool(LedgerCopy copy, IActorRef diary, int total)
    {
        var (entered, release) = (new TaskCompletionSource(), new TaskCompletionSource());
        copy.Handler.After = (_, _) => entered.TrySetResult() ? release.Task : Task.CompletedTask;
        SendAsync(diary, new Booked(1)).Wait();
        entered.Task.Wait();
        SendAsync(diary, new Booked(2)).Wait();

        var freed = new TaskCompletionSource();
        BlockPoolUntil(freed.Task);
        var query = Task.Factory.StartNew(
            () =>
            {
                release.SetResult();
                using var ledger = copy.Open();
                return ledger.Sums.Single().Total;
            },
            CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
        var isAnswered = query.Wait(StarvedTime);
        freed.SetResult();

        Assert.Equal(total, query.Result);
        return isAnswered;
    }

    private static void BlockPoolUntil(Task end)
    {
        var blocked = new CountdownEvent(Threads);
        for (var thread = 0; thread < Threads; thread++)
            ThreadPool.QueueUserWorkItem(_ =>
            {
                blocked.Signal();
                end.Wait();
            });
        blocked.Wait();
    }

    private static void Relay()
    {
        var (first, second) = (new TaskCompletionSource<int>(), new TaskCompletionSource<int>());
        using var begun = new CountdownEvent(Threads - 1);
        var others = Enumerable.Range(0, Threads - 1).Select(_ => Task.Run(() =>
        {
            begun.Signal();
            second.TrySetResult(BlockedThreads.Wait(first.Task, Patience.Limit));
        })).ToArray();
        begun.Wait();

        var last = Task.Run(() =>
        {
            first.SetResult(1);
            BlockedThreads.Wait(second.Task, Patience.Limit);
        });
        Task.WaitAll([last, .. others]);
    }

    private static async Task<string> RunChildAsync(string variable, params string[] arguments)
    {
        var program = typeof(BlockedThreadsTests).Assembly.Location;
        using var child = new ChildProcess(
            new Launch(["dotnet", program, .. arguments]) { Variables = { [variable] = $"{Threads}" } });
        return await child.FirstLineAsync();
    }

    private void Write(string file, string text)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(_folder[file])!);
        File.WriteAllText(_folder[file], text);
    }
}
