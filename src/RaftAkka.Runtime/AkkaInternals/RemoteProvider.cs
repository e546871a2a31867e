using Akka.Actor;
using Akka.Remote;
using Akka.Remote.Transport;

namespace RaftAkka.AkkaInternals;

/// <summary>The running Akka.Remote of an actor system.</summary>
internal static class RemoteProvider
{
    public static bool IsIn(ActorSystem system) => Of(system) is not null;

    /// <returns>The address of each transport; none without Akka.Remote.</returns>
    public static IEnumerable<Address> AddressesOf(ActorSystem system) =>
        Of(system)?.Transport.Addresses ?? Enumerable.Empty<Address>();

    /// <returns>The object that Akka.Remote itself reads; null without Akka.Remote.</returns>
    public static RemoteSettings? SettingsOf(ActorSystem system) => Of(system)?.RemoteSettings;

    /// <summary>Asks each transport to close its connections with a peer.</summary>
    public static void Disassociate(ActorSystem system, Address peer) =>
        Of(system)?.Transport.ManagementCommand(new ForceDisassociate(peer));

    private static IRemoteActorRefProvider? Of(ActorSystem system) =>
        ((ExtendedActorSystem)system).Provider as IRemoteActorRefProvider;
}
