using System.Diagnostics.CodeAnalysis;
using Akka.Actor;
using Akka.Persistence.Query;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using RaftAkka.Cluster.Tests.Groups;
using RaftAkka.Persistence;
using RaftAkka.Persistence.Calls;
using RaftAkka.Testing;
using RaftAkka.Views;
using Shop;

using static Microsoft.Extensions.Diagnostics.HealthChecks.HealthStatus;

namespace RaftAkka.Cluster.Tests.Lifetime;

/// <summary>A copy waits for a view only while another copy can answer for it.</summary>
[SuppressMessage("Design", "CA1001", Justification = "xunit calls DisposeAsync.")]
[Needs(Need.RealTime | Need.Sockets)]
public sealed class ViewReadinessTests : IAsyncLifetime
{
    private const string Ready = "raft-cluster";
    private const string View = "raft-view-orders";

    private readonly Copies _copies = new();
    private readonly TaskCompletionSource _mayBuild = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync()
    {
        _mayBuild.TrySetResult();
        return _copies.DisposeAsync().AsTask();
    }

    [Fact]
    public async Task A_copy_waits_for_its_build_while_another_copy_can_answer()
    {
        var built = await StartAsync(0, _ => Task.CompletedTask);
        await CountingEntity.AddAsync(built, "a");
        await built.AwaitHealthAsync(Ready, Healthy);
        await AwaitReportOfBuildAsync(built);

        var building = await StartAsync(1, _ => _mayBuild.Task);
        await CountingEntity.AddAsync(building, "a");
        await building.AwaitHealthAsync(Ready, Unhealthy, "'orders' is being built", "waits for it");

        _mayBuild.SetResult();
        await building.AwaitHealthAsync(Ready, Healthy);
    }

    [Fact]
    public async Task Copies_that_all_build_a_new_view_are_ready_and_the_views_check_still_fails()
    {
        await CountingEntity.AddAsync(await _copies.StartAsync(0), "a");

        var slow = await StartAsync(1, _ => _mayBuild.Task);
        var stuck = await StartAsync(2, _ => throw new InvalidOperationException("not now"));

        await slow.AwaitHealthAsync(Ready, Degraded, "'orders' is being built");
        await stuck.AwaitHealthAsync(Ready, Degraded, "'orders' is being built", "not now");
        Assert.Equal(Unhealthy, (await slow.HealthAsync(View)).Status);
        Assert.Equal(Unhealthy, (await stuck.HealthAsync(View)).Status);
    }

    [Fact]
    public async Task A_view_that_is_stuck_at_an_event_is_degraded_also_after_a_restart()
    {
        var running = await StartAsync(0, FailAtBad);
        await running.AwaitHealthAsync(Ready, Healthy);
        await CountingEntity.AddAsync(running, "bad");
        await running.AwaitHealthAsync(Ready, Degraded, "'orders' is at offset", "a bad event");

        // It can answer no more than a copy that builds, so nobody waits because of it.
        var added = await StartAsync(1, FailAtBad);
        await added.AwaitHealthAsync(Ready, Degraded, "a bad event");

        await _copies.StopAsync(added);
        await _copies.StopAsync(running);
        var restarted = await StartAsync(0, FailAtBad);
        await restarted.AwaitHealthAsync(Ready, Degraded, "'orders' is at offset", "a bad event");
        Assert.Equal(Degraded, (await restarted.HealthAsync(View)).Status);

        static Task FailAtBad(EventEnvelope envelope) => envelope.PersistenceId == "bad"
            ? throw new InvalidOperationException("a bad event")
            : Task.CompletedTask;
    }

    // Other copies learn of a build only from the journal, and a copy that has been ready once stays so.
    private static async Task AwaitReportOfBuildAsync(IHost copy)
    {
        var system = copy.Services.GetRequiredService<ActorSystem>();
        var journal = new JournalClient(RaftPersistence.Get(system).GetClient());
        await Within.Eventually(
            "the journal knows of the build", () => journal.ListViewsAsync(default),
            listing => listing.Copies.Exists(listed => listed.Report is { IsBuilt: true, Failure: "" }));
    }

    private Task<IHost> StartAsync(int copy, Func<EventEnvelope, Task> handle) =>
        _copies.StartAsync(copy, services: services => services
            .AddSingleton(handle).AddView<OrderList, Handler>("orders", _copies.Folder[$"views-{copy}"]));

    private sealed class Handler(Func<EventEnvelope, Task> handle) : IViewHandler<OrderList>
    {
        public Task HandleAsync(EventEnvelope envelope, OrderList list, CancellationToken token) =>
            handle(envelope);
    }
}
