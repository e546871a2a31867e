using Akka.Actor;
using Akka.Coordination;
using Akka.Hosting;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using RaftAkka.Hosting.Runtime;

namespace RaftAkka.Coordination;

/// <summary>Adds <see cref="RaftLease"/> to an application with Akka.Hosting.</summary>
public static class RaftLeaseHosting
{
    /// <summary>
    /// Configures the lease, starts its self-test with the actor system, and adds the health check <c>raft-lease</c>, which repeats that
    /// test. Invalid settings fail the start; a cluster that does not answer yet does not.
    /// </summary>
    /// <param name="builder">The builder of the actor system.</param>
    /// <param name="option">The options. Also pass them as <c>LeaseImplementation</c> to each user of the lease.</param>
    /// <returns>The same builder.</returns>
    public static AkkaConfigurationBuilder WithRaftLease(this AkkaConfigurationBuilder builder, RaftLeaseOption option)
    {
        ArgumentNullException.ThrowIfNull(option);
        option.Apply(builder);
        return builder
            .WithStart((system, _) => RaftLeases.Get(system))
            .WithHealthCheck("raft-lease", (system, _, stop) => CheckAsync(system).WaitAsync(stop));
    }

    private static async Task<HealthCheckResult> CheckAsync(ActorSystem system)
    {
        try
        {
            await RaftLeases.Get(system).SelfTestAsync().ConfigureAwait(false);
            return HealthCheckResult.Healthy("This node has acquired and released a lease.");
        }
        catch (LeaseException failure)
        {
            return HealthCheckResult.Unhealthy(failure.Message, failure);
        }
    }
}
