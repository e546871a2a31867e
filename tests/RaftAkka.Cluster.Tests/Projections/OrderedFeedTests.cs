using System.Text;
using Akka.Persistence.Query;
using RaftAkka.Cluster.Projections;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Catalog;
using RaftAkka.Persistence.Events;
using RaftAkka.Persistence.Projections;

namespace RaftAkka.Cluster.Tests.Projections;

/// <summary>A worker gets every event and every erase, in the journal's order.</summary>
public sealed class OrderedFeedTests(SerializingSystem system) : IClassFixture<SerializingSystem>
{
    private readonly Table _table = new();

    [Fact]
    public void The_default_takes_over_from_four_workers_at_different_offsets_and_gives_way_again() =>
        Tell(async story =>
        {
            string[] ids = [.. Enumerable.Range(0, 40).Select(number => $"id-{number}")];
            foreach (var id in ids) await story.WriteAsync(id, 1);
            long[] offsets = [40, 0, 25, 10];
            await story.ExecuteAsync(new RegisterProjection(ProjectionStory.Name, default, Workers: 4));
            foreach (var (worker, offset) in offsets.Index())
            {
                await story.ExecuteAsync(new ClaimSlices(ProjectionStory.Name, worker, Token: 1, default));
                await story.ExecuteAsync(new StoreOffset(ProjectionStory.Name, worker, 1, offset, []));
            }

            await RegisterAsync(story, new ProjectionOptions().Workers);
            await StartAsync(story);
            var rest = ids.Where((id, at) => at >= offsets[Slices.Of(Encoding.UTF8.GetBytes(id)) / 256]);
            Assert.Equal(rest.Select(id => $"{id} 1"), _table.Calls);

            _table.Calls.Clear();
            await RegisterAsync(story, workers: 4);
            foreach (var id in ids) await story.WriteAsync(id, 2);
            await story.PassAsync(3);
            var first = ids.Where(id => Slices.Of(Encoding.UTF8.GetBytes(id)) < 256);
            Assert.Equal(first.Select(id => $"{id} 2"), _table.Calls);
        });

    [Theory, InlineData(true), InlineData(false)]
    public void The_total_of_an_id_has_only_its_next_life_and_the_sum_has_both(bool isLive) =>
        Tell(async story =>
        {
            if (isLive) await StartAsync(story);
            await story.WriteAsync("zoe", 1, 2);
            await story.ExecuteAsync(new DeleteEvents("zoe"u8.ToArray(), 1));
            await EraseAsync(story, "zoe");
            await story.WriteAsync("zoe", 4);

            await (isLive ? story.PassAsync(1) : StartAsync(story));

            Assert.Equal(["zoe 1", "zoe 2", "erase zoe", "zoe 4"], _table.Calls);
            Assert.Equal(4, await story.Client.GetTotalAsync("p", "zoe"));
            Assert.Equal(7, await story.Client.GetTotalAsync("p", "sum"));
        });

    [Fact]
    public void A_projection_of_other_ids_gets_the_notice_too() => Tell(async story =>
    {
        await story.WriteAsync("zoe", 1);
        await EraseAsync(story, "zoe");

        await StartAsync(story, new() { IdPrefixes = ["order-"] });

        Assert.Equal(["erase zoe"], _table.Calls);
    });

    [Fact]
    public void A_handler_without_the_method_passes_the_notice() => Tell(async story =>
    {
        await story.WriteAsync("zoe", 1);
        await EraseAsync(story, "zoe");

        await story.StartAsync((_, _) => Task.CompletedTask);

        Assert.Equal((1, 2), (await story.CountAsync(), (await story.StatusAsync()).Offset));
    });

    [Fact]
    public void A_failing_erase_is_retried_although_failing_events_are_skipped() => Tell(async story =>
    {
        _table.IsDown = true;
        await story.WriteAsync("zoe", 1);
        await EraseAsync(story, "zoe");

        await StartAsync(story, new() { OnFailure = ProjectionFailure.Skip, Attempts = 1 });
        Assert.StartsWith("the erase of \"zoe\" at offset 2", await story.FailureAsync());

        _table.IsDown = false;
        await story.PassAsync(5);
        Assert.Equal(["zoe 1", "erase zoe"], _table.Calls);
        Assert.Empty((await story.StatusAsync()).Failures);
        Assert.Equal(["sum"], (await story.Client.GetTotalsAsync("p")).Keys);
    });

    private static Task RegisterAsync(ProjectionStory story, int workers) =>
        story.ExecuteAsync(new RegisterProjection(ProjectionStory.Name, default, workers));

    private static async Task EraseAsync(ProjectionStory story, string id) =>
        await story.Client.Journal.EraseAsync(Encoding.UTF8.GetBytes(id), default);

    private Task StartAsync(ProjectionStory story, ProjectionOptions? options = null) =>
        story.StartAsync(
            story.PlanOf(_table.HandleAsync, options) with { NewHandler = () => (_table, null) });

    private void Tell(Func<ProjectionStory, Task> tell) => ProjectionStory.Run(system, async story =>
    {
        await story.ExecuteAsync(new AdoptCatalog());
        await tell(story);
    });

    private sealed class Table : IErasingProjectionHandler
    {
        public List<string> Calls { get; } = [];

        public bool IsDown { get; set; }

        public Task HandleAsync(EventEnvelope envelope, ProjectionContext context)
        {
            Calls.Add($"{envelope.PersistenceId} {envelope.Event}");
            context.Add(envelope.PersistenceId, (int)envelope.Event);
            context.Add("sum", (int)envelope.Event);
            return Task.CompletedTask;
        }

        public Task EraseAsync(string persistenceId, CancellationToken cancellationToken)
        {
            if (IsDown) throw new IOException("no database");

            Calls.Add($"erase {persistenceId}");
            return Task.CompletedTask;
        }
    }
}
