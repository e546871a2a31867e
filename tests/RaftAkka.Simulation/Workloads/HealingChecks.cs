using RaftAkka.TestKit.Worlds;

namespace RaftAkka.Simulation.Workloads;

/// <summary>What must hold for every configuration that a cluster commits without an operator.</summary>
internal sealed class HealingChecks(World world)
{
    public const string OneCluster = "there is never a second cluster";
    public const string OneAtATime = "one server is repaired at a time";
    public const string NeverShrinks = "the cluster never shrinks by itself";
    public const string KeepsSound = "a sound server keeps its identity";

    private int _checked;

    public void Begin()
    {
        var history = world.Protocol.History;
        for (; _checked < history.Count; _checked++) Check(
            history[Math.Max(0, _checked - 1)], history[_checked]);
        world.Loop.Agenda.Plan(world.Loop.Now + TimeSpan.FromMilliseconds(100), null, Begin);
    }

    private static int Seats(Configuration members) =>
        members.Members.Count(one => one.Role != MemberRole.Replica);

    // No learner can have been silent for longer than the run has lasted.
    private bool IsUnderRepair(Member member) =>
        member.Role == MemberRole.Learner && HealingRules.IsRepaired(member)
        && !(world[member.Id].IsGone && world.Loop.Now >= HealingRules.LearnerIsGoneAfter);

    private void Check(Configuration before, Configuration next)
    {
        var violations = world.Violations;
        violations.Require(
            next.Founding != FoundingId.None && next.Founding == before.Founding, OneCluster,
            $"{next} is of {next.Founding}, and {before} of {before.Founding}");
        violations.Require(
            next.Members.Count(IsUnderRepair) <= 1, OneAtATime, $"the members are {next}");
        violations.Require(Seats(next) >= world.Members.Count, NeverShrinks, $"{next} follows {before}");

        foreach (var added in next.Members.Where(one => before.Find(one.Id) is null))
        {
            // A server that has never used its place may take another.
            if (before.Members.FirstOrDefault(
                one => one.Address == added.Address) is not { IsVoter: true } old) continue;

            var server = world[old.Id];
            violations.Require(
                server.IsDamaged
                    || server.Disk.Counts.Flips > 0, KeepsSound, $"{added.Id} replaces {old.Id}");
        }
    }
}
