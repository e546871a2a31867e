using Akka.Actor;
using Akka.Cluster;
using Akka.Persistence.Journal;
using Akka.Persistence.Query;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using RaftAkka.Cluster.Projections;
using RaftAkka.Testing;
using RaftAkka.Testing.Disks;
using RaftAkka.Tool.Up;
using RaftAkka.Typed;
using static RaftAkka.Cluster.Tests.Projections.ProjectingApplication;

namespace RaftAkka.Cluster.Tests.Projections;

/// <summary>The old release has the only worker, while a new release stores events of a new class.</summary>
[Needs(Need.RealTime | Need.Sockets)]
public sealed class NewEventClassTests : IAsyncLifetime, IDisposable
{
    private const string Name = "fees";
    private const string StoredFee = "NewEventClassTests.Fee";

    private const string InCluster = """
        akka.actor.provider = cluster
        akka.remote.dot-netty.tcp { hostname = 127.0.0.1, port = 0 }
        akka.cluster { gossip-interval = 50ms, leader-actions-interval = 50ms }
        akka.cluster.periodic-tasks-initial-delay = 0s
        akka.cluster.singleton.hand-over-retry-interval = 100ms
        akka.cluster.sharding { retry-interval = 100ms, distributed-data.durable.keys = [] }

        """;

    private static readonly string WithAdapter = $$"""
        akka.persistence.journal.raft {
          event-adapters.same = "{{typeof(SameEvent).AssemblyQualifiedName}}"
          event-adapter-bindings { "System.Object" = same }
        }
        """;

    private readonly TempFolder _folder = new();
    private readonly List<ProjectingApplication> _running = [];
    private readonly string _members =
        $"members = [{{ id = n1, address = \"127.0.0.1:{FreePorts.Find(1)[0]}\" }}]";

    public enum OldRelease { LacksClass, HasClass, AdaptsClass, SkipsUnreadable, ReadsOtherIds }

    [Theory]
    [InlineData(OldRelease.LacksClass), InlineData(OldRelease.HasClass), InlineData(OldRelease.AdaptsClass)]
    [InlineData(OldRelease.SkipsUnreadable), InlineData(OldRelease.ReadsOtherIds)]
    public async Task A_worker_that_is_older_than_the_list_waits_for_the_next_deploy(OldRelease release)
    {
        var adapter = release == OldRelease.AdaptsClass ? WithAdapter : "";
        var old = Run(hasFees: release is not (OldRelease.LacksClass or OldRelease.SkipsUnreadable), adapter);
        Type[] both = [typeof(Deposit), typeof(Fee)];
        await StartFirstAsync(old, release switch
        {
            OldRelease.SkipsUnreadable => Options(),
            OldRelease.ReadsOtherIds => Options(both) with { IdPrefixes = ["first"] },
            _ => Options(typeof(Deposit)),
        });

        await RollBackAsync(old, Run(hasFees: true, adapter), new Fee(), new Deposit(), new Fee());

        Assert.EndsWith($"projections drop-class {Name} \"{StoredFee}\"'.", await AwaitWaitAsync(old));
        var health = await old.Projections.CheckHealthAsync(Name);
        Assert.Equal(HealthStatus.Degraded, health.Status);
        Assert.Contains("drop-class", health.Description);

        var next = Run(hasFees: true, adapter);
        next.Projections.Start(Name, Count, Options(both));
        var status = await next.Projections.WaitForEndAsync(Name, Patience.Limit);
        Assert.Equal((0, 0), (status.Skipped, status.Failures.Count));
        Assert.Equal([new("Deposit", 2), new("Fee", 2)], await next.Projections.GetTotalsAsync(Name));
    }

    [Theory, InlineData(false), InlineData(true)]
    public async Task A_dropped_class_is_passed_over_until_a_release_lists_it_again(bool listsTypes)
    {
        var old = Run(hasFees: false);
        await StartFirstAsync(old, listsTypes ? Options(typeof(Deposit)) : Options());
        await RollBackAsync(old, Run(hasFees: true), new Fee(), new Deposit());
        await AwaitWaitAsync(old);

        await Assert.ThrowsAsync<ArgumentException>(() => old.Projections.DropClassAsync(Name, "Fees"));
        await old.Projections.DropClassAsync(Name, StoredFee);

        Assert.Equal(0, (await old.Projections.WaitForEndAsync(Name, Patience.Limit)).Skipped);
        Assert.Equal([new("Deposit", 2)], await old.Projections.GetTotalsAsync(Name));

        await RollBackAsync(old, Run(hasFees: true), new Fee());
        Assert.Contains(StoredFee, await AwaitWaitAsync(old));
    }

