using Akka.Actor;
using RaftAkka.Client;
using RaftAkka.Dispatch;
using RaftAkka.Hosting.Health;
using RaftAkka.Hosting.Plans;
using RaftAkka.Hosting.Runtime;
using RaftAkka.Hosting.Systems;
using RaftAkka.Hosts;
using RaftAkka.Memory;
using RaftAkka.Protocol;
using RaftAkka.Settings;
using RaftAkka.Tls;

namespace RaftAkka.Persistence.Connections;

/// <summary>
/// A journal's client, and optionally one of its servers. They run in a separate host, so the application's
/// actor system keeps its own serializers and remoting. The key-value store that accompanies a journal is
/// hosted the same way.
/// </summary>
internal sealed class GroupNode
{
    private readonly GroupPlan _plan;
    private readonly HostOwner _owner;
    private volatile OwnClient? _client;
    private volatile Exception? _refusal;

    public GroupNode(
        ActorSystem application, GroupPlan plan, Func<IStateMachine> machine, MemoryShare? memory = null,
        Action<HostedGroup, object>? onEvent = null)
    {
        (_plan, _owner) = (plan, JournalAdvice.For(HostOwner.Of(application)));
        Client = new RaftClient(plan.Client.Settings.Timeout) { BeginsTrace = TraceRoots.Contains };
        if (Inspection.IsRunning && !plan.RunsInInspection) return;

        SocketThreads.OnApplication();
        LoggedSecrets.Report(application);
        SettingWarnings.Log(application, plan.Client.Warnings.Union(plan.Server?.Warnings ?? []));
        if (plan.Server is { Settings: var settings, Config: var config })
        {
            Action<HostedGroup, object> ownHandler =
                plan.IsEmbedded ? OnEmbeddedEvent : EmbeddedAddress.OnNodeEvent;
            Server = new ServerStarter(settings, config, machine, _owner)
            {
                HasPort = !plan.IsEmbedded,
                Tls = plan.Tls,
                GroupBeside = plan.GroupBeside,
                Memory = memory,
                OnEvent = onEvent + ownHandler,
            }.Run();
            Server.Health.Reword = JournalAdvice.In;
        }

        try
        {
            var own = plan.Client;
            if (!plan.IsEmbedded)
                _client = new(
                    Client, own.Settings, OwnClient.HostFor(own.Settings, own.Config, own.ListenOn, _owner));
        }
        catch
        {
            Server?.LeaveAsync(handsOver: false).Wait(HostedGroup.StopTimeout);
            throw;
        }

        var runtime = NodeRuntime.Of(application);
        if (Server is not null) runtime.Add(Server);
        else runtime.Health.AddClient(plan.Client.Settings.Group.Value, RaftHost.Of(_client!.System));
    }

    public RaftClient Client { get; }

    public RaftClientSettings ClientSettings => _plan.Client.Settings;

    /// <summary>The server in this process; null if there is none.</summary>
    public HostedGroup? Server { get; }

    /// <summary>Whether the server is embedded: the group's only member, without a port.</summary>
    public bool IsEmbedded => _plan.IsEmbedded && Server is not null;

    /// <summary>Why the server in this process has failed; null if it has not, or if there is none.</summary>
    public Exception? Failure => _refusal ?? Server?.Failure;

    /// <summary>The problems that do not keep the client from working through the other servers.</summary>
    public async Task<ProblemReport> WarningsAsync(CancellationToken stop) => new(Server is null
        ? RaftHost.Of(_client!.System).Certificates.Problems
        : await Server.Health.WarningsAsync(GroupHealth.ShortTimeout, stop).ConfigureAwait(false));

    /// <summary>
    /// Completes when the pending calls have their results and the data directory is unlocked.
    /// </summary>
    /// <param name="drains">Whether to wait for those results. Otherwise the calls fail at once.</param>
    public async Task StopAsync(bool drains = true)
    {
        var drainTimeout = drains && !Inspection.IsRunning ? _plan.Client.DrainTimeout : TimeSpan.Zero;
        await Client.StopAsync(drainTimeout).ConfigureAwait(false);
        if (_client is not null) await _client.Ended.ConfigureAwait(false);
        if (Server is not null) await Server.LeaveAsync(handsOver: !IsEmbedded).ConfigureAwait(false);
    }

    private void OnEmbeddedEvent(HostedGroup server, object message)
    {
        switch (message)
        {
            case RaftNodeFailed:
                Client.Dispose();   // No other server will answer.
                break;
            case RaftNodeReady when server.View.Roster.ToArray() is { Length: > 1 } members:
                _refusal = new InvalidOperationException(
                    $"The data in {server.Settings.DataDirectory} belongs to a cluster of the servers "
                    + $"{string.Join(", ", members.Select(member => member.Server))}. Set id and members, "
                    + "or the servers of WithRaftCluster.");
                Client.Dispose();
                break;

            // Start the client only once the server is leader; calls wait until then. An earlier client would
            // be rejected, and back off before its retry.
            case RaftLeaderChanged { IsLeader: true } when _client is null && !Client.Stopped.IsCompleted:
                if (server.Share!.TryAdd(_owner, server: null) is { } share)
                    _client = new OwnClient(Client, _plan.Client.Settings, share);
                break;
        }
    }
}
