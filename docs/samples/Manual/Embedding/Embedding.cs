using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using RaftAkka.Hosting;
using RaftAkka.KeyValue;

namespace Manual;

/// <summary>The README's program: one server and its client in an application.</summary>
public static class Embedding
{
    public static async Task RunAsync()
    {
        var builder = Host.CreateApplicationBuilder();
        builder.Services
            .AddRaft(raft =>
            {
                raft.Cluster = "orders";
                raft.Server = "n1";
                raft.Members["n1"] = "127.0.0.1:4061";   // Three members survive the loss of one.
                raft.DataDirectory = "data/n1";
                raft.StateMachine = () => new KeyValueMachine();   // Or your own IStateMachine.
            })
            .AddTypedClient<IKeyValueClient, KeyValueClient>();

        using var host = builder.Build();
        await host.StartAsync();
        var orders = host.Services.GetRequiredService<IKeyValueClient>();
        await orders.PutAsync("orders/1", "two coffees");
    }
}