    [Theory, InlineData(false), InlineData(true)]
    public async Task Nobody_waits_for_a_class_that_no_release_lists(bool hasAdapter)
    {
        var adapter = hasAdapter ? WithAdapter : "";
        var old = Run(hasFees: hasAdapter, adapter);
        await StartFirstAsync(old, Options(typeof(Deposit)));

        await RollBackAsync(old, Run(hasFees: true, adapter), new Refund(), new Deposit());

        await old.Projections.WaitForEndAsync(Name, Patience.Limit);
        Assert.Equal(2, await old.Projections.GetTotalAsync(Name, nameof(Deposit)));
        var typo = await Assert.ThrowsAsync<ArgumentException>(
            () => old.Projections.DropClassAsync(Name, "Fees"));
        Assert.Contains(StoredFee, typo.Message);
    }

    [Fact]
    public async Task A_first_list_waits_for_a_release_without_one_only_if_that_runs_later()
    {
        var old = Run(hasFees: true);
        await StartFirstAsync(old, Options());
        await old.DisposeAsync();
        var next = Run(hasFees: true);

        next.Projections.Start(Name, Count, Options(typeof(Deposit)));
        await next.WriteAsync("ann", Name, new Fee(), new Deposit());

        await next.Projections.WaitForEndAsync(Name, Patience.Limit);
        Assert.Equal([new("Deposit", 2)], await next.Projections.GetTotalsAsync(Name));

        await next.Projections.PauseAsync(Name, Patience.Limit);
        var again = Run(hasFees: true);
        again.Projections.Start(Name, Count, Options());
        await again.WriteAsync("bob", Name, new Fee());
        await again.DisposeAsync();
        await next.Projections.ResumeAsync(Name);
        Assert.Contains(StoredFee, await AwaitWaitAsync(next));
    }

    [Fact]
    public async Task The_lists_of_a_removed_projection_bind_no_new_one()
    {
        var old = Run(hasFees: true);
        await StartFirstAsync(old, Options(typeof(Deposit), typeof(Fee)));
        await old.DisposeAsync();
        var next = Run(hasFees: true);
        await next.Projections.ResetAsync(Name);   // No claim is left to probe.
        await next.Projections.RemoveAsync(Name);

        next.Projections.Start(Name, Count, Options(typeof(Deposit)));
        await next.WriteAsync("ann", Name, new Fee());

        Assert.Empty((await next.Projections.WaitForEndAsync(Name, Patience.Limit)).Failures);
    }

    [Fact]
    public async Task A_waiting_worker_moves_to_the_new_release_and_returns_after_a_rollback()
    {
        var old = await JoinAsync(hasFees: false);
        await StartFirstAsync(old, Options(typeof(Deposit)) with { Absence = TimeSpan.FromSeconds(3) });
        var next = await JoinAsync(hasFees: true);

        next.Projections.Start(Name, Count, Options(typeof(Deposit), typeof(Fee)));
        await next.WriteAsync("ann", Name, new Fee(), new Deposit());

        await next.Projections.WaitForEndAsync(Name, Patience.Limit);
        Assert.Equal(1, await next.Projections.GetTotalAsync(Name, nameof(Fee)));

        await CoordinatedShutdown.Get(next.System).Run(CoordinatedShutdown.ClrExitReason.Instance);
        await old.WriteAsync("bob", Name, new Deposit());
        await old.Projections.WaitForEndAsync(Name, Patience.Limit);
        Assert.Equal(3, await old.Projections.GetTotalAsync(Name, nameof(Deposit)));
    }

    [Fact]
    public async Task Below_level_7_a_worker_waits_at_a_new_class_that_it_lacks_and_a_tag_stays()
    {
        await _running[0].DisposeAsync();
        _running.Add(new($"{At(_folder["held"])}id = n1, hold-feature-level = on, {_members}"));
        var old = Run(hasFees: false);
        await StartFirstAsync(old, Options(typeof(Deposit)));

        await RollBackAsync(old, Run(hasFees: true), new Refund(), new Fee());

        Assert.Contains($"lacks the class {StoredFee}. Below feature level 7", await AwaitWaitAsync(old));
        await Assert.ThrowsAsync<ArgumentException>(() => old.Projections.DropClassAsync(Name, StoredFee));
        var tagged = Run(hasFees: true).Projections;
        tagged.Start(Name, Count, new() { Tag = Name });
        var refusal = await Assert.ThrowsAnyAsync<InvalidOperationException>(
            () => tagged.WaitForEndAsync(Name));
        Assert.Contains("A tag can only change once", refusal.Message);

        var next = Run(hasFees: true).Projections;
        next.Start(Name, Count, Options(typeof(Deposit), typeof(Fee)));
        await next.WaitForEndAsync(Name, Patience.Limit);
        Assert.Equal(1, await next.GetTotalAsync(Name, nameof(Fee)));

        // As with the class of another program, which a worker of 0.8.0 has passed over.
        await next.PauseAsync(Name, Patience.Limit);
        await _running[^1].WriteAsync("eve", Name, new Fee());
        await _running[^1].DisposeAsync();
        var lacking = Run(hasFees: false).Projections;
        lacking.Start(Name, Count, Options(typeof(Deposit)));
        await lacking.ResumeAsync(Name);
        await lacking.WaitForEndAsync(Name, Patience.Limit);
    }

