using Akka.Actor;
using Akka.Cluster;

namespace RaftAkka.Cluster.Erasing;

/// <summary>
/// Asks a system actor on every other reachable node. It uses strings, which need no custom serializer.
/// </summary>
internal static class OtherNodes
{
    /// <returns>The answer of each node; null if it lacks the actor, or does not answer in time.</returns>
    public static List<Task<string?>> Ask(ActorSystem system, string actor, string question, TimeSpan timeout)
    {
        if (!system.Settings.HasCluster) return [];

        var cluster = Akka.Cluster.Cluster.Get(system);
        var state = cluster.State;
        return
        [
            .. state.Members.Except(state.Unreachable)
                .Where(member => member.Status != MemberStatus.Down && member.Address != cluster.SelfAddress)
                .Select(member => system.ActorSelection(new RootActorPath(member.Address) / "system" / actor))
                .Select(selection => AskAsync(selection, question, timeout)),
        ];
    }

    private static async Task<string?> AskAsync(ActorSelection selection, string question, TimeSpan timeout)
    {
        try
        {
            // A node that lacks the actor says so at once.
            var actor = await selection.ResolveOne(timeout).ConfigureAwait(false);
            return await actor.Ask<string>(question, timeout).ConfigureAwait(false);
        }
        catch (Exception e) when (e is ActorNotFoundException or AskTimeoutException)
        {
            return null;
        }
    }
}
