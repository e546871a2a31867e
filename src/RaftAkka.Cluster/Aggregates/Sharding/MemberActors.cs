using Akka.Actor;

namespace RaftAkka.Cluster.Aggregates.Sharding;

/// <summary>Looks for the system actors of a member. Each release answers Akka's <c>Identify</c>.</summary>
internal sealed class MemberActors(ActorSystem system, Address member, TimeSpan timeout)
{
    /// <returns>
    /// Null without an answer in time. While the connection is closed, Akka's dead letters answer in the
    /// member's place, and find no actor.
    /// </returns>
    public async Task<ActorIdentity?> IdentifyAsync(string path)
    {
        var actor = system.ActorSelection($"{member}/system/{path}");
        var answer = actor.Ask<ActorIdentity>(new Identify(null), timeout);
        await ((Task)answer).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return answer.IsCompletedSuccessfully ? await answer.ConfigureAwait(false) : null;
    }

    public async Task<bool> AnswersAsync() =>
        await IdentifyAsync("cluster/core/daemon").ConfigureAwait(false) is { Subject: not null };

    /// <returns>Null unless the member itself has answered.</returns>
    public async Task<bool?> HasAsync(string path)
    {
        var (before, answer, after) = (AnswersAsync(), IdentifyAsync(path), AnswersAsync());
        if (await answer.ConfigureAwait(false) is not { } identity) return null;
        if (identity.Subject is not null) return true;

        return await before.ConfigureAwait(false) && await after.ConfigureAwait(false) ? false : null;
    }
}
