using Akka.Actor;
using Akka.Cluster.Hosting;
using Akka.Cluster.Sharding;
using Akka.Hosting;
using Akka.Persistence.Query;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using RaftAkka.Cluster.Aggregates;
using RaftAkka.Cluster.Aggregates.Overload;
using RaftAkka.Cluster.Aggregates.Sharding;
using RaftAkka.Cluster.Reminders;
using RaftAkka.JournalTesting;
using RaftAkka.Persistence;
using RaftAkka.Testing;

namespace RaftAkka.Cluster.Tests.Aggregates.Hosted;

[Needs(Need.RealTime | Need.Sockets)]
public sealed class HostedAggregateTests : IDisposable
{
    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("raftakka-");
    private readonly Turnstile _turnstile = new();

    [Fact]
    public async Task Events_are_ordinary_ones_and_an_erase_frees_the_id_but_not_its_keys()
    {
        await using var application = await StartAsync();
        var courses = application.ClientOf<Course>();

        Assert.Equal(1, await courses.ExecuteAsync("yoga", new Book("ann"), "key-1"));
        Assert.Equal(2, await courses.ExecuteAsync("yoga", new Book("bea")));
        Assert.Equal(1, await courses.ExecuteAsync("yoga", new Book("ann"), "key-1"));
        Assert.Equal(
            [new SeatBooked("ann"), new SeatBooked("bea")], await application.EventsAsync("course-yoga"));
        var tagged = application.Queries.CurrentEventsByTag("guest-bea", Offset.NoOffset());
        Assert.Equal([new SeatBooked("bea")], await application.ReadAsync(tagged));

        await courses.ExecuteAsync("yoga", new BookLater("cy"));
        await courses.EraseAsync("yoga");
        await application.Kit.RunRemindersAsync(TimeSpan.FromDays(2));

        Assert.Empty(await courses.QueryAsync("yoga", new GetGuests()));
        var reused = await Assert.ThrowsAsync<AggregateCallException>(
            () => courses.ExecuteAsync("yoga", new Book("di"), "key-1"));
        Assert.Equal(AggregateFailure.DoneWithoutAnswer, reused.Failure);
        Assert.Equal(1, await courses.ExecuteAsync("yoga", new Book("di"), "key-2"));
        Assert.Equal(HealthStatus.Healthy, (await application.HealthAsync()).Status);
    }

    [Theory]
    [InlineData("course", "course-"), InlineData("courses", "course-"), InlineData("classes", "c:")]
    public async Task A_forced_erase_by_persistence_id_drops_what_others_sent(string region, string prefix)
    {
        await using var application = await StartAsync(options =>
            (options.Region, options.IdPrefix, options.FailEraseIfMessagesPending) = (region, prefix, false));
        var (courses, reminders) = (application.ClientOf<Course>(), RaftReminders.Get(application.System));
        foreach (var id in (string[])["hot-yoga", "judo"])
        {
            await courses.ExecuteAsync(id, new Book("ann"));
            await reminders.ScheduleAsync(
                Recipient.Entity(region, id), "guest", new Arrival("bea"), TimeSpan.FromDays(1));
        }

        // Its handler throws, so this message is still pending at the erase.
        await courses.ExecuteAsync("judo", new Pass(region, "hot-yoga", Course.Unwelcome));

        Assert.True(await RaftPersistence.Get(application.System).EraseAsync($"{prefix}hot-yoga"));

        Assert.Empty(await reminders.ListAsync(Recipient.Entity(region, "hot-yoga")).ToListAsync());
        await application.Kit.RunRemindersAsync(TimeSpan.FromDays(2));
        Assert.Empty(await courses.QueryAsync("hot-yoga", new GetGuests()));
        Assert.Equal(["ann", "bea"], await courses.QueryAsync("judo", new GetGuests()));
    }

    [Fact]
    public async Task No_id_and_no_blocked_thread_disturbs_a_neighbour_or_a_query()
    {
        await using var application = await StartAsync(options => options.Shards = 1);
        var courses = application.ClientOf<Course>();
        await courses.ExecuteAsync("yoga", new Book("ann"));
        var blocked = courses.ExecuteAsync("yoga", new Block());
        await _turnstile.Entered.Task.WaitAsync(Patience.Limit);

        string[] ids = ["HandOffStopper", "aonmlqaqcy", "a/b", "$x", ".", "\0", new('ä', 128)];
        foreach (var id in ids) await courses.ExecuteAsync(id, new Pass("course", id, "bea"));
        await application.Kit.RunRemindersAsync();

        foreach (var id in ids) Assert.Equal(["bea"], await courses.QueryAsync(id, new GetGuests()));
        Assert.Equal(["ann"], await courses.QueryAsync("yoga", new GetGuests()));
        _turnstile.Released.SetResult();
        await blocked;
    }