    [Fact]
    public async Task An_instance_answers_the_questions_of_release_080()
    {
        var instance = await JoinAsync(hasFees: true);
        await StartFirstAsync(instance, Options(typeof(Deposit)));
        var actor = instance.System.ActorSelection("/system/raft-event-types");

        Assert.Equal($"Listed\n{typeof(Deposit)}", await AskAsync(Name, "Deposit"));
        Assert.Equal($"None\n{typeof(Deposit)}", await AskAsync(Name, "Fee"));
        Assert.Equal("NotRunning", await AskAsync("other", "Fee"));

        Task<string> AskAsync(string projection, string stored) =>
            actor.Ask<string>($"{projection} {TypedValueSerializer.Id} NewEventClassTests.{stored}",
                Patience.Limit);
    }

    public Task InitializeAsync()
    {
        _running.Add(new ProjectingApplication($"{At(_folder["n1"])}id = n1, {_members}"));
        return Task.CompletedTask;
    }

    public async Task DisposeAsync()
    {
        foreach (var application in Enumerable.Reverse(_running)) await application.DisposeAsync();
    }

    public void Dispose() => _folder.Dispose();

    private static ProjectionOptions Options(params Type[] types) => new()
    {
        EventTypes = types,
        Workers = 1,
        OnFailure = ProjectionFailure.Skip,
        Attempts = 1,
        MaxBackoff = TimeSpan.FromMilliseconds(100),
    };

    private static Task Count(EventEnvelope envelope, ProjectionContext context)
    {
        context.Add(envelope.Event.GetType().Name, 1);
        return Task.CompletedTask;
    }

    private static async Task StartFirstAsync(ProjectingApplication instance, ProjectionOptions options)
    {
        instance.Projections.Start(Name, Count, options);
        await instance.WriteAsync("first", Name, new Deposit());
        await instance.Projections.WaitForEndAsync(Name, Patience.Limit);
    }

    private static async Task<string> AwaitWaitAsync(ProjectingApplication instance) =>
        (await Within.Eventually(
            "the worker waits or ends", () => instance.Projections.GetStatusAsync(Name),
            status => status.Failures.Count > 0 || status.Offset == status.LastOffset)).Failures.Single();

    // The new release stores events right after its start, and ends before its worker gets them.
    private static async Task RollBackAsync(
        ProjectingApplication old, ProjectingApplication next, params object[] events)
    {
        await old.Projections.PauseAsync(Name, Patience.Limit);
        next.Projections.Start(Name, Count, Options(typeof(Deposit), typeof(Fee)));
        await next.WriteAsync("ann", Name, events);
        await next.DisposeAsync();
        await old.Projections.ResumeAsync(Name);
    }

    private ProjectingApplication Run(bool hasFees, string more = "")
    {
        var typed = new TypedValueOptions(typeof(Fee).Assembly)
        {
            Includes = type => type == typeof(Deposit) || type == typeof(Refund)
                || (hasFees && type == typeof(Fee)),
        };
        var config = BootstrapSetup.Create().WithConfig(ConfigOf(_members, more));
        _running.Add(new ProjectingApplication(ActorSystem.Create("shop", typed.ToSetup().And(config))));
        return _running[^1];
    }

    private async Task<ProjectingApplication> JoinAsync(bool hasFees)
    {
        var instance = Run(hasFees, InCluster);
        var cluster = Akka.Cluster.Cluster.Get(instance.System);
        cluster.Join(Akka.Cluster.Cluster.Get(_running[1].System).SelfAddress);
        await Within.Eventually("it is up", () => cluster.SelfMember.Status == MemberStatus.Up);
        return instance;
    }

    internal sealed record Deposit;

    internal sealed record Refund;

    internal sealed record Fee;

    internal sealed class SameEvent : IEventAdapter
    {
        public string Manifest(object evt) => "";

        public object ToJournal(object evt) => evt;

        public IEventSequence FromJournal(object evt, string manifest) => EventSequence.Single(evt);
    }
}
