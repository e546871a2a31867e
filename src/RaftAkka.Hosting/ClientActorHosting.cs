using Akka.Actor;
using Akka.Hosting;
using Microsoft.Extensions.DependencyInjection;
using RaftAkka.Client;
using RaftAkka.Hosting.Runtime;
using RaftAkka.Hosting.Systems;

namespace RaftAkka.Hosting;

/// <summary>Puts client actors into Akka.Hosting's registry.</summary>
public static class ClientActorHosting
{
    /// <summary>
    /// Starts a client actor, which others get as <see cref="IRequiredActor{TKey}"/>. It uses the client of
    /// an earlier <c>WithRaftClient</c>, or of <c>AddRaft</c> or <c>AddRaftClient</c>. Without any of them,
    /// it uses the section <c>raft</c> of the actor system's HOCON.
    /// </summary>
    /// <typeparam name="TKey">The actor's key in the registry: any type.</typeparam>
    /// <param name="builder">The builder of the application's actor system.</param>
    /// <param name="props">
    /// <c>KeyValueClientActor.Props</c> or <c>StateMachineClientActor.Props&lt;TCommand, TResult&gt;</c>.
    /// </param>
    /// <param name="group">The name of the client's group; null for the default group.</param>
    /// <returns>The same builder.</returns>
    public static AkkaConfigurationBuilder WithRaftClientActor<TKey>(
        this AkkaConfigurationBuilder builder, Func<IRaftClient, Props> props, string? group = null)
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentNullException.ThrowIfNull(props);
        return builder.WithStart((system, registry) =>
            registry.Register<TKey>(system.ActorOf(props(ClientOf(system, group)))));
    }

    private static IRaftClient ClientOf(ActorSystem system, string? group)
    {
        var config = system.Settings.Config;
        var configured = config.GetString("raft.group", "raft");
        var isDefault = group is null || group == configured;
        var services = ApplicationSystem.ServicesOf(system);
        var client = NodeRuntime.Of(system).Groups.FindClient(group ?? configured)
            ?? services.GetKeyedService<IRaftClient>(group)
            ?? (isDefault ? services.GetService<IRaftClient>() : null);
        if (client is not null) return client;

        string[] addresses = ["raft.client.seeds", "raft.members", "raft.servers"];
        return isDefault && addresses.Any(config.HasPath)
            ? RaftClient.For(system)
            : throw new InvalidOperationException(
                $"WithRaftClientActor finds no client of the Raft group \"{group ?? configured}\", so the "
                + "application does not start. Call WithRaftClient before it, or services.AddRaftClient, "
                + "or set raft.cluster-id and raft.client.seeds in the HOCON.");
    }
}
