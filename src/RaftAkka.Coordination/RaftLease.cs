using Akka.Actor;
using Akka.Configuration;
using Akka.Coordination;
using Akka.Event;
using RaftAkka.Coordination.Store;
using RaftAkka.Hosting.Runtime;
using RaftAkka.KeyValue.Data;
using RaftAkka.Telemetry;

namespace RaftAkka.Coordination;

/// <summary>
/// Akka's <see cref="Lease"/> in a Raft cluster that runs the key-value store. Name it as <c>lease-class</c> in HOCON, or call <see
/// cref="RaftLeaseHosting.WithRaftLease"/>. Safe to use from many threads; calls take effect in their order.
/// </summary>
/// <remarks>
/// The lease is renewed after each third of <c>heartbeat-timeout</c>. Its owner loses it nine tenths of that timeout after sending the
/// last renewal that was confirmed, and the servers free it only after the whole timeout.
/// </remarks>
public sealed class RaftLease : Lease
{
    /// <summary>The section with the settings: the value for Akka's <c>use-lease</c> and <c>lease-implementation</c>.</summary>
    public const string ConfigPath = "akka.coordination.lease.raft";

    private readonly LeaseStore _store;
    private readonly LeaseUser _user;
    private readonly LeaseKey _key;
    private readonly LeaseOperations _operations;
    private readonly MembershipGate _gate = new();
    private readonly bool _needsNoStore;
    private volatile Acquisition? _acquisition;
    private int _releases;

    /// <summary>Creates a lease that is not held yet. <see cref="LeaseProvider"/> calls it.</summary>
    /// <exception cref="ConfigurationException">A setting of the lease is invalid.</exception>
    /// <exception cref="RaftAkka.Settings.RaftConfigurationException">A setting of the Raft client is missing or invalid.</exception>
    public RaftLease(LeaseSettings settings, ExtendedActorSystem system)
        : this(
            RaftLeases.Get(system).Extend(settings), RaftLeases.Get(system).Store, RaftLeases.Get(system).UserOf(settings))
    {
        _gate = NodeRuntime.Of(system).Gate;

        // An inspected node has no store. Its shards and their coordinators only use its temporary journal.
        _needsNoStore = _user is LeaseUser.Shard or LeaseUser.Singleton && Inspection.IsIsolated(system);
    }

    internal RaftLease(LeaseSettings settings, LeaseStore store, LeaseUser user = LeaseUser.Application)
        : base(settings)
    {
        Validate(settings, store.Prefix);
        (_store, _key, _operations) = (store, new LeaseKey(settings, store, user), new LeaseOperations(settings, store.Time));
        _user = user;
    }

    /// <summary>The fencing token, which is greater for each later holder; null unless this owner holds the lease now.</summary>
    public long? Token => _acquisition is { IsHeld: true } held ? held.Token : null;

    /// <summary>Whether this owner holds the lease now. It reads the clock, and sends nothing.</summary>
    public override bool CheckLease() => Token is not null;

    /// <inheritdoc cref="Acquire(Action{Exception})"/>
    public override Task<bool> Acquire() => Acquire(leaseLostCallback: null);

    /// <summary>Acquires the lease if it is free. The holder gets true again, and keeps its token.</summary>
    /// <param name="leaseLostCallback">
    /// Called once if the lease ends without a release, and never before the task has ended. It replaces an earlier callback.
    /// </param>
    /// <returns>
    /// False if another owner holds the lease, or if <see cref="Release"/> was called meanwhile. An earlier
    /// process with the same owner name is another owner.
    /// </returns>
    /// <exception cref="LeaseTimeoutException">There was no answer within <c>lease-operation-timeout</c>.</exception>
    /// <exception cref="LeaseException">The servers refused, for example because the store is full.</exception>
    public override Task<bool> Acquire(Action<Exception>? leaseLostCallback)
    {
        if (_needsNoStore) return Task.FromResult(true);

        var (call, releases) = (new TaskCompletionSource<Task>(), Volatile.Read(ref _releases));
        var acquired = _operations.RunAsync("acquire", async deadline =>
        {
            var before = _acquisition;
            var held = before is { IsHeld: true } ? before : await TryAcquireAsync(deadline).ConfigureAwait(false);

            // Akka's singleton manager can call Acquire and then Release, and would start a singleton after true.
            if (releases != Volatile.Read(ref _releases)) return false;

            if (held != before || leaseLostCallback is not null)
                held?.ReportLossTo(cause => _ = ReportLossAsync(call.Task.Unwrap(), leaseLostCallback, cause));
            return held is not null;
        });
        call.SetResult(acquired);
        return acquired;
    }

