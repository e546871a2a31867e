using Akka.Actor;
using RaftAkka.Machine;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Entries;
using RaftAkka.Protocol.Messages.Clients;
using RaftAkka.Protocol.Sessions;
using RaftAkka.Server.Messages;
using RaftAkka.Server.State;
using RaftAkka.Wire;

namespace RaftAkka.Server.Leadership;

/// <summary>
/// Publishes the lowest feature level that the members are known to have. Refuses the commands of a level
/// until every member has that level, so that a rolling upgrade suspends no server. See <see
/// cref="IFeatureLevels.FeatureLevelMax"/>. A journal's newest level needs a <see cref="LevelAdoption"/>.
/// </summary>
internal sealed class FeatureGate(ServerContext server, Followers followers, LevelAdoption adoption)
{
    private IJournalEnd? Journal => server.Parts.Journal;

    /// <summary>Call with each heartbeat.</summary>
    public void Beat()
    {
        adoption.ObserveState();
        var level = server.FeatureLevel;
        foreach (var follower in followers.All)
            if (!follower.IsBeingRemoved) level = Math.Min(level, KnownLevelOf(follower));

        server.View.SharedLevel = level;
    }

    /// <returns>Whether the proposal may enter the log. Otherwise its sender has a refusal.</returns>
    public bool Admits(Propose propose, IActorRef sender)
    {
        if (propose.Kind != EntryKind.Commands || server.Parts.FeatureLevel == 0) return true;

        adoption.ObserveState();
        var needed = CommandBatch.FeatureLevelOf(propose.Payload.Span);
        if (needed == 0) return true;

        return Journal is { } journal && needed > journal.FeatureLevelMin
            ? needed <= journal.FeatureLevelOfState || AdmitsAdoption(propose, sender, journal, needed)
            : AdmitsForMembers(propose, sender, needed);
    }

    private bool AdmitsAdoption(Propose propose, IActorRef sender, IJournalEnd journal, byte needed)
    {
        if (adoption.ObstacleTo(needed, propose.OldClient) is not { } obstacle) return true;

        if (adoption.IsStateBehind)
            server.Refuse(
                sender, propose.Batch, RefusalReason.Busy, $"{server.Id} is still applying earlier entries.");
        else
            RefuseAbove(
                journal.FeatureLevelMin, propose, sender,
                $"the journal has not adopted feature level {needed} yet: {obstacle}");
        return false;
    }

    private bool AdmitsForMembers(Propose propose, IActorRef sender, byte needed)
    {
        if (Lowest() is not { } member || LevelOf(member) >= needed) return true;

        var facts = $"the command needs feature level {needed} on every member, and {member.Peer} ";
        if (member.Report is null && server.Now - member.LastHeard < server.Settings.ElectionTimeoutMax)
        {
            server.Refuse(sender, propose.Batch, RefusalReason.Busy, facts + "has not told its level yet");
            return false;
        }

        facts += member.Report is null
            ? "does not answer, so its level is unknown. Start it with this version, or remove it"
            : $"has level {LevelOf(member)}. Upgrade it";
        RefuseAbove(LevelOf(member), propose, sender, facts);
        return false;
    }

    // The client resends the batch's other commands.
    private void RefuseAbove(byte level, Propose propose, IActorRef sender, string facts)
    {
        CommandBatch.TryDecode(propose.Payload, out var batch);
        var levels = server.Parts.Features!.Value.Levels;
        var causes = batch!.Commands.Where(
            command => MachineFeatures.LevelOf(levels, command.Body.Span) > level);
        sender.Tell(new ProposalRefused(propose.Batch, RefusalReason.Malformed, server.View.Current, facts)
        {
            Causes = [.. causes.Take(WireLimits.CausesMax).Select(command => command.Sequence)],
        });
    }

    // The member with the lowest level. On a tie, prefer one that has reported its level to a silent one.
    private PeerProgress? Lowest() => followers.All.ToArray().Where(follower => !follower.IsBeingRemoved)
        .MinBy(follower => (LevelOf(follower), follower.Report is null));

    // Every supported release supports the journal's minimum level, so a silent member only blocks higher
    // levels. If the member turns out to be older, its state machine suspends at the command, and applies it
    // after an upgrade.
    private byte LevelOf(PeerProgress follower) => follower.Report?.FeatureLevel
        ?? Math.Max(KnownLevelOf(follower), Journal?.FeatureLevelMin ?? 0);

    // Also use the state's level: a restart of all servers loses the published level, but the state proves
    // that all members had reached that level.
    private byte KnownLevelOf(PeerProgress follower) => follower.Report?.FeatureLevel
        ?? Math.Max(server.View.SharedLevel, Journal?.FeatureLevelOfState ?? 0);
}
