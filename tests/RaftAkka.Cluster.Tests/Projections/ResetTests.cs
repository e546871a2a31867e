using Akka.Persistence.Query;
using RaftAkka.Cluster.Projections;
using RaftAkka.Persistence.Catalog;
using RaftAkka.Persistence.Formats;

namespace RaftAkka.Cluster.Tests.Projections;

/// <summary>A worker emits each event that is no "quiet" to an id with the event's name.</summary>
public sealed class ResetTests(SerializingSystem system) : IClassFixture<SerializingSystem>
{
    private static readonly ProjectionOptions Skipping =
        new() { OnFailure = ProjectionFailure.Skip, Attempts = 1 };

    private string? _failing;

    [Fact]
    public void A_reset_computes_the_totals_again_and_emits_again_only_on_request() => Tell(async story =>
    {
        await story.WriteAsync("a", "x", "quiet", "y");
        await story.StartAsync(Emit);

        await ResetAsync(story);
        await ResetAsync(story);
        Assert.Equal((3, "1 1"), (await story.CountAsync(), await CopiesAsync(story, "x", "y")));

        await story.Client.ResetAsync("p", repeatEffects: true, afterOffset: 1);
        await story.PassAsync(3);
        await ResetAsync(story);
        Assert.Equal((3, "1 2"), (await story.CountAsync(), await CopiesAsync(story, "x", "y")));
    });

    [Theory, InlineData(false), InlineData(true)]
    public void A_skipped_event_gets_its_effects_at_one_reset(bool isOperator) => Tell(async story =>
    {
        _failing = "y";
        await story.WriteAsync("a", "x", "y", "z");
        await story.StartAsync(Emit, isOperator ? null : Skipping);
        if (isOperator) await story.Client.SkipAsync("p", 2);
        await story.PassAsync(3);
        Assert.Equal("1 0 1", await CopiesAsync(story, "x", "y", "z"));

        _failing = null;
        await ResetAsync(story);
        await ResetAsync(story);

        Assert.Equal("1 1 1", await CopiesAsync(story, "x", "y", "z"));
    });

    [Fact]
    public void An_event_that_only_a_replay_skips_keeps_its_one_effect() => Tell(async story =>
    {
        await story.WriteAsync("a", "x");
        await story.StartAsync(Emit, Skipping);

        _failing = "x";
        await ResetAsync(story);
        _failing = null;
        await ResetAsync(story);

        Assert.Equal("1", await CopiesAsync(story, "x"));
    });

    [Fact]
    public void A_class_that_a_release_adds_to_the_list_gets_its_effects_at_a_reset() => Tell(async story =>
    {
        await story.WriteAsync("a", new Listed(), new Added(), new Listed());
        await story.StartAsync(Emit, new() { EventTypes = [typeof(Listed)] });
        story.StopWorkers();

        await story.Client.ResetAsync("p");
        await story.StartAsync(Emit, new() { EventTypes = [typeof(Listed), typeof(Added)] });
        await ResetAsync(story);

        Assert.Equal("2 1", await CopiesAsync(story, $"{new Listed()}", $"{new Added()}"));
    });

    [Fact]
    public void The_events_that_a_reset_leaps_over_get_their_effects_later() => Tell(async story =>
    {
        await story.WriteAsync("a", "x");
        await story.Client.ResetAsync("p", long.MaxValue);
        await story.WriteAsync("a", "y");
        await story.StartAsync(Emit);
        Assert.Equal("0 1", await CopiesAsync(story, "x", "y"));

        await ResetAsync(story);
        await ResetAsync(story);

        Assert.Equal("1 1", await CopiesAsync(story, "x", "y"));
    });

    [Fact]
    public void A_changed_handler_adds_no_effects_to_the_events_that_it_has_handled() => Tell(async story =>
    {
        await story.WriteAsync("a", "x");
        await story.StartAsync((_, _) => Task.CompletedTask);
        story.StopWorkers();

        await story.Client.ResetAsync("p");
        await story.StartAsync(Emit);

        Assert.Equal((1, "0"), (await story.CountAsync(), await CopiesAsync(story, "x")));
    });

    [Fact]
    public void A_running_worker_begins_to_list_its_events_after_the_adoption() =>
        ProjectionStory.Run(system, async story =>
        {
            await story.WriteAsync("a", new Listed());
            await story.StartAsync(Emit, new() { EventTypes = [typeof(Listed)] });
            await story.PassAsync(30);
            await story.ExecuteAsync(new AdoptCatalog());
            await story.WriteAsync("a", new Listed());
            await story.PassAsync(1);
            await story.WriteAsync("a", new Added(), new Listed());
            await story.PassAsync(1);
            story.StopWorkers();

            await story.Client.ResetAsync("p");
            await story.StartAsync(Emit);

            Assert.Equal("3 1", await CopiesAsync(story, $"{new Listed()}", $"{new Added()}"));
        });

    private static async Task ResetAsync(ProjectionStory story)
    {
        await story.Client.ResetAsync("p");
        await story.PassAsync(3);
    }

    private static async Task<string> CopiesAsync(ProjectionStory story, params string[] ids)
    {
        var counts = new List<long>();
        foreach (var id in ids.Select(System.Text.Encoding.UTF8.GetBytes))
            counts.Add((await story.Client.Journal.ReadAsync(Source.Id, id, 0, 0, default)).Head);
        return string.Join(' ', counts);
    }

    private Task Emit(EventEnvelope envelope, ProjectionContext context)
    {
        if (envelope.Event.Equals(_failing)) throw new IOException("No database.");

        if (envelope.Event is not "quiet") context.Emit($"{envelope.Event}", 1);
        return Task.CompletedTask;
    }

    private void Tell(Func<ProjectionStory, Task> tell) => ProjectionStory.Run(system, async story =>
    {
        await story.ExecuteAsync(new AdoptCatalog());
        await tell(story);
    });

    private sealed record Listed;

    private sealed record Added;
}
