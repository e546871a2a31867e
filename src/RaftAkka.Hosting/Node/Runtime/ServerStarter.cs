using Akka.Configuration;
using RaftAkka.Hosting.Plans;
using RaftAkka.Hosting.Systems;
using RaftAkka.Hosts;
using RaftAkka.Memory;
using RaftAkka.Protocol;
using RaftAkka.Settings;
using RaftAkka.Tcp;
using RaftAkka.Telemetry;
using RaftAkka.Tls;

namespace RaftAkka.Hosting.Runtime;

/// <summary>
/// Starts a server in an actor system of RaftAkka's: for <c>AddRaft</c>, <c>WithRaft</c>, a journal, the
/// leases of a cluster, and the tools.
/// </summary>
/// <param name="Settings">Its valid settings.</param>
/// <param name="Config">Its HOCON settings, such as those of TLS.</param>
/// <param name="Machine">Creates a new, empty state machine.</param>
/// <param name="Owner">The application.</param>
internal sealed record ServerStarter(
    RaftNodeSettings Settings, Config Config, Func<IStateMachine> Machine, HostOwner Owner)
{
    /// <summary>False for an embedded server, which no other process can reach.</summary>
    public bool HasPort { get; init; } = true;

    /// <summary>
    /// The TLS rule for its ports. Its advice names the settings of the hosting API in use.
    /// </summary>
    public TlsRule Tls { get; init; } = TlsRule.InHocon(Config);

    /// <summary>Another group whose server the application starts on the same port.</summary>
    public GroupName? GroupBeside { get; init; }

    /// <summary>The settings of the logger of a new host with a port.</summary>
    public string Logger { get; init; } = ForwardingLogger.Hocon;

    /// <summary>The heap share that the state machine needs, if it does not claim one itself.</summary>
    public MemoryShare? Memory { get; init; }

    /// <summary>Warnings about the settings. The host logs them even if the start fails.</summary>
    public IEnumerable<string> Warnings { get; init; } = [];

    /// <summary>Receives the node's events, one at a time.</summary>
    public Action<HostedGroup, object>? OnEvent { get; init; }

    /// <summary>Checks the certificates, finds or starts the host, and starts the server in it.</summary>
    /// <exception cref="RaftConfigurationException">TLS is missing, or cannot work.</exception>
    /// <exception cref="InvalidOperationException">The server cannot listen.</exception>
    public HostedGroup Run()
    {
        if (HasPort)
        {
            TlsCheck.Run(Config, Settings, DateTimeOffset.UtcNow);
            Tls.Require($"Raft server {Settings.Server}", OpenPort.OfServer(Settings, Config));
        }

        var share = HasPort
            ? ServerHosts.AtAddress(Settings, Config, Owner, Logger)
            : ServerHosts.WithoutPort(Settings, Config, Owner);
        try
        {
            if (GroupBeside is { } other) share.Host.Groups[other.Value].IsAnnounced = true;
            SettingWarnings.Log(share.Host.System, Warnings);
            ApplicationSystem.RequireTransportForTls(share.Host.System);
            share.Host.Groups[Settings.Group.Value].Access = TlsSettings.From(Config)?.Access;
            var group = new HostedGroup(share.Host, Owner.Application, Settings, Machine, OnEvent, share);
            if (Memory is not null) share.Host.Memory.Claim(group, Memory);
            return group;
        }
        catch
        {
            share.LeaveAsync().Wait(HostedGroup.StopTimeout);
            throw;
        }
    }
}
