using System.Collections.Concurrent;
using Akka.Actor;
using Akka.DependencyInjection;
using Microsoft.Extensions.Hosting;
using RaftAkka.Hosting.Runtime;
using RaftAkka.Persistence.Calls;

namespace RaftAkka.Cluster.Projections;

/// <summary>
/// What this instance answers to the <see cref="PeerInterests"/> of others. Create it before the instance
/// joins the cluster. Thread-safe.
/// </summary>
internal sealed class OwnInterests : IExtension
{
    // A step of the start may wait for a projection's effect, without a call that tells us so.
    private static readonly TimeSpan StartMax = TimeSpan.FromMinutes(5);

    private readonly ExtendedActorSystem _system;
    private readonly IHostApplicationLifetime? _host;
    private readonly Lazy<Payloads> _payloads;
    private readonly ConcurrentDictionary<string, ProjectionPlan> _started = new();
    private readonly ConcurrentDictionary<string, bool> _awaited = new();

    private OwnInterests(ExtendedActorSystem system)
    {
        _system = system;
        _payloads = new(() => new Payloads(system, defaultSerializer: null));
        if (!system.Settings.HasCluster) return;

        var setup = system.Settings.Setup.Get<DependencyResolverSetup>();
        _host = setup.HasValue ? HostStop.FindHost(setup.Value.DependencyResolver) : null;
        InterestActor.Start(system, this);
    }

    private bool IsStarting =>
        _host is { ApplicationStarted.IsCancellationRequested: false } && _system.Uptime < StartMax;

    public static OwnInterests Of(ActorSystem system) => system.WithExtension<OwnInterests, Provider>();

    public void Add(ProjectionPlan projection) => _started[projection.Name] = projection;

    /// <summary>The caller waits for a projection, so its workers must not wait for the start.</summary>
    public void MarkAwaited(string projection) => _awaited[projection] = true;

    public InterestAnswer Answer(string projection, StoredType stored)
    {
        // Read this first: between the two reads, the host may start the projection and end its start.
        var mayStartIt = IsStarting && !_awaited.ContainsKey(projection);
        if (_started.TryGetValue(projection, out var plan))
            return plan.Release?.Refusal is null
                ? new InterestAnswer.Running(plan.Types.InterestIn(stored), [.. plan.Types.ListedNames])
                : new InterestAnswer.NotRunning();

        return mayStartIt && stored.FindClass(_payloads.Value) is not null
            ? new InterestAnswer.Starting()
            : new InterestAnswer.NotRunning();
    }

    internal sealed class Provider : ExtensionIdProvider<OwnInterests>
    {
        public override OwnInterests CreateExtension(ExtendedActorSystem system) => new(system);
    }
}
