using RaftAkka.Cluster;
using RaftAkka.Cluster.Aggregates;
using RaftAkka.Typed;

namespace Rivals.Contenders;

/// <summary>An aggregate for each counter.</summary>
internal sealed class OnAggregates : IContender
{
    private IAggregateClient<CounterAggregate>? _counters;

    public void AddTo(WebApplicationBuilder builder)
    {
        builder.AddRaftAkka();
        builder.Services.AddAggregate<CounterAggregate>("counter");
    }

    public Task StartAsync(IServiceProvider services)
    {
        _counters = services.GetRequiredService<IAggregateClient<CounterAggregate>>();
        return Task.CompletedTask;
    }

    public Task<int> AddAsync(string id, string key) => _counters!.ExecuteAsync(id, new AddAmount(1), key);

    public Task<int> ReadAsync(string id) => _counters!.QueryAsync(id, new GetTotal());
}

public sealed record AddAmount(int Amount) : ICommand<int>;

public sealed record GetTotal : IQuery<int>;

public sealed record Added(int Amount);

public sealed record Total(int Value);

internal sealed class CounterAggregate : Aggregate<Total>
{
    public CounterAggregate() : base(new Total(0))
    {
        Handle<AddAmount, int>((_, add) => Store(new Added(add.Amount)).ThenAnswer(after => after.Value));
        HandleMessage<AmountSent>((_, sent) => Store(new Added(sent.Amount)));
        HandleQuery<GetTotal, int>((total, _) => total.Value);
    }

    protected override Total Apply(Total state, object stored) => new(state.Value + ((Added)stored).Amount);
}
