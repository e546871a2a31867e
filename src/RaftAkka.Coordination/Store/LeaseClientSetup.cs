using Akka.Actor.Setup;
using RaftAkka.Client;

namespace RaftAkka.Coordination.Store;

/// <summary>Hands the application's client to the leases of an actor system.</summary>
internal sealed class LeaseClientSetup(IRaftClient client) : Setup
{
    public IRaftClient Client => client;
}
