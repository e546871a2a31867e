using RaftAkka.Protocol;
using RaftAkka.Protocol.Membership;
using RaftAkka.TestKit.Chance;
using RaftAkka.TestKit.Worlds;

namespace RaftAkka.TestKit.Faults;

/// <summary>Injects the faults of a world's <c>FaultPlan</c>, until <c>Heal</c> ends them.</summary>
internal sealed class Nemesis
{
    private readonly World _world;
    private readonly FaultPlan _plan;

    public Nemesis(World world, FaultPlan plan)
    {
        (_world, _plan) = (world, plan);
        Dice = world.Loop.Dice.Fork("nemesis");
        world.Stopped = server => StartLater(server);
    }

    public Dice Dice { get; }

    /// <summary>Whether all faults have ended, and no new ones start.</summary>
    public bool IsOver { get; private set; }

    /// <summary>How often each kind of fault was injected.</summary>
    public SortedDictionary<string, long> Hits { get; } = new(StringComparer.Ordinal);

    /// <summary>Changes the members; null if they do not change.</summary>
    public Operator? Operator { get; private set; }

    /// <summary>The host that sends forged messages; null if the plan has none.</summary>
    public ForgingHost? Stranger { get; private set; }

    /// <summary>The greedy client; null if there is none.</summary>
    public GreedyClient? Greedy { get; private set; }

    /// <summary>The member with a bug; null if there is none.</summary>
    public BuggyMember? Buggy { get; private set; }

    /// <summary>
    /// Whether a server's disk may be damaged. With too many damaged disks, acknowledged entries would be lost. A new
    /// cluster needs all of its servers, and during a membership change the safe number is unknown.
    /// </summary>
    public bool MayDamage(SimulatedServer server)
    {
        // A forced repair discards a second server's state, so the damaged one may hold the only recent copy.
        if (server.IsDamaged) return !_world.Servers.Any(other => other != server && other.IsOutvoted);
        if (_world.Protocol.CommittedIndex == LogIndex.Zero || !_world.Protocol.IsMembershipSettled) return false;
        return Operator?.HasNothingOpen != false && IsSafe(_world.Protocol.Members.Members, server);
    }

    /// <summary>Whether a membership change is safe with the disks that are damaged.</summary>
    public bool MayBecome(IReadOnlyList<MemberChange> changes) =>
        MembershipRules.Decide(_world.Protocol.Members, true, true, changes) is MembershipDecision.Accepted next
        && IsSafe(next.Next.Members, null);

    /// <summary>Adds a server, with the same disk and clock faults as the other servers.</summary>
    public SimulatedServer AddServer()
    {
        var server = _world.AddServer();
        Equip(server);
        return server;
    }

    // A damaged learner counts as a voter, because it may be promoted by then. An intact learner does not count.
    private bool IsSafe(IReadOnlyCollection<Member> members, SimulatedServer? next)
    {
        var voters = members.Count(member => member.IsVoter);
        var damaged = members.Count(member => (member.Role != MemberRole.Replica || _world.Settings.Node.Heals)
            && (_world[member.Id].IsDamaged || HasDiverged(_world[member.Id]) || member.Id == next?.Id));
        return damaged <= (voters - 1) / 2;
    }

    // Like a damaged disk, a wrong state is a failure that lasts until an operator ends it.
    public static bool HasDiverged(SimulatedServer server) => server.Memory?.IsCorrupt == true || server.IsOutvoted;

    public void Begin()
    {
        var network = _world.Network.Faults;
        (network.DropRate, network.DuplicateRate) = (_plan.DropRate, _plan.DuplicateRate);
        (network.ReorderRate, network.LateRate, network.DelayMax) = (_plan.ReorderRate, _plan.LateRate, _plan.DelayMax);
        if (_plan.PreemptionRate > 0)
            _world.Loop.Preemption = (_plan.PreemptionRate, TimeSpan.FromMilliseconds(100));
        foreach (var server in _world.Servers) Equip(server);
        PlanStrike();
        LogDamage.WatchElections(_world);
        if (_plan.ChangeMembersEvery is { } every)
        {
            Operator = new Operator(_world, this, every);
            _ = new SettingsUpdates(_world);
        }

        if (_plan.StrangerEvery is { } forges) Stranger = new ForgingHost(_world, forges);
        if (_plan.GreedyEvery is { } asks) Greedy = new GreedyClient(_world, asks);
        if (_plan.DivergesEvery is { } flips) new BadMemory(_world, this, flips).Begin();
        if (_plan.BuggyMemberEvery is { } errs) Buggy = new BuggyMember(_world, this, errs);
        if (_plan.SetsUpAnewAfter is { } anew)
            _world.Loop.Agenda.Plan(_world.Loop.Now + _world.Loop.Dice.Fork("anew").Exponential(anew), null, SetUpAnew);
    }

