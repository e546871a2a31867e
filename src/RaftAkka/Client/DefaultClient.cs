using Akka.Actor;

namespace RaftAkka.Client;

/// <summary>Keeps the one client that an actor system's own HOCON describes.</summary>
internal sealed class DefaultClient(ActorSystem system) : IExtension
{
    private readonly Lock _starting = new();
    private RaftClient? _client;

    public static RaftClient Of(ActorSystem system) =>
        ((DefaultClient)system.RegisterExtension(new Provider())).GetOrStart();

    // Akka would keep the exception of a constructor, although a missing certificate can appear later.
    private RaftClient GetOrStart()
    {
        lock (_starting)
            return _client ??=
                OwnClient.Beside(system, system.Settings.Config, "The Raft client").StopWith(system);
    }

    private sealed class Provider : ExtensionIdProvider<DefaultClient>
    {
        public override DefaultClient CreateExtension(ExtendedActorSystem system) => new(system);
    }
}
