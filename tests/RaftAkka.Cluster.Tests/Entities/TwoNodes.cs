using Akka.Actor;
using Akka.Cluster.Sharding;
using RaftAkka.Cluster.Entities;
using RaftAkka.Cluster.Reminders;

namespace RaftAkka.Cluster.Tests.Entities;

/// <summary>A node with entities and one that only asks them. Both have Akka's JSON.</summary>
public sealed class TwoNodes : IAsyncLifetime
{
    private int _entities;

    internal EntityNode Home { get; } = new();

    internal EntityNode Other { get; } = new(hasJournal: false);

    /// <summary>A task that ends on another thread, as a service's call does.</summary>
    internal static async Task CallServiceAsync() =>
        await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        await Other.DisposeAsync();
        await Home.DisposeAsync();
    }

    /// <summary>Starts an entity whose constructor takes its persistence id, and these arguments.</summary>
    internal TestedEntity Start<TEntity>(params object[] arguments) =>
        new(this, $"entity-{++_entities}", typeof(TEntity), arguments);
}

[CollectionDefinition(nameof(TwoNodes))]
public sealed class TwoNodesUsers : ICollectionFixture<TwoNodes>;

/// <summary>The only entity of a region. Both have its persistence id as their name.</summary>
internal sealed class TestedEntity
{
    private readonly TwoNodes _nodes;
    private readonly IActorRef _region;
    private volatile Props _props;

    public TestedEntity(TwoNodes nodes, string id, Type type, object[] arguments)
    {
        _nodes = nodes;
        Id = id;
        _props = Props.Create(type, [id, .. arguments]);
        _region = nodes.Home.StartRegion(id, _ => _props);
    }

    public string Id { get; }

    public Task<object> AskAsync(object command) =>
        _region.AskEntityAsync<object>(new ShardingEnvelope(Id, command), Patience.Limit);

    public Task<object> AskAsync(object command, string commandId) => _region.AskEntityAsync<object>(
        new ShardingEnvelope(Id, command), new EntityCommandId(commandId), Patience.Limit);

    public Task<EntityException> FailAsync(object command) =>
        Assert.ThrowsAsync<EntityException>(() => AskAsync(command));

    public void Tell(object command, IActorRef? sender = null) =>
        _region.Tell(new ShardingEnvelope(Id, command), sender);

    public void Passivate() => TestRegion.Passivate(_region, Id);

    /// <summary>Lets the entity start anew as another class.</summary>
    public void Deploy<TEntity>(params object[] arguments)
    {
        _props = Props.Create(typeof(TEntity), [Id, .. arguments]);
        Passivate();
    }

    /// <summary>Schedules a reminder for a time that never comes, and delivers it once.</summary>
    public async Task RemindAsync(object message)
    {
        await RaftReminders.Get(_nodes.Home.System)
            .ScheduleAsync(Recipient.Entity(Id, Id), "key", message, TimeSpan.FromDays(1));
        _region.Tell(Assert.Single(await PendingAsync()), ActorRefs.NoSender);
    }

    public Task<List<Reminder>> PendingAsync() => _nodes.Home.PendingAsync(Recipient.Entity(Id, Id));
}
