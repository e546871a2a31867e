using RaftAkka.KeyValue;
using RaftAkka.Testing.Model;
using RaftAkka.TestKit;

namespace RaftAkka.Simulation.Workloads;

/// <summary>Keeps leases and abandons them. The model only knows the log's clock, so this compares their ends with the true time.</summary>
internal sealed class LeaseHolders(SimulatedCluster<KeyValueMachine> cluster, StoreModel model)
{
    public const string NeverEarly = "no lease expires early";

    private const double SkewedClockRateMax = 1.2;
    private static readonly TimeSpan TickPrecision = TimeSpan.FromMilliseconds(1);
    private static readonly TimeSpan ExpiryAfterFaultsMax = TimeSpan.FromSeconds(30);

    private readonly List<KeptLease> _leases = [];
    private bool _areClocksSkewed;

    public async Task HoldAsync(SimulatedUser user)
    {
        var store = new KeyValueClient(user.Client) { LeaseIds = user.Random };
        await using var keeper = new LeaseKeeper(store, user.Clock);
        KeptLease? lease = null;
        try
        {
            _leases.Add(lease = await keeper.GrantAsync(TimeSpan.FromSeconds(user.Pick(0.2, 0.6, 1.5))));
            await store.PutAsync(user.Pick("a", "h"), "held", lease.Id);
            await user.DelayAsync(lease.TimeToLive * user.Random.NextDouble());
        }
        catch (KeyValueRefusedException refused) when (refused.Reason == KeyValueRefusal.LeaseNotFound)
        {
            // The lease expired during an outage. Check says whether that was too early.
        }
        catch (KeyValueRefusedException refused) when (refused.Reason == KeyValueRefusal.StoreFull)
        {
            // The model says whether the store was full.
        }
        finally
        {
            Check();
            lease?.Abandon();
        }

        if (user.Stopping.IsCancellationRequested) await ExpectExpiryAsync(user);
    }

    /// <summary>Checks the leases that the store no longer has. No user revokes them, so they have expired.</summary>
    public void Check()
    {
        _areClocksSkewed |= cluster.World.Servers.Any(server => server.ClockRate != 1);
        foreach (var lease in _leases.Where(lease => !model.Has(lease.Id)))
        {
            var age = (lease.Age * (_areClocksSkewed ? SkewedClockRateMax : 1)) + TickPrecision;
            cluster.World.Violations.Require(age >= lease.TimeToLive && (_areClocksSkewed || !lease.IsHeld), NeverEarly,
                $"lease {lease.Id} of {lease.TimeToLive} is gone {lease.Age} after its last confirmed renewal was sent");
        }
    }

    private async Task ExpectExpiryAsync(SimulatedUser user)
    {
        long? healed = null;
        while (model.Leases.Any()
            && (!cluster.World.HasHealed || user.Clock.GetElapsedTime(healed ??= user.Clock.GetTimestamp()) < ExpiryAfterFaultsMax))
            await user.DelayAsync(TimeSpan.FromMilliseconds(100));
        cluster.Require("every abandoned lease expires", !model.Leases.Any(), string.Join(' ', model.Leases));
    }
}
