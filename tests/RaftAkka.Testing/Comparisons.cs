using RaftAkka.Client;
using RaftAkka.Protocol;

namespace RaftAkka.Testing;

/// <summary>A comparison of states omits a server that a busy machine has silenced for a moment.</summary>
internal static class Comparisons
{
    /// <summary>Returns the first comparison that includes every server, whatever its verdict.</summary>
    public static Task<ReplicaComparison> OfAllAsync(RaftAdminClient admin) => Within.Eventually(
        "every server is compared", () => admin.VerifyAsync(),
        comparison => comparison.Servers.All(server => server.State != ReplicaState.NotCompared));
}
