using System.Text;
using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using Akka.Persistence;
using Akka.Persistence.Journal;
using Akka.Persistence.Query;
using RaftAkka.Client;
using RaftAkka.Cluster.Projections;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Events;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Projections;
using RaftAkka.Persistence.Queries;
using RaftAkka.Persistence.Storage;
using RaftAkka.TestKit;

namespace RaftAkka.Cluster.Tests.Projections;

/// <summary>The projection "p" with one worker, on a simulated server without faults, in its time.</summary>
internal sealed class ProjectionStory(SimulatedUser user, ExtendedActorSystem system) : IDisposable
{
    public static readonly byte[] Name = "p"u8.ToArray();

    private readonly Payloads _payloads = new(system, null);
    private CancellationTokenSource _end = new();
    private int _handlers;

    public SimulatedUser User => user;

    public ProjectionClient Client { get; } = new(() => new JournalClient(user.Client));

    /// <summary>What has happened to the handlers, which have numbers from 1.</summary>
    public List<string> Steps { get; } = [];

    /// <summary>The workers' log, with each exception as a logger prints it.</summary>
    public List<(string Text, string? Exception)> Log { get; } = [];

    public IEnumerable<string> Warnings => Log.Select(line => line.Text);

    /// <summary>Runs when a handler is created, with its number.</summary>
    public Action<int> OnCreate { get; set; } = _ => { };

    /// <summary>Runs when a handler's scope is disposed, with its number.</summary>
    public Func<int, Task> OnDispose { get; set; } = _ => Task.CompletedTask;

    public static void Run(SerializingSystem serializers, Func<ProjectionStory, Task> tell)
    {
        Task? told = null;
        Simulator.Run(
            () => new JournalMachine(),
            cluster => cluster.AddUsers(1, async user =>
            {
                if (told is not null) await user.DelayAsync(TimeSpan.FromSeconds(10), user.Stopping);
                else await (told = TellAsync(user)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }),
            new SimulationOptions { Seeds = 1, Servers = 1, Faults = SimulatedFaults.None });
        told!.GetAwaiter().GetResult();

        async Task TellAsync(SimulatedUser user)
        {
            using var story = new ProjectionStory(user, serializers.System);
            await story.ExecuteAsync(new RegisterProjection(Name, default, Workers: 1));
            await tell(story);
        }
    }

    public ProjectionPlan PlanOf(
        Func<EventEnvelope, ProjectionContext, Task> handle, ProjectionOptions? options = null,
        IRaftClient? servers = null) =>
        new(
            "p", options ?? new(), () => Create(handle), new(() => new JournalClient(servers ?? user.Client)),
            _payloads, EventAdapters.Create(system, Config.Empty), new ListLog(Log))
        {
            Clock = user.Clock,
            Random = user.Random,
            DelayAsync = user.DelayAsync,
        };

    /// <summary>Starts a worker as in a process of its own, and gives it a second.</summary>
    public Task StartAsync(
        Func<EventEnvelope, ProjectionContext, Task> handle, ProjectionOptions? options = null) =>
        StartAsync(PlanOf(handle, options));

    public Task StartAsync(ProjectionPlan plan)
    {
        _ = new ProjectionWorker(plan, 0).RunAsync(_end.Token);
        return PassAsync(1);
    }

    /// <summary>Ends the workers that have been started, as a deploy does.</summary>
    public void StopWorkers()
    {
        Dispose();
        _end = new();
    }

    public async Task WriteAsync(string id, params object[] payloads)
    {
        var key = Encoding.UTF8.GetBytes(id);
        var highest = (await Client.Journal.ReadAsync(Source.Id, key, long.MaxValue, long.MaxValue, default))
            .Head;
        using var events = new Packer();
        new EventEncoder(_payloads, user.Clock.GetUtcNow).Write(
            events, payloads.Select((payload, at) => new Persistent(payload, highest + at + 1, id)));
        await ExecuteAsync(new WriteEvents(key, highest, events.ToArray()));
    }

    public Task ExecuteAsync(JournalCommand command) => Client.Journal.ExecuteAsync(command, default);

    public Task PassAsync(double seconds, CancellationToken token = default) =>
        user.DelayAsync(TimeSpan.FromSeconds(seconds), token);

    public Task<ProjectionStatus> StatusAsync() => Client.GetStatusAsync("p");

    public async Task<string> FailureAsync() => Assert.Single((await StatusAsync()).Failures);

    public Task<decimal> CountAsync() => Client.GetTotalAsync("p", "count");

    /// <summary>Pauses, gives the worker five seconds, and tells whether a pause succeeds then.</summary>
    public async Task<bool> TryPauseAsync()
    {
        await ExecuteAsync(new PauseProjection(Name));
        await PassAsync(5);
        try
        {
            await Client.PauseAsync("p", TimeSpan.Zero);
            return true;
        }
        catch (TimeoutException)
        {
            return false;
        }
    }

    public void Dispose()
    {
        _end.Cancel();
        _end.Dispose();
    }

    private (IProjectionHandler, IAsyncDisposable?) Create(
        Func<EventEnvelope, ProjectionContext, Task> handle)
    {
        OnCreate(++_handlers);
        var handler = new Handler(this, _handlers, handle);
        return (handler, handler);
    }

    private sealed class Handler(
        ProjectionStory story, int number, Func<EventEnvelope, ProjectionContext, Task> handle)
        : IProjectionHandler, IAsyncDisposable
    {
        public Task HandleAsync(EventEnvelope envelope, ProjectionContext context)
        {
            story.Steps.Add($"{number} gets {envelope.Event}");
            context.Add("count", 1);
            return handle(envelope, context);
        }

        public async ValueTask DisposeAsync()
        {
            await story.OnDispose(number);
            story.Steps.Add($"{number} is disposed");
        }
    }

    private sealed class ListLog(List<(string, string?)> lines)
        : LoggingAdapterBase(DefaultLogMessageFormatter.Instance)
    {
        public override bool IsDebugEnabled => false;

        public override bool IsInfoEnabled => false;

        public override bool IsWarningEnabled => true;

        public override bool IsErrorEnabled => true;

        protected override void NotifyLog(LogLevel logLevel, object message, Exception? cause = null) =>
            lines.Add(($"{message}", cause?.ToString()));
    }
}

/// <summary>An actor system that only lends its serializers.</summary>
public sealed class SerializingSystem : IDisposable
{
    public ExtendedActorSystem System { get; } =
        TimerlessSystem.Create("story", "akka { loglevel = OFF, stdout-loglevel = OFF }");

    public void Dispose() => System.Dispose();
}
