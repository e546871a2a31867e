using System.Collections.Concurrent;
using Akka.Coordination;

namespace RaftAkka.Cluster.Tests.HandOver;

/// <summary>A lease that nobody gets.</summary>
internal sealed class RefusedLease(LeaseSettings settings) : Lease(settings)
{
    private static readonly ConcurrentBag<string> Asked = [];

    /// <summary>The section <c>refused-lease</c>.</summary>
    public static string Section =>
        $"refused-lease.lease-class = \"{typeof(RefusedLease).AssemblyQualifiedName}\"";

    public static bool WasAsked(string name) => Asked.Contains(name);

    public override Task<bool> Acquire() => Acquire(null);

    public override Task<bool> Acquire(Action<Exception>? leaseLostCallback)
    {
        Asked.Add(Settings.LeaseName);
        return Task.FromResult(false);
    }

    public override Task<bool> Release() => Task.FromResult(true);

    public override bool CheckLease() => false;
}
