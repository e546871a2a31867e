using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using RaftAkka.Cluster.Projections;
using RaftAkka.Cluster.Tests.Lifetime;
using RaftAkka.Persistence;
using RaftAkka.Testing;
using RaftAkka.Views;
using static Microsoft.Extensions.Diagnostics.HealthChecks.HealthStatus;

namespace RaftAkka.Cluster.Tests.Admission;

/// <summary>Which views and projections the catalog refuses.</summary>
[Needs(Need.RealTime | Need.Sockets)]
public sealed class ReaderTests : ReleaseTest
{
    private static readonly Release Plain = new(_ => { });

    [Fact]
    public async Task A_view_that_would_skip_a_renamed_class_needs_a_mender_for_good()
    {
        await RunAsync(WithView(typeof(Filled)), StoreAsync(new Filled()));
        var renamed = WithView(typeof(ToppedUp)) with { Lacks = typeof(Filled) };

        await using (var refused = await StartAsync(renamed))
        {
            var failure = await Assert.ThrowsAsync<ViewUnavailableException>(() => CountRowsAsync(refused));
            Assert.Contains("The view 'fillings' has taken events of the class Filled", failure.Message);
            Assert.Contains("[StoredName(\"Filled\")]", failure.Message);
            await refused.Host.AwaitHealthAsync("raft-view-fillings", Unhealthy, "the class Filled");
        }

        await RefuseAsync(renamed with { Configure = akka => akka.WithEventMender(old => throw old.Error) });
        await RunAsync(
            renamed with { Configure = akka => akka.WithEventMender(_ => new ToppedUp()) },
            async mended => Assert.Equal(1, await CountRowsAsync(mended)));
        await RefuseAsync(renamed);
    }

    [Fact]
    public async Task A_projection_may_return_to_a_list_that_has_run_and_may_lose_a_class_without_events()
    {
        var first = WithProjection(typeof(Filled)) with { Lacks = typeof(ToppedUp) };
        await RunAsync(first);
        await RunAsync(WithProjection(typeof(Filled), typeof(ToppedUp)), StoreAsync(new ToppedUp()));

        await RunAsync(first);
        await RunAsync(WithProjection(typeof(ToppedUp)) with { Lacks = typeof(Filled) });
        Assert.Contains(
            "The projection 'sums' has taken events of the class ToppedUp",
            await RefuseAsync(WithProjection(typeof(Coins)) with { Lacks = typeof(ToppedUp) }));
    }

    [Fact]
    public async Task Another_actor_system_may_not_take_the_offsets_of_a_projection()
    {
        await RunAsync(WithProjection(), first => RaftProjections.Get(first.System).WaitForEndAsync("sums"));

        var refusal = await RefuseAsync(WithProjection() with { System = "shop" });

        Assert.Contains("'sums' has offsets of the actor system 'bank'", refusal);
    }

    [Fact]
    public async Task A_reader_that_starts_later_is_refused_alone_and_runs_once_it_is_accepted()
    {
        await RunAsync(WithProjection(typeof(Filled)), StoreAsync(new Filled()));
        await using var running = await StartAsync(Plain with { Lacks = typeof(Filled) });
        await running.Host.AwaitHealthAsync("raft-cluster", Healthy);
        var (projections, handled) = (RaftProjections.Get(running.System), 0);
        await Tills.StoreAsync(running.System, "other", new ToppedUp());

        projections.Start(
            "sums", (_, _) => Task.FromResult(Interlocked.Increment(ref handled)),
            new() { EventTypes = [typeof(ToppedUp)] });

        var failure = await Assert.ThrowsAsync<InvalidOperationException>(
            () => projections.WaitForEndAsync("sums", Patience.Limit));
        Assert.StartsWith("The projection 'sums' does not run", failure.Message);
        await running.Host.AwaitHealthAsync("raft-cluster", Degraded, "the class Filled");
        Assert.Equal(0, handled);

        await running.AcceptAsync(failure.Message);
        await Within.Eventually("it handles the event", () => Volatile.Read(ref handled) == 1);
    }

    private static Func<Instance, Task> StoreAsync(object stored) =>
        instance => Tills.StoreAsync(instance.System, "till", stored);

    private static async Task<int> CountRowsAsync(Instance instance)
    {
        await using var rows = await instance.Host.Services.GetRequiredService<IDbContextFactory<Fillings>>()
            .CreateDbContextAsync();
        return await rows.Rows.CountAsync();
    }

    private static Release WithProjection(params Type[] types) => Plain with
    {
        Configure = akka =>
            akka.WithProjection("sums", (_, _) => Task.CompletedTask, options => options.EventTypes = types),
    };

    private Release WithView(Type taken) => new(services => services.AddView<Fillings, FillingsHandler>(
        "fillings", Folder["views"],
        view => (view.EventTypes, view.QueryTimeout) = ([taken], Patience.Limit)));
}
