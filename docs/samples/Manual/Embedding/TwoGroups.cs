using Microsoft.Extensions.DependencyInjection;
using RaftAkka.Hosting;
using RaftAkka.KeyValue;

namespace Manual;

public static class TwoGroups
{
    public static void Add(IServiceCollection services)
    {
        services.AddRaft("orders", raft => raft.StateMachine = () => new KeyValueMachine())
            .AddTypedClient<IKeyValueClient, KeyValueClient>();
        services.AddRaft("stock", raft => raft.StateMachine = () => new KeyValueMachine())
            .AddTypedClient<IKeyValueClient, KeyValueClient>();
    }
}

public sealed class Checkout(
    [FromKeyedServices("orders")] IKeyValueClient orders, [FromKeyedServices("stock")] IKeyValueClient stock)
{
    public async Task OrderAsync(string article)
    {
        if (await stock.GetAsync(article) is not null) await orders.PutAsync($"orders/{article}", "1");
    }
}
