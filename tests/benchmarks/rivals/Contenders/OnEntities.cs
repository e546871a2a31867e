using Akka.Actor;
using Akka.Cluster.Hosting;
using Akka.Cluster.Sharding;
using Akka.Hosting;
using RaftAkka.Cluster.Entities;

namespace Rivals.Contenders;

/// <summary>A sharded <c>PersistentEntity</c> for each counter.</summary>
internal sealed class OnEntities : IContender
{
    private IActorRef _region = ActorRefs.Nobody;

    public void AddTo(WebApplicationBuilder builder) => builder.AddRaftAkka(akka => akka
        .WithShardRegion<CounterEntity>(
            "counters", id => Props.Create(() => new CounterEntity(id)),
            HashCodeMessageExtractor.Create(30, message => (message as CounterCommand)?.Id),
            new ShardOptions()));

    public async Task StartAsync(IServiceProvider services) =>
        _region = await services.GetRequiredService<IRequiredActor<CounterEntity>>().GetAsync();

    public Task<int> AddAsync(string id, string key) => AskAsync(new Raise(id, 1), new EntityCommandId(key));

    // With an id, a read outlasts the crash of an instance.
    public Task<int> ReadAsync(string id) => AskAsync(new ReadTotal(id), EntityCommandId.New());

    private async Task<int> AskAsync(CounterCommand command, EntityCommandId id) =>
        (await _region.AskEntityAsync<Total>(command, id, TemplateSetup.Timeout)).Value;
}

public abstract record CounterCommand(string Id);

public sealed record Raise(string Id, int Amount) : CounterCommand(Id);

public sealed record ReadTotal(string Id) : CounterCommand(Id);

public sealed record Added(int Amount);

public sealed record Total(int Value);

internal sealed class CounterEntity : PersistentEntity<Total>
{
    public CounterEntity(string id) : base($"counter-{id}", new Total(0))
    {
        Command<Raise>(raise => Store(new Added(raise.Amount)));
        Command<ReadTotal>(_ => Answer(State));
    }

    protected override Total Apply(Total state, object stored) => new(state.Value + ((Added)stored).Amount);
}
