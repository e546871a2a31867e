using Akka.Actor;
using Akka.Hosting;
using Akka.Persistence.Query;
using Akka.Streams;
using Akka.Streams.Dsl;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using RaftAkka.Cluster.Aggregates;
using RaftAkka.Cluster.Projections;
using RaftAkka.Testing.Disks;
using LogLevel = Microsoft.Extensions.Logging.LogLevel;

namespace RaftAkka.Cluster.Tests.Aggregates.Hosted;

/// <summary>What an application is told around its start, and the time of its events in a test.</summary>
[Needs(Need.RealTime | Need.Sockets)]
public sealed class StartAndClockTests : IDisposable
{
    private readonly TempFolder _folder = new();

    [Fact]
    public async Task A_call_before_the_start_of_the_host_says_early_what_it_waits_for()
    {
        using var log = new FirstWarning();
        using var stop = new CancellationTokenSource();
        await using var services = new ServiceCollection().AddLogging(logging => logging.AddProvider(log))
            .AddAggregate<Desk>("desk", options => options.CallTimeout = Patience.Limit)
            .BuildServiceProvider();

        var seeding = services.GetRequiredService<IAggregateClient<Desk>>()
            .ExecuteAsync("a", new Trade(Side.Buy), cancellationToken: stop.Token);

        Assert.Same(log.Line, await Task.WhenAny(log.Line, seeding));
        Assert.Contains("await app.StartAsync()", await log.Line, StringComparison.Ordinal);
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => seeding);
    }

    [Fact]
    public async Task Events_have_the_time_of_the_test_once_that_is_ahead()
    {
        await using var application = await StartAsync();
        var (system, start) = (application.System, TimeProvider.System.GetUtcNow());
        await application.ClientOf<Desk>().ExecuteAsync("today", new Trade(Side.Buy));

        await application.Kit.AdvanceAsync(TimeSpan.FromDays(3));
        await application.ClientOf<Desk>().ExecuteAsync("later", new Trade(Side.Buy));
        await system.ActorOf(Props.Create(() => new Lesson("later")))
            .Ask<Seats>(new Book("ann"), Patience.Limit);
        RaftProjections.Get(system).Start("copies", (envelope, context) =>
        {
            if (envelope.PersistenceId == "desk-later") context.Emit("copy", envelope.Event);
            return Task.CompletedTask;
        });

        var times = await application.Queries.AllEvents(Offset.NoOffset()).Take(4)
            .Select(stored => stored.Timestamp).RunWith(Sink.Seq<long>(), system.Materializer());
        Assert.InRange(times[0], start.UtcTicks, start.AddDays(1).UtcTicks);
        Assert.All(times.Skip(1), time => Assert.Equal(application.Kit.Now.UtcTicks, time));
    }

    public void Dispose() => _folder.Dispose();

    private Task<AggregateApplication> StartAsync(Action<AkkaConfigurationBuilder>? configure = null) =>
        AggregateApplication.StartAsync(
            cluster => cluster.DataDirectory = _folder.Path,
            services => services.AddAggregate<Desk>("desk", options => options.CallTimeout = Patience.Limit),
            configure);

    internal sealed class Side
    {
        public static readonly Side Buy = new();
        public static readonly Side Sell = new();

        private Side()
        {
        }
    }

    internal sealed record Trade(Side Side) : ICommand;

    private sealed class Desk : Aggregate<Seats>
    {
        public Desk() : base(new Seats([]))
        {
            Handle<Trade>((_, _) => Store(new Arrival("ann")));
        }

        protected override Seats Apply(Seats state, object stored) => state;
    }

    private sealed class FirstWarning : ILoggerProvider, ILogger
    {
        private readonly TaskCompletionSource<string> _line =
            new(TaskCreationOptions.RunContinuationsAsynchronously);

        public Task<string> Line => _line.Task;

        public ILogger CreateLogger(string categoryName) => this;

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => logLevel == LogLevel.Warning;

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception,
            Func<TState, Exception?, string> formatter) => _line.TrySetResult(formatter(state, exception));

        public void Dispose()
        {
        }
    }
}
