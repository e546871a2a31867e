using Akka.Persistence.Journal;
using Akka.Persistence.Query;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using RaftAkka.Cluster.Projections;
using RaftAkka.Persistence;
using RaftAkka.Settings;
using RaftAkka.Testing;
using RaftAkka.Views;

namespace RaftAkka.Cluster.Tests.Admission;

/// <summary>A deploy changes the name, the tag, the ids or the upcaster of a reader.</summary>
[Needs(Need.RealTime | Need.Sockets)]
public sealed class ProjectionChangeTests : ReleaseTest
{
    private static readonly Release Plain = new(_ => { });

    [Fact]
    public async Task A_handler_under_a_new_name_runs_only_beside_the_old_one_or_after_its_removal()
    {
        await RunAsync(With(Plain, "sums"), first => TotalsAsync(first));

        var refusal = await RefuseAsync(With(Plain, "totals"));
        Assert.Contains("raftakka-journal projections remove sums", refusal);

        await RunAsync(Plain, async without =>
        {
            await RaftProjections.Get(without.System).ResetAsync("sums");   // No claim is left to probe.
            await RaftProjections.Get(without.System).RemoveAsync("sums");
        });
        await RunAsync(With(Plain, "totals"), renamed => TotalsAsync(renamed, "totals"));
        await RunAsync(With(With(Plain, "second"), "totals"));
    }

    [Fact]
    public async Task A_function_under_a_new_name_is_refused_but_another_function_runs()
    {
        await RunAsync(WithFunction("sums", new Sums().HandleAsync), first => TotalsAsync(first));

        var refusal = await RefuseAsync(WithFunction("totals", new Sums().HandleAsync));

        Assert.Contains("Sums.HandleAsync of the projection 'sums'", refusal);
        await RunAsync(WithFunction("totals", (_, _) => Task.CompletedTask));

        static Release WithFunction(string name, Func<EventEnvelope, ProjectionContext, Task> handler) =>
            Plain with { Configure = akka => akka.WithProjection(name, handler) };
    }

    [Fact]
    public async Task A_tag_that_nothing_can_have_is_refused_unless_the_reader_has_run_with_it()
    {
        var both = Tagged(allows: false);
        var refusal = await RefuseAsync(both);
        Assert.Contains("The projection 'sums' has the Tag 'paid'", refusal);
        Assert.Contains("The view 'fillings' has the Tag 'paid'", refusal);

        await RunAsync(
            Tagged(allows: true), instance => Task.WhenAll(TotalsAsync(instance), RowsAsync(instance)));

        await RunAsync(both, instance => Tills.StoreAsync(instance.System, "a", new Tagged(1, ["other"])));
        await RunAsync(With(Plain, "sums", sums => sums.Tag = "other"));
        await RefuseAsync(With(Plain, "sums", sums => sums.Tag = "typo"));

        Release Tagged(bool allows) => With(
            WithView(Plain, view => (view.Tag, view.AllowsUnusedTag) = ("paid", allows)),
            "sums", sums => (sums.Tag, sums.AllowsUnusedTag) = ("paid", allows));
    }

    [Fact]
    public async Task From_reads_the_ids_of_an_aggregate_but_not_those_of_one_with_a_longer_prefix()
    {
        var release = Release.Of<Purse>("purse", prefix: "p-").With<Safe>("safe", prefix: "p-safe-");
        release = With(WithView(release, view => view.From<Purse>()), "sums", sums => sums.From<Purse>());

        await RunAsync(release, async instance =>
        {
            await instance.Of<Safe>().ExecuteAsync("a", new Fill());
            await Tills.StoreAsync(instance.System, "till", new Filled());
            await instance.Of<Purse>().ExecuteAsync("a", new Fill());

            Assert.Equal([new("p-a", 1)], await TotalsAsync(instance));
            Assert.Equal(["p-a/1"], await RowsAsync(instance));
            var missing = Assert.Throws<RaftConfigurationException>(() => RaftProjections.Get(instance.System)
                .Start("other", new Sums(), new ProjectionOptions().From<Pouch>()));
            Assert.Contains("AddAggregate<Pouch>", missing.Message);
        });
    }

