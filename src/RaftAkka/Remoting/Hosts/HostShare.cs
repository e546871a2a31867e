using System.Collections.Immutable;
using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Configuration;
using RaftAkka.Settings;
using RaftAkka.Telemetry;

namespace RaftAkka.Hosts;

/// <summary>
/// The share of one server or client in a host whose actor system RaftAkka has started itself. The system
/// ends with the last share. Thread-safe.
/// </summary>
internal sealed class HostShare
{
    private static readonly Lock Changing = new();

    private Task? _left;

    private HostShare(RaftHost host, HostOwner owner, RaftNodeSettings? server)
    {
        (Host, Owner, Server) = (host, owner, server);
        lock (Changing) All = All.Add(this);
    }

    /// <summary>The shares in all hosts of this process, oldest first.</summary>
    public static ImmutableList<HostShare> All { get; private set; } = [];

    public RaftHost Host { get; }

    public HostOwner Owner { get; }

    /// <summary>The settings of the server; null for a client.</summary>
    public RaftNodeSettings? Server { get; }

    /// <summary>Starts a host.</summary>
    /// <param name="system">The name of its actor system.</param>
    /// <param name="config">All of its settings.</param>
    /// <param name="owner">The application.</param>
    /// <param name="server">The settings of the first server; null for a client.</param>
    public static HostShare StartHost(string system, Config config, HostOwner owner, RaftNodeSettings? server)
    {
        var setup = ActorSystemSetup.Create(
            BootstrapSetup.Create().WithConfig(config), new ForwardingLogger.Target(owner.Log));
        // With a setup, Akka first loads App.config and the XML parser, which is a twentieth of a start.
        var started = ForwardingLogger.IsNamedIn(config)
            ? ActorSystem.Create(system, setup)
            : ActorSystem.Create(system, config);
        return new HostShare(RaftHost.Of(started), owner, server);
    }

    /// <summary>Adds a server or client to the same host; null if this share has left meanwhile.</summary>
    public HostShare? TryAdd(HostOwner owner, RaftNodeSettings? server)
    {
        lock (Changing) return All.Contains(this) ? new HostShare(Host, owner, server) : null;
    }

    /// <summary>Gives the share up. If it was the last one, the task ends with the actor system.</summary>
    public Task LeaveAsync()
    {
        lock (Changing) return _left ??= Leave();
    }

    /// <summary>Ends the actor system unless it has other shares; null if it has.</summary>
    public Task? LeaveIfLast()
    {
        lock (Changing) return All.Exists(share => share != this && share.Host == Host) ? null : LeaveAsync();
    }

    private Task Leave()
    {
        All = All.Remove(this);
        if (All.Find(share => share.Host == Host) is not { } oldest) return Host.System.Terminate();

        // The loggers of an application that leaves may end with it.
        if (Host.System.Settings.Setup.Get<ForwardingLogger.Target>() is { HasValue: true } target)
            target.Value.Log = oldest.Owner.Log;
        return Task.CompletedTask;
    }
}