    // An operator deletes everything and starts again under the old names. This takes longer than any message in flight.
    private void SetUpAnew()
    {
        if (IsOver || _world.Protocol.CommittedIndex == LogIndex.Zero) return;
        Hits["cluster set up anew"] = 1;
        _world.TearDown();
        _world.Loop.Agenda.Plan(_world.Loop.Now + _world.Network.Faults.LateMax + TimeSpan.FromSeconds(1), null, () =>
        {
            _world.SetUpAnew();
            if (IsOver) Heal();   // A removed server is back, and may have missed the end of the faults.
            else foreach (var server in _world.Servers) server.Start();
        });
    }

    /// <summary>Call when a server's disk was rolled back.</summary>
    public void CountRollback() => Hits["disk rolled back"] = Hits.GetValueOrDefault("disk rolled back") + 1;

    /// <summary>Makes one server's disk hang or fill up: the leader's, if the others form a majority.</summary>
    public void LetOneDiskBeSick()
    {
        if (!_plan.LeavesOneDiskSick || _world.Leader is not { IsDamaged: false } leader || HasDoubtfulVoter) return;
        if (!MayDamage(leader)) return;

        Sick = leader;
        foreach (var faults in new[] { leader.Disk.Faults, leader.SnapshotDisk.Faults })
            if (Dice.Fork("sick").Chance(0.5)) faults.IsFull = true;
            else faults.SlowedBy = TimeSpan.FromSeconds(30);
        Hits["sick leader's disk"] = 1;
        _world.Events.Add("nemesis", $"leaves the disk of {leader.Id} sick");
    }

    /// <summary>
    /// Whether a voter may be doubtful. An election may then need all voters, so it is correct for it to wait
    /// for a voter with a failing disk.
    /// </summary>
    public bool HasDoubtfulVoter => _world.Servers.Any(server =>
        server is { MayBeDoubtful: true, IsDamaged: false } && _world.Protocol.Members.IsVoter(server.Id));

    /// <summary>The server whose disk still fails after all other faults have ended.</summary>
    public SimulatedServer? Sick { get; private set; }

    /// <summary>Repairs that server's disk.</summary>
    public void HealTheSick()
    {
        Sick?.Disk.Faults.Heal();
        Sick?.SnapshotDisk.Faults.Heal();
        Sick = null;
    }

    private void Equip(SimulatedServer server)
    {
        foreach (var disk in new[] { server.Disk.Faults, server.SnapshotDisk.Faults })
            (disk.SyncTime, disk.StallRate, disk.StallMax) = (_plan.SyncTime, _plan.StallRate, TimeSpan.FromSeconds(1));
        server.LateLookRate = _plan.LateLookRate;
        server.ClockRate = 1 + (_plan.ClockSkewMax * (Dice.Between(-1000, 1000) / 1000.0));
    }

    /// <summary>Ends all faults, and starts every server that can run.</summary>
    public void Heal()
    {
        IsOver = true;
        _world.Network.MendAll();
        _world.Network.Faults.Heal();
        _world.Remoting.Slow.Speeds.Clear();
        _world.Network.Faults.DelayMax = TimeSpan.FromMilliseconds(2);
        _world.Loop.Preemption = default;
        foreach (var server in _world.Servers)
        {
            server.Disk.Faults.Heal();
            server.SnapshotDisk.Faults.Heal();
            server.Host?.DisarmCrash();
            server.Host?.Resume();
            if (!server.HasRefused) server.Start();
        }

        _world.Events.Add("nemesis", "heals everything");
    }

    /// <summary>Starts a server that went down, after a while.</summary>
    public void StartLater(SimulatedServer server, TimeSpan? mean = null)
    {
        var wait = Dice.Exponential(mean ?? TimeSpan.FromMilliseconds(500));
        _world.Loop.Agenda.Plan(_world.Loop.Now + wait, null, () =>
        {
            if (!server.HasRefused) server.Start();
        });
    }

    public SimulatedServer AnyServer() => Dice.Pick([.. _world.Servers]);

    /// <summary>The leader in half of the cases, because its failures have the largest effect.</summary>
    public SimulatedServer Victim() => _world.Leader is { } leader && Dice.Chance(0.5) ? leader : AnyServer();

    private void PlanStrike(TimeSpan rest = default)
    {
        if (_plan.StrikeEvery is not { } every) return;
        _world.Loop.Agenda.Plan(_world.Loop.Now + rest + Dice.Exponential(every), null, () =>
        {
            if (IsOver) return;
            var strike = Dice.Pick(_plan.Strikes);
            Hit(strike);
            PlanStrike(strike.Alone ?? TimeSpan.Zero);
        });
    }

    private void Hit(Strike strike)
    {
        _world.Events.Add("nemesis", strike.Name);
        if (strike.Hit(this, _world) is not { } undo) return;

        Hits[strike.Name] = Hits.GetValueOrDefault(strike.Name) + 1;
        if (undo == Strike.NothingToUndo) return;

        var duration = strike.Alone ?? Dice.Exponential(Dice.Pick([50.0, 500, 2000]) * TimeSpan.FromMilliseconds(1));
        _world.Loop.Agenda.Plan(_world.Loop.Now + duration, null, () =>
        {
            if (IsOver) return;
            _world.Events.Add("nemesis", $"ends {strike.Name}");
            undo();
        });
    }
}