    [Fact]
    public async Task An_erase_counts_among_the_open_calls()
    {
        await using var application = await StartAsync();
        var courses = application.ClientOf<Course>();
        await courses.ExecuteAsync("yoga", new Book("ann"));
        await courses.EraseAsync("judo");
        var region = (await application.Services.GetRequiredService<AggregateHost>().Regions)[typeof(Course)];
        var hold = new TaskCompletionSource();
        var open = Enumerable.Range(0, RequestBudget.CallsMax)
            .Select(_ => region.Caller.CountAsync("An erase", () => hold.Task)).ToList();

        var refusal = await Assert.ThrowsAsync<AggregateCallException>(() => courses.EraseAsync("yoga"));

        Assert.Equal(AggregateFailure.Overloaded, refusal.Failure);
        hold.SetResult();
        await Task.WhenAll(open);
        Assert.Equal(["ann"], await courses.QueryAsync("yoga", new GetGuests()));
    }

    [Fact]
    public async Task Health_names_a_hanging_handler_and_a_failing_message_with_its_exception()
    {
        await using var application = await StartAsync();
        var courses = application.ClientOf<Course>();
        var blocked = courses.ExecuteAsync("yoga", new Block());
        await courses.ExecuteAsync("judo", new Pass("course", "polo", Course.Unwelcome));
        await application.Kit.AdvanceAsync(TimeSpan.Zero);

        var health = await Within.Eventually(
            "both are named", application.HealthAsync,
            report => report.Description is { } text && text.Contains("\"yoga\"", StringComparison.Ordinal)
                && text.Contains("\"polo\"", StringComparison.Ordinal));

        Assert.Equal(HealthStatus.Degraded, health.Status);
        Assert.Matches("handler of Block at the course \"yoga\" has run for", health.Description);
        Assert.Matches("\"polo\" cannot handle the Arrival.*IOException: No mail", health.Description);
        _turnstile.Released.SetResult();
        await blocked;
    }

    [Fact]
    public async Task It_exchanges_messages_with_an_entity()
    {
        await using var application = await StartAsync(configure: AddLessons);
        var courses = application.ClientOf<Course>();

        await courses.ExecuteAsync("yoga", new Pass(Lesson.Region, "yoga", "ann"));
        await application.Kit.RunRemindersAsync();
        await courses.ExecuteAsync("yoga", new Pass(Lesson.Region, "yoga", "bea"));
        await application.Kit.RunRemindersAsync();

        Assert.Equal(["ann", "bea"], await courses.QueryAsync("yoga", new GetGuests()));
    }

    [Fact]
    public async Task It_takes_over_an_entitys_events_keys_and_reminders_once_that_has_stopped()
    {
        await using (var mixed = await StartAsync(TakeOver, AddLessons))
        {
            var lessons = ActorRegistry.For(mixed.System).Get<Lesson>();
            await lessons.Ask<Seats>(To(new Book("ann")), Patience.Limit);
            await lessons.Ask<string>(To(new Trim()), Patience.Limit);
            await lessons.Ask<Seats>(To(new BookLater("di")), Patience.Limit);
            await EntityWrites.StoreAsync(mixed.System, "lesson-yoga", known: 2, "k", new SeatBooked("bea"));

            var refusal = await Assert.ThrowsAsync<AggregateCallException>(
                () => mixed.ClientOf<Course>().ExecuteAsync("yoga", new Book("cy")));
            Assert.Equal(AggregateFailure.Unavailable, refusal.Failure);
            Assert.Contains("has the shard region 'lessons'", refusal.Message, StringComparison.Ordinal);
            Assert.Equal(HealthStatus.Degraded, (await mixed.HealthAsync()).Status);
        }

        await using var application = await StartAsync(TakeOver);
        var courses = application.ClientOf<Course>();
        var retry = await Assert.ThrowsAsync<AggregateCallException>(
            () => courses.ExecuteAsync("yoga", new Book("bea"), "k"));
        await courses.ExecuteAsync("yoga", new Book("cy"));
        await application.Kit.RunRemindersAsync(TimeSpan.FromDays(2));

        Assert.Equal(AggregateFailure.DoneWithoutAnswer, retry.Failure);
        Assert.Equal(
            ["ann", "waiting", "bea", "cy", "di"], await courses.QueryAsync("yoga", new GetGuests()));

        static void TakeOver(AggregateOptions options) =>
            (options.Region, options.IdPrefix) = (Lesson.Region, "lesson-");

        static ShardingEnvelope To(object command) => new("yoga", command);
    }

    public void Dispose()
    {
        _turnstile.Released.TrySetResult();
        _directory.Delete(recursive: true);
    }

    private static void AddLessons(AkkaConfigurationBuilder akka) => akka.WithShardRegion<Lesson>(
        Lesson.Region, id => Props.Create(() => new Lesson(id)),
        HashCodeMessageExtractor.Create(3, _ => null),
        new ShardOptions());

    private Task<AggregateApplication> StartAsync(
        Action<AggregateOptions>? change = null, Action<AkkaConfigurationBuilder>? configure = null) =>
        AggregateApplication.StartAsync(
            cluster => cluster.DataDirectory = _directory.FullName,
            services => services.AddSingleton(_turnstile).AddAggregate<Course>("course", options =>
            {
                options.CallTimeout = options.HandlerTimeout = Patience.Limit;
                change?.Invoke(options);
            }),
            configure);
}
