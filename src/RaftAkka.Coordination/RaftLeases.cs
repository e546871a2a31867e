using System.Text;
using Akka.Actor;
using Akka.Configuration;
using Akka.Coordination;
using Akka.Event;
using RaftAkka.Client;
using RaftAkka.Coordination.Store;
using RaftAkka.Hosting.Runtime;
using RaftAkka.KeyValue;
using RaftAkka.Settings;
using RaftAkka.Telemetry;

namespace RaftAkka.Coordination;

/// <summary>
/// The extension behind the <see cref="RaftLease"/>s of an actor system. It tests the cluster when it starts, logs the result, and
/// releases the leases when the actor system terminates. Only the lease of lease-majority is left to expire,
/// after at least <c>release-after</c>, because the other side of the split may not have asked for it yet.
/// Under <c>WithRaftCluster</c>, the node's membership takes the place of that test.
/// </summary>
public sealed class RaftLeases : IExtension
{
    private const string DefaultPrefix = "akka/leases/";

    private static readonly TimeSpan SelfTestRetryDelay = TimeSpan.FromSeconds(10);

    private readonly ExtendedActorSystem _system;
    private readonly TimeoutSettings _timeouts;
    private readonly TimeSpan _timeToLiveMin;

    private RaftLeases(ExtendedActorSystem system, GivenStore? given)
    {
        HoconCycles.Refuse(system.Settings.Config);
        var section = (system.Settings.Config.GetConfig(RaftLease.ConfigPath) ?? Config.Empty)
            .WithFallback(system.Settings.Config.WithFallback(LeaseProvider.DefaultConfig()).GetConfig("akka.coordination.lease"));
        var prefix = section.GetString("key-prefix", DefaultPrefix);
        if (Encoding.UTF8.GetByteCount(prefix) is 0 or > LeaseStore.PrefixBytesMax)
            throw new ConfigurationException(
                $"Invalid {RaftLease.ConfigPath}.key-prefix '{prefix}': expected 1 to {LeaseStore.PrefixBytesMax} bytes.");

        (_system, _timeToLiveMin) = (system, given?.TimeToLiveMin ?? TimeSpan.Zero);
        _timeouts = Extend(TimeoutSettings.Create(section));
        var log = Logging.GetLogger(system, typeof(RaftLease));
        Raft = given?.Client ?? ClientOf(system);
        Store = new LeaseStore(new KeyValueClient(Raft), prefix, TimeProvider.System, log, given?.Place);

        Resolver = new ResolverLease(system);
        if (Resolver.IsUsed)
            log.Warning(
                LogId.SettingDoubtful,
                "The Split Brain Resolver uses lease-majority. A node that is downed during a pause, and wakes up more "
                + "than release-after ({0} s) later, gets the lease and continues as a second cluster. Prefer "
                + "keep-majority, and keep the lease for singletons and shards.", Resolver.ReleaseAfter.TotalSeconds);

        NodeRuntime.Of(system).OnStop(StopSteps.ReleaseLeases, ReleaseAsync);

        // No self-test for a given store, which may not be bootstrapped yet. The node's membership is itself
        // a lease, and reports failures.
        if (given is null && !Inspection.IsRunning) _ = TestUntilItWorksAsync(NewTestLease());
    }

    internal IRaftClient Raft { get; }

    internal LeaseStore Store { get; }

    internal TimeSpan HeartbeatTimeout => _timeouts.HeartbeatTimeout;

    internal ResolverLease Resolver { get; }

    /// <summary>Returns the extension of an actor system, and starts it if this is the first call.</summary>
    /// <exception cref="ConfigurationException">A setting of the lease is invalid.</exception>
    /// <exception cref="Settings.RaftConfigurationException">A setting of the Raft client is missing or invalid.</exception>
    public static RaftLeases Get(ActorSystem system)
    {
        ArgumentNullException.ThrowIfNull(system);
        return system.WithExtension<RaftLeases, Provider>();
    }

    /// <summary>Starts the extension with the store of its node, unless it already runs.</summary>
    internal static RaftLeases Start(ActorSystem system, GivenStore given) =>
        (RaftLeases)system.RegisterExtension(new Provider { Given = given });

