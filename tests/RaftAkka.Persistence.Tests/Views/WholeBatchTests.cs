using Akka.Actor;
using Akka.Persistence.Query;
using Microsoft.EntityFrameworkCore;
using RaftAkka.JournalTesting;
using RaftAkka.Testing;
using RaftAkka.Views;

namespace RaftAkka.Persistence.Tests.Views;

/// <summary>A view takes a batch whole only in plain cases, so a build has the live view's rows.</summary>
[Needs(Need.RealTime)]
public sealed class WholeBatchTests(PantryViews pantry) : IClassFixture<PantryViews>
{
    private static readonly string[] Ids = ["a", "b"];
    private static readonly string[] TrackedVerbs =
        ["add", "add", "remove", "count", "empty", "code", "fill", "note", "link"];
    private static readonly string[] SqlVerbs = ["delete", "insert", "patch", "sum", "try sum", "try save"];

    [Theory]
    [InlineData(typeof(Pantry.Plain), "2"), InlineData(typeof(Pantry.Complex), "2")]
    [InlineData(typeof(Pantry.Unique), "1 1"), InlineData(typeof(Pantry.Keyed), "1 1")]
    [InlineData(typeof(Pantry.Checked), "1 1"), InlineData(typeof(Pantry.Linked), "1 1")]
    [InlineData(typeof(Pantry.Owning), "1 1"), InlineData(typeof(Pantry.OwningJson), "1 1")]
    [InlineData(typeof(Pantry.Defaulted), "1 1"), InlineData(typeof(Pantry.AlwaysWritten), "2")]
    public async Task The_model_decides_the_sizes_of_the_calls(Type model, string sizes) =>
        Assert.Equal(sizes, await SizesOfBuildAsync(model, ["add a", "add b"]));

    [Theory]
    [InlineData("2", "save nothing", "add a"), InlineData("2", "delete nothing", "add a")]
    [InlineData("2 1 1", "add a", "sum a"), InlineData("2 1 1", "add a", "try sum a")]
    [InlineData("2 1 1", "add a", "save it"), InlineData("2 1 1", "add a", "try save it")]
    [InlineData("2 1 1", "insert a", "patch a"), InlineData("2 1 1", "insert a", "count a")]
    public async Task Only_SQL_before_any_change_keeps_the_batch(string sizes, params string[] events) =>
        Assert.Equal(sizes, await SizesOfBuildAsync(typeof(Pantry.Plain), events));

    [Fact]
    public async Task One_statement_for_all_events_keeps_the_batch() =>
        Assert.Equal("3", await SizesOfBuildAsync(typeof(SumBook), ["x", "y", "z"], typeof(Upserter)));

    [Theory]
    [InlineData(typeof(Pantry.Owning), "add a", "add b")]   // The rows share one owned value.
    [InlineData(typeof(Pantry.Plain), "add a", "delete a")]   // SQL would miss the unsaved row.
    [InlineData(typeof(Pantry.Plain), "add a", "clear all")]
    [InlineData(typeof(Pantry.Plain), "add a", "count a", "sum a")]
    [InlineData(typeof(Pantry.Plain), "add a", "patch a", "patch a")]
    [InlineData(typeof(Pantry.Plain), "add a", "patch a", "count a")]   // The loaded row is outdated.
    [InlineData(typeof(Pantry.Plain), "add a", "delete a", "add a")]
    [InlineData(typeof(Pantry.Plain), "add a", "add b", "remove a", "remove b", "add a x", "add b y")]
    [InlineData(typeof(Pantry.Plain), "add a", "fill a", "note a")]   // A loaded time is UTC, too.
    [InlineData(typeof(Pantry.Plain), "index a", "index b")]
    [InlineData(typeof(Pantry.Defaulted), "add a", "count a")]   // Only a save gives a row its default.
    [InlineData(typeof(Pantry.Defaulted), "stock a", "empty a")]   // An insert takes 0 for "not set".
    [InlineData(typeof(Pantry.Defaulted), "stock a", "remove a", "add a")]   // An update keeps the value.
    [InlineData(typeof(Pantry.Computed), "add a", "tell a")]
    [InlineData(typeof(Pantry.Unique), "add a", "add b", "code a x", "code b a", "code a b")]
    [InlineData(typeof(Pantry.Linked), "add a", "add b", "link a b", "link b a")]
    public async Task All_divisions_have_the_same_rows(Type model, params string[] events) =>
        Assert.Null(await ProblemOfAsync(await pantry.StartAsync(model), events));

    [Theory]
    [InlineData(typeof(Pantry.Unique), "add a", "add b", "code b a", "code a x")]
    [InlineData(typeof(Pantry.Checked), "add a", "count a", "count a", "empty a")]
    public async Task A_violation_stops_a_build_although_a_later_event_mends_it(
        Type model, params string[] events)
    {
        // The view stays stuck, and its retries must not count as calls of the next test.
        var day = TimeSpan.FromDays(1);
        var name = await pantry.StartAsync(
            model, events, options: LedgerCopy.Options with { MinBackoff = day, MaxBackoff = day });

        await Within.Eventually(
            "the third event fails", () => Task.FromResult(pantry.Views.GetStatus(name)),
            status => status.Failure?.Contains("event 3", StringComparison.Ordinal) ?? false);
    }

    [Theory]
    [InlineData(typeof(Pantry.Plain), true), InlineData(typeof(Pantry.Complex), true)]
    [InlineData(typeof(Pantry.Linked), false), InlineData(typeof(Pantry.Owning), false)]
    public async Task Random_events_give_the_same_rows_in_all_divisions(Type model, bool isPlain)
    {
        var name = await pantry.StartAsync(model);
        var hadWholeBuild = false;
        for (var seed = 0; seed < Sweep.Of(whole: 100, part: 3); seed++)
        {
            // Without SQL, large batches stay whole too. EF Core cannot delete a cycle, so all link to a.
            var random = new Random(seed);
            string[] verbs = seed % 2 == 0 ? [.. TrackedVerbs, .. SqlVerbs] : TrackedVerbs;
            string[] events =
                ["add a", .. random.GetItems(verbs, 11).Select(verb => $"{verb} {Ids[random.Next(2)]} a")];

            var problem = await ProblemOfAsync(name, events);

            Assert.True(problem is null, $"Seed {seed}: {string.Join(", ", events)}\n{problem}");
            hadWholeBuild |= pantry.Seen[^1].Equals(events.Length);
        }

        Assert.Equal(isPlain, hadWholeBuild);
    }

    private async Task<string?> ProblemOfAsync(string name, string[] events) =>
        (await Record.ExceptionAsync(() => pantry.CheckAsync(name, events)))?.Message;

    private async Task<string> SizesOfBuildAsync(Type model, string[] events, Type? handler = null)
    {
        await pantry.Views.WaitForEndAsync(await pantry.StartAsync(model, events, handler), Patience.Limit);
        return string.Join(' ', pantry.Seen);
    }

    internal sealed class Upserter(ActorSystem system) : IBatchViewHandler<SumBook>
    {
        public Task HandleBatchAsync(
            IReadOnlyList<EventEnvelope> envelopes, SumBook rows, CancellationToken cancellationToken)
        {
            Bookkeeping.Of(system).Seen.Add(envelopes.Count);
            return rows.Database.ExecuteSqlAsync(
                $"""
                INSERT INTO Sums VALUES ('all', {envelopes.Count})
                ON CONFLICT DO UPDATE SET Total = Total + excluded.Total
                """,
                cancellationToken);
        }
    }
}
