using System.Runtime.Serialization;
using System.Text.Json.Nodes;
using Akka.Actor;
using Akka.Hosting;
using Akka.Persistence;
using Akka.Persistence.Journal;
using Akka.Persistence.Query;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using RaftAkka.JournalTesting;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Mending;
using RaftAkka.Persistence.Tests.Views;
using RaftAkka.Testing.Disks;
using RaftAkka.Views;
using static RaftAkka.JournalTesting.DiaryApplication;

namespace RaftAkka.Persistence.Tests.Unreadable;

/// <summary>The journal has events that an earlier release has stored without reading them back.</summary>
[Needs(Need.RealTime)]
public sealed class EventMenderTests : IDisposable
{
    private readonly TempFolder _folder = new();

    [Fact]
    public async Task Actors_queries_and_views_get_the_same_mended_events()
    {
        await using var application = StartWith(Mend);
        await application.WriteAsync(
            "a", new Booked(1), Broken("20"), Broken("none"), Broken("adapt"), Broken("none"));
        object[] mended = [new Booked(1), new Booked(20), new Booked(300)];
        var queries = application.Queries;

        Assert.Equal(mended, await application.RecoverAsync("a"));
        foreach (var query in new[]
        {
            queries.CurrentAllEvents(), queries.CurrentEventsByPersistenceId("a", 0, long.MaxValue),
            queries.EventsByPersistenceId("a", 0, 5),
        })
        {
            var found = await application.AllAsync(query);
            Assert.Equal(mended, found.Select(envelope => envelope.Event));
            Assert.Equal([1, 2, 4], found.Select(envelope => envelope.SequenceNr));
            Assert.Equal([1, 2, 4], found.Select(envelope => ((Sequence)envelope.Offset).Value));
        }

        var tagged = await application.AllAsync(queries.CurrentEventsByTag("broken"));
        Assert.Equal(mended[1..], tagged.Select(envelope => envelope.Event));
        Assert.All(tagged, envelope => Assert.Equal(["broken"], envelope.Tags));

        // The view has not named the stored class, and its last event is none.
        var options = LedgerCopy.Options;
        options.EventTypes = [typeof(Booked)];
        await using var sums = RaftViews.Get(application.System)
            .Start<SumBook, Bookkeeper>("sums", _folder["views"], options).CreateDbContext();
        Assert.Equal("a=321", await sums.ShowAsync());
    }

    [Fact]
    public async Task An_event_that_is_mended_to_none_keeps_its_number()
    {
        await using var application = StartWith(Mend);
        await application.WriteAsync("a", "first", Broken("none"), "third", Broken("none"));

        Assert.Equal(["first"], await RecoverAsync(new(SnapshotSelectionCriteria.None, 9, replayMax: 2)));
        Assert.Equal(["first", "third"], await RecoverAsync(new(SnapshotSelectionCriteria.None, 9, 3)));
        Assert.Equal(["first"], await RecoverAsync(new(SnapshotSelectionCriteria.None, toSequenceNr: 2)));
        Assert.Equal(5L, await application.WriteAsync("a", "fifth"));

        Task<object[]> RecoverAsync(Recovery recovery) => application.System
            .ActorOf(Props.Create(() => new Diary("a", recovery)))
            .Ask<object[]>(new Diary.Show(), Patience.Limit);
    }

    [Theory]
    [InlineData(false, "1", "or mends it with WithEventMender.")]
    [InlineData(true, "unknown", "or whose event mender knows it.")]
    [InlineData(true, "no number", "The event mender has thrown FormatException")]
    public async Task An_event_that_is_not_mended_is_named_with_the_cure(
        bool hasMender, string label, string text)
    {
        await using var application = StartWith(hasMender ? Mend : null);
        await application.WriteAsync("a", "first", Broken(label));
        var failures = new Contract.Probe(application.System);
        application.System.EventStream.Subscribe(failures.Ref, typeof(SerializationException));

        application.Open("a");
        var ofActor = Assert.IsType<SerializationException>(await failures.NextAsync());
        var ofQuery = await Assert.ThrowsAsync<UnreadableEventException>(
            () => application.AllAsync(application.Queries.CurrentAllEvents()));

        Assert.StartsWith("Event 2 of \"a\" cannot be", ofActor.Message, StringComparison.Ordinal);
        Assert.Contains("number 2 of \"a\"", ofQuery.Message, StringComparison.Ordinal);
        Assert.Contains(text, ofActor.Message, StringComparison.Ordinal);
        Assert.Contains(text, ofQuery.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_hosted_release_mends_what_the_release_before_it_has_stored()
    {
        await using (var before = StartWith(mend: null)) await before.WriteAsync("a", Broken("20"));
        var builder = Host.CreateEmptyApplicationBuilder(settings: null);
        builder.Services.AddAkka("diaries", akka => akka
            .AddHocon("akka.loglevel = OFF", HoconAddMode.Prepend)
            .AddHocon(DiaryApplication.Limits, HoconAddMode.Append)
            .WithRaftPersistence(_folder["journal"]).WithEventMender(Mend));
        using var host = builder.Build();
        await host.StartAsync();
        var application = new DiaryApplication(host.Services.GetRequiredService<ActorSystem>());

        var recovered = await application.RecoverAsync("a");
        await host.StopAsync();

        Assert.Equal([new Booked(20)], recovered);
    }

    [Fact]
    public void A_second_mender_is_refused()
    {
        var builder = new AkkaConfigurationBuilder(new ServiceCollection(), "shop").WithEventMender(Mend);

        Assert.Throws<InvalidOperationException>(() => builder.WithEventMender(_ => null));
    }

    public void Dispose() => _folder.Dispose();

    private static Tagged Broken(string label) => new(new Placed([label]), ["broken"]);

    private static object? Mend(UnreadableEvent unreadable)
    {
        Assert.Equal(("a", 1), (unreadable.PersistenceId, unreadable.SerializerId));
        Assert.Equal(typeof(Placed), Type.GetType(unreadable.Manifest));
        return (string)JsonNode.Parse(unreadable.Bytes.Span)!["Labels"]!["$values"]![0]! switch
        {
            "none" => null,
            "unknown" => throw unreadable.Error,
            "adapt" => new Hundreds(3),
            var amount => new Booked(int.Parse(amount, provider: null)),
        };
    }

    private DiaryApplication StartWith(Func<UnreadableEvent, object?>? mend) => Start(
        $$"""
        {{At(_folder["journal"])}}
        read-back = off
        event-adapters.hundreds = "{{typeof(Multiplier).AssemblyQualifiedName}}"
        event-adapter-bindings { "{{typeof(Hundreds).AssemblyQualifiedName}}" = hundreds }
        """,
        setup: mend is null ? null : new EventMenderSetup(mend));

    private sealed record Hundreds(int Count);

    private sealed class Multiplier : IReadEventAdapter
    {
        public IEventSequence FromJournal(object evt, string manifest) =>
            EventSequence.Single(new Booked(100 * ((Hundreds)evt).Count));
    }
}