    /// <summary>
    /// Raises a lease's time to live to this node's minimum, and the resolver's to <c>release-after</c>.
    /// </summary>
    internal LeaseSettings Extend(LeaseSettings lease) =>
        Resolver.Extend(lease.WithTimeoutSettings(Extend(lease.TimeoutSettings)));

    internal LeaseUser UserOf(LeaseSettings settings) => settings.LeaseName switch
    {
        var name when name == Resolver.Name => LeaseUser.Resolver,
        var name when name.StartsWith($"{_system.Name}-shard-", StringComparison.Ordinal) => LeaseUser.Shard,
        var name when name.StartsWith($"{_system.Name}-singleton-", StringComparison.Ordinal) => LeaseUser.Singleton,
        _ => LeaseUser.Application,
    };

    /// <summary>The fencing token of a lease; null unless this actor system holds the lease now.</summary>
    public long? TokenOf(string leaseName) => Store.Find(leaseName)?.Token;

    /// <summary>Acquires and releases a lease with a random name. That takes a read and three writes.</summary>
    /// <exception cref="LeaseException">Leases do not work now; the message says why.</exception>
    public Task SelfTestAsync() => TestAsync(NewTestLease());

    private static IRaftClient ClientOf(ActorSystem system)
    {
        if (Inspection.IsRunning) return new RaftClient(TimeSpan.FromMinutes(1));
        if (system.Settings.Setup.Get<LeaseClientSetup>() is { HasValue: true } setup) return setup.Value.Client;

        var own = OwnClient.Beside(system, system.Settings.Config, "The Raft lease");
        NodeRuntime.Of(system).OnStop(StopSteps.StopLeaseClient, own.StopAsync);
        return own.Client;
    }

    private TimeoutSettings Extend(TimeoutSettings timeouts) =>
        timeouts.HeartbeatTimeout < _timeToLiveMin ? timeouts.WithHeartbeatTimeout(_timeToLiveMin) : timeouts;

    private RaftLease NewTestLease() =>
        new(new LeaseSettings($"{_system.Name}-self-test-{Guid.NewGuid():N}", _system.Name, _timeouts, Config.Empty), Store);

    private static async Task TestAsync(RaftLease lease)
    {
        await lease.Acquire().ConfigureAwait(false);
        await lease.Release().ConfigureAwait(false);
    }

    private async Task TestUntilItWorksAsync(RaftLease lease)
    {
        while (!_system.WhenTerminated.IsCompleted)
        {
            try
            {
                await TestAsync(lease).ConfigureAwait(false);
                Store.Log.Info("The Raft lease passed its self-test. Its keys begin with '{0}'.", Store.Prefix);
                return;
            }
            catch (LeaseException failure)
            {
                Store.Log.Warning(
                    LogId.LeaseTestFailed,
                    "The Raft lease failed its self-test, which runs again in {0} s. Until it passes, its singletons and shards "
                    + "do not start. {1}", SelfTestRetryDelay.TotalSeconds, failure.Message);
            }

            await Task.Delay(SelfTestRetryDelay).ConfigureAwait(false);
        }
    }

    private Task ReleaseAsync()
    {
        // Let the resolver's lease expire instead of releasing it. Its holder may have downed itself, and the
        // other side of the split may not have asked for it yet.
        Store.Find(Resolver.Name)?.Abandon();

        return Store.DisposeAsync().AsTask();
    }

    /// <summary>A lease store that the node hosts or chooses itself.</summary>
    /// <param name="Client">Its client.</param>
    /// <param name="Place">The node's <see cref="DirectoryProof.Place"/>; null if it has no proof.</param>
    /// <param name="TimeToLiveMin">The shortest <c>heartbeat-timeout</c>, whatever the settings say.</param>
    internal sealed record GivenStore(IRaftClient Client, string? Place, TimeSpan TimeToLiveMin);

    private sealed class Provider : ExtensionIdProvider<RaftLeases>
    {
        public GivenStore? Given { get; init; }

        public override RaftLeases CreateExtension(ExtendedActorSystem system) => new(system, Given);
    }
}