    [Fact]
    public async Task A_release_without_the_upcaster_waits_at_the_class_that_it_converts()
    {
        var old = With(Plain, "sums", sums => sums.EventTypes = [typeof(ToppedUp)]);
        var mending = old with
        {
            Lacks = typeof(Filled),
            Configure = old.Configure + (akka => akka.WithEventMender(_ => new ToppedUp())),
        };
        await RunAsync(old, instance => Tills.StoreAsync(instance.System, "a", new Filled()));
        await RunAsync(mending, instance => TotalsAsync(instance));

        await RunAsync(old, async instance =>
        {
            await Tills.StoreAsync(instance.System, "b", new Filled());
            var status = await Within.Eventually(
                "it waits or ends", () => RaftProjections.Get(instance.System).GetStatusAsync("sums"),
                seen => seen.Failures.Count > 0 || seen.Offset == seen.LastOffset);
            Assert.Contains("drop-class sums \"Filled\"", Assert.Single(status.Failures));
        });

        await RunAsync(mending, async instance => Assert.Equal(1, (await TotalsAsync(instance))["b"]));
    }

    [Fact]
    public async Task A_drop_ends_the_wait_at_once_and_is_refused_for_a_class_that_all_list()
    {
        var next = With(Plain, "sums", sums => sums.EventTypes = [typeof(Filled), typeof(ToppedUp)]);
        await RunAsync(With(Plain, "sums", Patient) with { Lacks = typeof(ToppedUp) });
        await RunAsync(next, async instance =>
        {
            await RaftProjections.Get(instance.System).PauseAsync("sums", Patience.Limit);
            await Tills.StoreAsync(instance.System, "a", new ToppedUp());
            await Tills.StoreAsync(instance.System, "b", new Filled());
        });

        await RunAsync(With(Plain, "sums", Patient) with { Lacks = typeof(ToppedUp) }, async instance =>
        {
            var projections = RaftProjections.Get(instance.System);
            await projections.ResumeAsync("sums");
            await Within.Eventually(
                "it waits", () => projections.GetStatusAsync("sums"), status => status.Failures.Count > 0);

            await Assert.ThrowsAsync<ArgumentException>(() => projections.DropClassAsync("sums", "Filled"));
            await projections.DropClassAsync("sums", "ToppedUp");

            Assert.Equal([new("b", 1)], await TotalsAsync(instance));
        });

        static void Patient(ProjectionOptions sums)
        {
            sums.EventTypes = [typeof(Filled)];
            sums.MinBackoff = sums.MaxBackoff = TimeSpan.FromHours(1);
        }
    }

    private static Release With(Release release, string name, Action<ProjectionOptions>? configure = null) =>
        release with { Configure = release.Configure + (akka => akka.WithProjection<Sums>(name, configure)) };

    private static async Task<IReadOnlyDictionary<string, decimal>> TotalsAsync(
        Instance instance, string name = "sums")
    {
        await RaftProjections.Get(instance.System).WaitForEndAsync(name, Patience.Limit);
        return await RaftProjections.Get(instance.System).GetTotalsAsync(name);
    }

    private static async Task<List<string>> RowsAsync(Instance instance)
    {
        await using var rows = await instance.Host.Services.GetRequiredService<IDbContextFactory<Fillings>>()
            .CreateDbContextAsync();
        return await rows.Rows.Select(row => row.Key).ToListAsync();
    }

    private Release WithView(Release release, Action<ViewOptions> configure) => release with
    {
        Add = release.Add + (services => services.AddView<Fillings, FillingsHandler>(
            "fillings", Folder["views"], configure + (view => view.QueryTimeout = Patience.Limit))),
    };

    private sealed class Sums : IProjectionHandler
    {
        public Task HandleAsync(EventEnvelope envelope, ProjectionContext context)
        {
            context.Add(envelope.PersistenceId, 1);
            return Task.CompletedTask;
        }
    }
}