    /// <summary>Releases the lease if this owner has it. It never affects another owner. Safe to repeat.</summary>
    /// <returns>
    /// True. A lease that is already lost is left to expire. A shard's release continues in the background, and logs a failure.
    /// </returns>
    /// <exception cref="LeaseException">The outcome is unknown. The lease is not renewed, so it expires.</exception>
    public override Task<bool> Release()
    {
        if (_needsNoStore) return Task.FromResult(true);

        Interlocked.Increment(ref _releases);
        var released = _operations.RunAsync("release", ReleaseAsync);
        if (_user != LeaseUser.Shard) return released;

        // A shard that stops blocks a thread of the pool until this task ends, and the answer needs such a thread.
        _store.FinishInBackground(released);
        return Task.FromResult(true);
    }

    private async Task<bool> ReleaseAsync(OperationDeadline deadline)
    {
        var isLost = _acquisition is { IsHeld: false };
        _acquisition?.Abandon();

        // In a partition, a call would only delay its caller's stop.
        if (isLost) return true;

        _acquisition = null;
        await _key.DeleteAsync(deadline).ConfigureAwait(false);
        return true;
    }

    private async Task<Acquisition?> TryAcquireAsync(OperationDeadline deadline)
    {
        await _gate.PassAsync(deadline.Remaining, CancellationToken.None).ConfigureAwait(false);
        if (await _key.TryCreateAsync(deadline).ConfigureAwait(false) is not { } acquisition) return null;

        _store.Add(Settings.LeaseName, acquisition);
        return _acquisition = acquisition;
    }

    private async Task ReportLossAsync(Task call, Action<Exception>? callback, Exception? cause)
    {
        await call.ConfigureAwait(false);
        var loss = $"{Settings.OwnerName} has lost the lease '{Settings.LeaseName}': " + (_store.IsDisposed
            ? "its actor system has terminated. Another owner may get it now. Stop the work that it protected."
            : "it was revoked, or no renewal was confirmed in time "
                + $"(heartbeat-timeout = {Settings.TimeoutSettings.HeartbeatTimeout.TotalSeconds:0.###} s). Another owner may get it now. "
                + "Check the connection to the Raft servers, and this process for long pauses.");
        try
        {
            if (callback is not null) callback(new LeaseException(loss, cause));
            else if (!_store.IsDisposed) _store.Log.Warning(LogId.LeaseLost, cause, "{0}", loss);
        }
        catch (Exception thrown)
        {
            _store.Log.Error(
                LogId.LeaseCallbackFailed, thrown,
                "The callback for a lost lease threw an exception. {0}", loss);
        }
    }

    private static void Validate(LeaseSettings settings, string prefix)
    {
        var (timeToLive, timeout) = (settings.TimeoutSettings.HeartbeatTimeout, settings.TimeoutSettings.OperationTimeout);
        if (timeToLive < KeyValueLimits.TimeToLiveMin || timeToLive > KeyValueLimits.TimeToLiveMax)
            throw Invalid($"heartbeat-timeout is {timeToLive}; expected 100 ms to 365 days");
        if (timeout <= TimeSpan.Zero) throw Invalid($"lease-operation-timeout is {timeout}; expected more than 0");
        if (settings.LeaseConfig?.GetString("key-prefix") is { } own && own != prefix)
            throw Invalid($"key-prefix is '{own}', but the leases of this actor system use '{prefix}'. Set it only in {ConfigPath}");

        ConfigurationException Invalid(string mistake) => new($"The lease '{settings.LeaseName}' was not created: {mistake}.");
    }
}
