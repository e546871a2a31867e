using Akka.Actor;
using RaftAkka.Machine;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Entries;
using RaftAkka.Protocol.Messages.Clients;
using RaftAkka.Protocol.Rules;
using RaftAkka.Protocol.Sessions;
using RaftAkka.Server.Messages;
using RaftAkka.Server.State;
using RaftAkka.Server.StateMachine;
using RaftAkka.Wire;

namespace RaftAkka.Server.Leadership;

/// <summary>
/// Publishes the lowest release level and feature level of the members; one that has not reported counts with
/// the levels published before. Refuses the commands of a feature level until every member has that level, so
/// that a rolling upgrade suspends no server. See <see cref="IFeatureLevels.FeatureLevelMax"/>.
/// </summary>
internal sealed class FeatureGate(ServerContext server, Followers followers, Applier applier)
{
    private IJournalEnd? Journal =>
        server.Parts.Features is { IsValueCreated: true } created ? created.Value.Journal : null;

    /// <summary>Call with each heartbeat.</summary>
    public void Beat()
    {
        var (release, feature) = (server.Rules.Release, server.Parts.FeatureLevel);
        foreach (var follower in followers.All)
        {
            var its = follower.Release;
            if (its == ReleaseLevel.Unknown) its = server.View.SharedLevels.Release;
            if (its < release) release = its;
            if (!follower.IsBeingRemoved) feature = Math.Min(feature, LevelOf(follower));
        }

        server.View.SharedLevels = (release, feature);
    }

    /// <returns>Whether the proposal may enter the log. Otherwise its sender has a refusal.</returns>
    public bool Admits(Propose propose, IActorRef sender)
    {
        if (propose.Kind != EntryKind.Commands || server.Parts.FeatureLevel == 0
            || CommandBatch.FeatureLevelOf(propose.Payload.Span) is not (> 0 and var needed)
            || Lowest() is not { } member || LevelOf(member) >= needed)
            return true;

        var facts = $"the command needs feature level {needed} on every member, and {member.Peer} ";
        var isStateBehind = Journal is not null
            && !ReadRule.KnowsCommitted(server.State.Log.Terms, applier.AppliedIndex, server.State.Term);
        if (member.Report is null
            && (isStateBehind || server.Now - member.LastHeard < server.Settings.ElectionTimeoutMax))
        {
            server.Refuse(sender, propose.Batch, RefusalReason.Busy, facts + "has not told its level yet");
            return false;
        }

        facts += member.Report is null
            ? "does not answer, so its level is unknown. Start it with this version, or remove it"
            : $"has level {LevelOf(member)}. Upgrade it";
        CommandBatch.TryDecode(propose.Payload, out var batch);
        var levels = server.Parts.Features!.Value.Levels;
        var causes = batch!.Commands.Where(
            command => MachineFeatures.LevelOf(levels, command.Body.Span) > LevelOf(member));
        sender.Tell(new ProposalRefused(propose.Batch, RefusalReason.Malformed, server.View.Current, facts)
        {
            Causes = [.. causes.Take(WireLimits.CausesMax).Select(command => command.Sequence)],
        });
        return false;
    }

    // An answer is better evidence than silence.
    private PeerProgress? Lowest() => followers.All.ToArray().Where(follower => !follower.IsBeingRemoved)
        .MinBy(follower => (LevelOf(follower), follower.Report is null));

    // A restart of all servers forgets the published level, but the state shows that all members had it.
    private byte LevelOf(PeerProgress follower) => follower.Report?.FeatureLevel
        ?? Math.Max(server.View.SharedLevels.Feature, Journal?.FeatureLevelOfState ?? 0);
}
