using Akka.Actor;
using Akka.Configuration;
using RaftAkka.Settings;
using RaftAkka.Telemetry;
using RaftAkka.Tls;

namespace RaftAkka.Client;

/// <summary>
/// A client in an actor system of its own, which ends with the client. It does not depend on the
/// application's remoting, and works after the application's actors have stopped.
/// </summary>
internal sealed class OwnClient
{
    private static readonly TimeSpan StopTimeout = TimeSpan.FromSeconds(5);

    private readonly Task _terminated;

    /// <param name="application">The actor system that gets the log.</param>
    /// <param name="config">A configuration, of which only the section <c>raft</c> applies.</param>
    /// <param name="owner">The client's name in error messages.</param>
    /// <exception cref="RaftConfigurationException">A setting is missing or invalid.</exception>
    public OwnClient(ActorSystem application, Config config, string owner)
    {
        var raft = ConfigSections.Raft(config);
        var settings = RaftConfiguration.ClientSettings(
            raft, $"{owner} of the actor system '{application.Name}'");
        TlsCheck.Run(raft, server: null, application.Scheduler.Now);
        var system = ClientSystem.Start(
            listenOn: null,
            raft.WithFallback($"akka.loglevel = {application.Settings.LogLevel}"),
            typeof(ForwardingLogger), new ForwardingLogger.Target(application.EventStream));
        Client = RaftClient.Start(system, settings, "client");
        _terminated = TerminateAsync(system);
    }

    public RaftClient Client { get; }

    /// <summary>Stops the client, and waits for the end of its actor system.</summary>
    public void Stop()
    {
        Client.Dispose();
        _terminated.Wait(StopTimeout);
    }

    /// <summary>Stops the client when an actor system terminates, after the actors below /user.</summary>
    public void StopWith(ActorSystem application)
    {
        try
        {
            // Not RegisterOnTermination: Akka waits only for the last callback, which is the application's.
            var keeper = ((ExtendedActorSystem)application).SystemActorOf(
                Props.Create(() => new Keeper(this)).WithDeploy(Deploy.Local));
            _terminated.ContinueWith(_ => ((IInternalActorRef)keeper).Stop(), TaskScheduler.Default);
        }
        catch (InvalidOperationException)
        {
            Stop();   // The application has terminated already.
            throw;
        }
    }

    private async Task TerminateAsync(ActorSystem system)
    {
        await Client.Stopped.ConfigureAwait(false);
        await system.Terminate().ConfigureAwait(false);
    }

    private sealed class Keeper(OwnClient client) : UntypedActor
    {
        protected override void OnReceive(object message) => Unhandled(message);

        protected override void PostStop() => client.Stop();
    }
}
