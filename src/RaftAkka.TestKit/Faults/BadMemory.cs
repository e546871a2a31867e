using RaftAkka.Protocol;
using RaftAkka.Protocol.Messages.Clients;
using RaftAkka.TestKit.Chance;
using RaftAkka.TestKit.Worlds;

namespace RaftAkka.TestKit.Faults;

/// <summary>
/// Corrupts the state of one server at a time. An operator, who sees only the servers' status, repairs those
/// that report a divergence.
/// </summary>
internal sealed class BadMemory(World world, Nemesis nemesis, TimeSpan every)
{
    private static readonly TimeSpan OperatorPause = TimeSpan.FromMilliseconds(400);

    private readonly Dice _dice = world.Loop.Dice.Fork("bad memory");

    public void Begin()
    {
        PlanCorruption();
        Watch();
    }

    private void PlanCorruption() => After(_dice.Exponential(every), () =>
    {
        if (nemesis.IsOver) return;

        var victim =
            world.Leader is { } leader && _dice.Chance(0.5) ? leader : _dice.Pick([.. world.Servers]);
        if (victim is { IsUp: true, Memory.DigestFormat: not null }
            && !world.Servers.Any(Nemesis.HasDiverged) && nemesis.MayDamage(victim))
        {
            victim.Corrupt();
            Count("states corrupted");
        }

        PlanCorruption();
    });

    private void Watch() => After(OperatorPause, () =>
    {
        foreach (var server in world.Servers) server.Ask(new AskStatus(world.Cluster, world.Group), OnStatus);
        Watch();
    });

    private void OnStatus(object answer)
    {
        if (answer is not ServerStatus { Replica: ReplicaState.Outvoted or ReplicaState.Differs } status)
            return;
        if (world.Leader is not { } leader || leader.Id == status.Server) return;

        // One after the other, in no fixed order, because the repair of one may be impossible.
        if (_dice.Chance(0.5)) return;

        leader.Ask(new VerifyReplicas(world.Cluster, world.Group, status.Server, Force: true), outcome =>
        {
            if (outcome is ReplicasVerified { Problem: "" }) Count("repairs");
        });
    }

    private void After(TimeSpan delay, Action act) =>
        world.Loop.Agenda.Plan(world.Loop.Now + delay, null, act);

    private void Count(string what) => nemesis.Hits[what] = nemesis.Hits.GetValueOrDefault(what) + 1;
}
