using RaftAkka.Cluster;
using RaftAkka.Cluster.Aggregates;

namespace Rivals.Contenders;

/// <summary>For 'aggregate-messages': an addition to c7 sends messages to the counters c70 to c79.</summary>
internal sealed class OnMessages : IContender
{
    private readonly OnAggregates _counters = new();
    private IAggregateClient<SenderAggregate>? _senders;

    public void AddTo(WebApplicationBuilder builder)
    {
        _counters.AddTo(builder);
        builder.Services.AddAggregate<SenderAggregate>("sender");
    }

    public Task StartAsync(IServiceProvider services)
    {
        _senders = services.GetRequiredService<IAggregateClient<SenderAggregate>>();
        return _counters.StartAsync(services);
    }

    public Task<int> AddAsync(string id, string key) => _senders!.ExecuteAsync(id, new AddAmount(1), key);

    public Task<int> ReadAsync(string id) => _counters.ReadAsync(id);
}

public sealed record AmountSent(int Amount);

internal sealed class SenderAggregate : Aggregate<Total>
{
    public SenderAggregate() : base(new Total(0)) => Handle<AddAmount, int>((_, add, context) =>
    {
        var changes = Store(new Added(add.Amount));
        for (var digit = 0; digit < 10; digit++)
            changes = changes.Send<CounterAggregate>($"{context.Id}{digit}", new AmountSent(add.Amount));
        return changes.ThenAnswer(after => after.Value);
    });

    protected override Total Apply(Total state, object stored) => new(state.Value + ((Added)stored).Amount);
}
