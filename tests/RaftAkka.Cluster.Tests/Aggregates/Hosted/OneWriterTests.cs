using Akka.Actor;
using Akka.Persistence;
using Microsoft.Extensions.DependencyInjection;
using RaftAkka.Cluster.Projections;
using RaftAkka.Persistence.Calls;
using RaftAkka.Testing;
using RaftAkka.Testing.Disks;

namespace RaftAkka.Cluster.Tests.Aggregates.Hosted;

/// <summary>An actor and a projection write to the id of the course "yoga".</summary>
[Needs(Need.RealTime | Need.Sockets)]
public sealed class OneWriterTests : IDisposable
{
    private readonly TempFolder _folder = new();

    [Fact]
    public async Task An_actor_cannot_write_to_the_id_of_an_aggregate()
    {
        await using var application = await StartAsync();
        await application.ClientOf<Course>().ExecuteAsync("yoga", new Book("ann"));

        var actor = application.System.ActorOf(Props.Create<Stranger>("course-yoga"));
        var failure = await actor.Ask<WriterConflictException>("note", Patience.Limit);

        Assert.StartsWith(
            "The persistence id \"course-yoga\" belongs to an aggregate", failure.Message,
            StringComparison.Ordinal);
        Assert.Single(await application.EventsAsync("course-yoga"));
    }

    [Fact]
    public async Task A_projection_stops_at_the_event_that_it_emits_to_the_id_of_an_aggregate()
    {
        await using var application = await StartAsync();
        foreach (var course in (string[])["judo", "yoga", "tango"])
            await application.ClientOf<Course>().ExecuteAsync(course, new Book("ann"));
        var projections = RaftProjections.Get(application.System);

        projections.Start("copies", (envelope, context) =>
        {
            context.Emit("copies", envelope.Event);
            if (envelope.PersistenceId == "course-yoga") context.Emit("course-judo", envelope.Event);
            return Task.CompletedTask;
        }, new ProjectionOptions { Workers = 1 });

        var failures = await Within.Eventually(
            "it fails", async () => (await projections.ListAsync()).SelectMany(one => one.Failures).ToList(),
            failures => failures is not []);
        Assert.Contains(
            "\"course-judo\", which belongs to an aggregate", Assert.Single(failures),
            StringComparison.Ordinal);
        Assert.Single(await application.EventsAsync("copies"));
        Assert.Single(await application.EventsAsync("course-judo"));
    }

    public void Dispose() => _folder.Dispose();

    private Task<AggregateApplication> StartAsync() => AggregateApplication.StartAsync(
        cluster => cluster.DataDirectory = _folder["data"],
        services => services.AddSingleton<Turnstile>().AddAggregate<Course>(
            "course", options => options.CallTimeout = Patience.Limit));

    private sealed class Stranger(string id) : UntypedPersistentActor
    {
        public override string PersistenceId => id;

        protected override void OnCommand(object message) => Persist(message, Sender.Tell);

        protected override void OnRecover(object message)
        {
        }

        protected override void OnPersistFailure(Exception cause, object @event, long sequenceNr) =>
            Sender.Tell(cause);
    }
}
