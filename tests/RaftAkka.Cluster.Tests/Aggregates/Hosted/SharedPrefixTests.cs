using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Cluster.Hosting;
using Akka.Cluster.Sharding;
using Akka.Event;
using Akka.Hosting;
using Microsoft.Extensions.DependencyInjection;
using RaftAkka.Cluster.Aggregates;
using RaftAkka.Cluster.Projections;
using RaftAkka.Persistence;
using RaftAkka.Testing;
using RaftAkka.Testing.Disks;
using RaftAkka.Tool.Up;

namespace RaftAkka.Cluster.Tests.Aggregates.Hosted;

/// <summary>The ids of courses begin with "less", so the course "on-7" has the id of the lesson 7.</summary>
[Needs(Need.RealTime | Need.Sockets)]
public sealed class SharedPrefixTests : IDisposable
{
    private const string Unrelated = "small groups";

    private readonly TempFolder _folder = new();
    private readonly string _server = $"127.0.0.1:{FreePorts.Find(1)[0]}";

    [Fact]
    public async Task An_entity_and_a_projection_under_the_prefix_get_one_warning_each()
    {
        await using var application = await StartAsync(Unrelated);
        var warnings = new ConcurrentQueue<string>();
        application.System.EventStream.Subscribe(
            application.System.ActorOf(Props.Create<Listener>(warnings)), typeof(Warning));
        var projections = RaftProjections.Get(application.System);
        projections.Start("copies", (envelope, context) =>
        {
            context.Emit($"copy-{envelope.PersistenceId}", envelope.Event);
            context.Emit("lessy", envelope.Event);
            return Task.CompletedTask;
        });

        await BookAsync(application, "7");
        await BookAsync(application, "8");
        await projections.WaitForEndAsync("copies", Patience.Limit);
        application.System.EventStream.Publish(new Warning("test", GetType(), "end"));

        await Within.Eventually("all is logged", () => warnings.Contains("end"));
        Assert.Equal(
            [
                "An entity of the region 'small groups' uses the persistence id \"lesson-7\"",
                "The projection 'copies' uses the persistence id \"lessy\"",
            ],
            warnings.Where(line => line.Contains("the prefix 'less'", StringComparison.Ordinal))
                .Select(line => line.Split(',')[0]));
    }

    [Theory]
    [InlineData(false), InlineData(true)]
    public async Task An_erase_through_any_instance_spares_an_entitys_events(bool hasStopped)
    {
        await using var first = await StartAsync(Unrelated);
        await BookAsync(first, "7 a/b");
        if (hasStopped) await StopAsync(first, "7 a/b");
        await using var second = await StartAsync(region: null, isServer: false);
        await second.ClientOf<Course>().QueryAsync("ready", new GetGuests());

        await AssertRefusedAsync(second, "7 a/b", Unrelated);
        await AssertRefusedAsync(first, "7 a/b", Unrelated);

        Assert.True(await RaftPersistence.Get(second.System).EraseAsync("lesson-7 a/b"));
    }

    [Fact]
    public async Task A_region_with_the_usual_name_is_asked_before_any_of_its_entities_has_run()
    {
        await using (var earlier = await StartAsync(Lesson.Region)) await BookAsync(earlier, "7");
        await using var application = await StartAsync(Lesson.Region);
        await application.ClientOf<Course>().QueryAsync("ready", new GetGuests());

        await AssertRefusedAsync(application, "7", Lesson.Region);
    }

    [Fact]
    public async Task An_id_that_the_aggregate_has_written_or_nobody_has_is_erased()
    {
        await using var application = await StartAsync(Lesson.Region);
        var courses = application.ClientOf<Course>();
        await BookAsync(application, "7");
        await courses.ExecuteAsync("on-8", new Book("bea"));

        await courses.EraseAsync("on-8");
        await courses.EraseAsync("on-9");

        Assert.Empty(await application.EventsAsync("lesson-8"));
        Assert.Single(await application.EventsAsync("lesson-7"));
    }

    public void Dispose() => _folder.Dispose();

    private static async Task AssertRefusedAsync(AggregateApplication caller, string lesson, string region)
    {
        var refusal = await Assert.ThrowsAsync<AggregateCallException>(
            () => caller.ClientOf<Course>().EraseAsync($"on-{lesson}"));

        Assert.Equal(AggregateFailure.Invalid, refusal.Failure);
        Assert.Contains($"belongs to the entity \"{region}/{lesson}\"", refusal.Message);
        Assert.Single(await caller.EventsAsync($"lesson-{lesson}"));
    }

    private static async Task StopAsync(AggregateApplication application, string lesson)
    {
        var found = await ActorRegistry.For(application.System).Get<Lesson>()
            .Ask<ActorIdentity>(new ShardingEnvelope(lesson, new Identify(null)), Patience.Limit);
        await found.Subject.GracefulStop(Patience.Limit);
    }

    private static Task<Seats> BookAsync(AggregateApplication application, string lesson) =>
        ActorRegistry.For(application.System).Get<Lesson>()
            .Ask<Seats>(new ShardingEnvelope(lesson, new Book("ann")), Patience.Limit);

    private Task<AggregateApplication> StartAsync(string? region, bool isServer = true) =>
        AggregateApplication.StartAsync(
            cluster =>
            {
                cluster.Servers.Add(_server);
                if (isServer) (cluster.DataDirectory, cluster.Address) = (_folder["data"], _server);
            },
            services => services.AddSingleton<Turnstile>().AddAggregate<Course>(
                "course", options => (options.IdPrefix, options.CallTimeout) = ("less", Patience.Limit)),
            akka =>
            {
                akka.AddHocon("akka { loglevel = WARNING, loggers = [] }", HoconAddMode.Prepend);
                if (region is not null)
                    akka.WithShardRegion<Lesson>(
                        region, id => Props.Create(() => new Lesson(id)),
                        HashCodeMessageExtractor.Create(3, _ => null), new ShardOptions());
            });

    private sealed class Listener(ConcurrentQueue<string> lines) : UntypedActor
    {
        protected override void OnReceive(object message) => lines.Enqueue($"{((Warning)message).Message}");
    }
}
