using Akka.Actor;
using Akka.Configuration;
using RaftAkka.Hosts;
using RaftAkka.Tcp;
using RaftAkka.Tls;

namespace RaftAkka.Hosting.Systems;

/// <summary>Compares a Raft group's port with that of the application's actor system.</summary>
internal static class ApplicationPorts
{
    /// <summary>
    /// Makes Akka.Remote's port refuse certificates that have only limited rights at Raft's port.
    /// </summary>
    /// <param name="application">The application's actor system.</param>
    /// <param name="ofRaft">The group's HOCON.</param>
    public static void Watch(ActorSystem application, Config ofRaft)
    {
        // Does nothing without access rules: only servers need them, so a client may not have them.
        if (RemotingPorts.HasOwnTransport(application)
            && TlsSettings.From(application.Settings.Config) is { } own
            && TlsSettings.From(ofRaft) is { HasSecret: false, Access.IsEmpty: false } tls)
            RaftHost.Of(application).Connections.Restrict(new(tls, own.Access, application.Scheduler));
    }
}
