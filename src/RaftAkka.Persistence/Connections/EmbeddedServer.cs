using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Configuration;
using RaftAkka.Client;
using RaftAkka.Dispatch;
using RaftAkka.Hosts;
using RaftAkka.Hosting.Systems;
using RaftAkka.Persistence.Storage;
using RaftAkka.Settings;
using RaftAkka.Telemetry;

namespace RaftAkka.Persistence.Connections;

/// <summary>
/// A cluster of one server with its client, in an actor system without remoting. It has no port, so no other
/// process can reach the journal.
/// </summary>
internal sealed class EmbeddedServer : IJournalSystems
{
    private readonly JournalPlan _plan;
    private readonly RaftNodeSettings _settings;
    private readonly ActorSystem _system;
    private volatile Exception? _failure;
    private bool _hasLed;

    public EmbeddedServer(ActorSystem application, JournalPlan plan)
    {
        (_plan, _settings, Client) =
            (plan, plan.Server!.Settings, new RaftClient(plan.Client.Settings.Timeout));
        var config = ConfigurationFactory
            .ParseString($"{SilentLogger.Beside(typeof(ForwardingLogger))}\nakka.actor.provider = local")
            .WithFallback(plan.Server.Config).WithFallback(ReferenceConfig.Node);
        _system = ActorSystem.Create("raftakka", ActorSystemSetup.Create(
            BootstrapSetup.Create().WithConfig(config),
            new ForwardingLogger.Target(application.EventStream)));
        NodeEvents.Subscribe(_system, OnNodeEvent);
        SpareThreads.Start();
        var parts = RaftNodeParts.OfProduction(_settings, () => new JournalMachine()) with { Links = null };
        _system.ActorOf(RaftNode.Props(_settings, parts), _settings.Group.Value);
    }

    public RaftClient Client { get; }

    public Exception? Failure => _failure;

    public async Task StopAsync()
    {
        await Client.StopAsync(_plan.Client.DrainTimeout).ConfigureAwait(false);
        await _system.Terminate().ConfigureAwait(false);
    }

    private void OnNodeEvent(object message)
    {
        var members = RaftHost.Of(_system).Groups[_settings.Group.Value].View.Members;
        switch (message)
        {
            case RaftNodeFailed failed:
                Fail(failed.Cause);
                break;
            case RaftNodeReady when members.Count > 1:
                Fail(new InvalidOperationException(
                    $"The data in {_settings.DataDirectory} belongs to a cluster of the servers "
                    + $"{string.Join(", ", members.Select(member => member.Server))}. Set id and members."));
                break;

            // Calls wait for this start. An earlier one would be refused, and pause before its next try.
            case RaftLeaderChanged { IsLeader: true } when !_hasLed && _failure is null:
                _hasLed = true;
                Client.StartActor(
                    _system, _plan.Client.Settings, EmbeddedAddress.Local(_system, _settings), "client");
                break;
        }
    }

    private void Fail(Exception cause)
    {
        _failure = cause;
        Client.Dispose();   // No other server will answer.
    }
}
