using Akka.Actor;
using Akka.Configuration;
using RaftAkka.Hosts;
using RaftAkka.Tcp;
using RaftAkka.Tls;

namespace RaftAkka.Hosting.Systems;

/// <summary>Compares a Raft group's port with that of the application's actor system.</summary>
internal static class ApplicationPorts
{
    /// <summary>Warns later of roles that Akka.Remote's port ignores.</summary>
    /// <param name="application">The application's actor system.</param>
    /// <param name="ofRaft">The group's HOCON.</param>
    public static void Watch(ActorSystem application, Config ofRaft)
    {
        if (RemotingPorts.HasOwnTransport(application) && TlsSettings.IsOn(application.Settings.Config)
            && TlsSettings.From(ofRaft) is { } tls)
        {
            var own = ((ExtendedActorSystem)application).Provider.DefaultAddress;
            RaftHost.Of(application).RoleWarnings.CompareWith(tls.Access, $"{own.Host}:{own.Port}");
        }
    }
}
