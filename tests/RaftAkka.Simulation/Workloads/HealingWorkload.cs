using RaftAkka.Protocol.Messages.Clients;
using RaftAkka.TestKit.Faults;
using RaftAkka.TestKit.Runs;
using RaftAkka.TestKit.Worlds;

namespace RaftAkka.Simulation.Workloads;

/// <summary>
/// The registers, on a cluster that heals itself. Its disks are damaged, wiped and rolled back, also during a
/// repair. Nobody changes the members, and the cluster has to return to full strength.
/// </summary>
internal sealed class HealingWorkload : IWorkload
{
    public const string FullStrength = "the cluster returns to full strength";

    private static readonly TimeSpan HealsWithin = TimeSpan.FromSeconds(50);

    // A repair takes seconds, and busy users would spend all steps before the first one ends.
    private readonly RegisterWorkload _registers = new() { ThinkMilliseconds = [100, 400] };
    private World _world = null!;
    private DiskDamage _damage = null!;

    public MachineKind Machine => RegisterWorkload.Store;

    public FaultKinds Tolerated => FaultKinds.Network | FaultKinds.Disk | FaultKinds.Crash | FaultKinds.Clock
        | FaultKinds.Rollback | FaultKinds.Tail;

    public TimeSpan CatchUpTimeout => _registers.CatchUpTimeout;

    public WorldSettings Adjust(WorldSettings drawn)
    {
        var dice = new Dice(drawn.Seed).Fork("healing");
        return drawn with
        {
            Discovers = dice.Chance(0.5),
            Node = drawn.Node with
            {
                Heals = true,
                ReplacesEmpty = true,
                Spares = dice.Chance(0.3) ? [$"s{drawn.Servers + 1}"] : [],
                SpareAfter = TimeSpan.FromSeconds(3),
            },
        };
    }

    /// <summary>Does what <c>raftakka init</c> does, until there is a cluster.</summary>
    public static void Found(World world, SimulatedServer through)
    {
        if (world.Protocol.CommittedIndex > LogIndex.Zero) return;

        through.Ask(new InitCluster(world.Cluster, world.Group), _ => { });
        world.Loop.Agenda.Plan(
            world.Loop.Now + TimeSpan.FromMilliseconds(300), null, () => Found(world, through));
    }

    public void Start(World world, Dice dice, FaultPlan plan)
    {
        _world = world;
        if (world.Settings.Discovers) Found(world, dice.Fork("init").Pick([.. world.Servers]));
        if (world.Settings.Node.Spares.Count > 0) world.AddServer().Start();
        new HealingChecks(world).Begin();
        _damage = new DiskDamage(world);
        _damage.Begin();
        _registers.Start(world, dice, plan);
    }

    public void Stop()
    {
        _damage.Stop();
        _registers.Stop();
    }

    public void Drain()
    {
        _registers.Drain();

        // A dead learner holds up other repairs for a stated time.
        var hasDeadLearner = _world.Protocol.Members.Members.Any(
            member => member.Role == MemberRole.Learner && _world[member.Id].IsGone);
        var isHealed = _world.RunUntil(
            IsAtFullStrength, hasDeadLearner ? HealsWithin + HealingRules.LearnerIsGoneAfter : HealsWithin);
        var damaged = _world.Servers.Where(server => server.IsDamaged).Select(server => server.Id);
        _world.Violations.Require(
            isHealed || _world.Violations.Any, FullStrength,
            $"the members are {_world.Protocol.Members}; damaged: {string.Join(' ', damaged)}");
    }

    public void Check() => _registers.Check();

    public WorkloadResult Result() => _registers.Result();

    // A dead server stays a member if the spare has taken over from another.
    private bool IsAtFullStrength()
    {
        var members = _world.Protocol.Members;
        var hasSpare = members.Members.Any(member => member.Role == MemberRole.Replica);
        return !members.IsJoint && members.Members.All(member => _world[member.Id] is var server
            && (server.IsGone ? !hasSpare : !server.IsDamaged && member.Role != MemberRole.Learner));
    }
}
