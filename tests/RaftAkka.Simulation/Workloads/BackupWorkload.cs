using RaftAkka.Backups;
using RaftAkka.TestKit.Engine;
using RaftAkka.TestKit.Faults;
using RaftAkka.TestKit.Runs;
using RaftAkka.TestKit.Worlds;
using RaftAkka.Testing.Disks;

namespace RaftAkka.Simulation.Workloads;

/// <summary>The registers, on a cluster that takes backups into a target with faults of its own.</summary>
internal sealed class BackupWorkload : IWorkload
{
    private const int Restores = 5;

    // Backups take many rounds, and busy users would spend all steps within the first.
    private readonly RegisterWorkload _registers = new() { ThinkMilliseconds = [20, 100, 400] };
    private readonly SortedDictionary<string, long> _counts = new(StringComparer.Ordinal);
    private MemoryTarget _target = null!;
    private World _world = null!;
    private Dice _dice = null!;
    private BackupChecks _checks = null!;
    private WrongCalendar _calendar = null!;
    private MomentChecks? _moments;
    private double _faultRate;
    private BackupOperations? _operations;
    private TimeSpan _awayUntil;

    public MachineKind Machine => RegisterWorkload.Store;

    public FaultKinds Tolerated => FaultKinds.Network | FaultKinds.Disk | FaultKinds.Crash | FaultKinds.Clock
        | FaultKinds.Wipe | FaultKinds.Hang;

    public TimeSpan CatchUpTimeout => _registers.CatchUpTimeout;

    public WorldSettings Adjust(WorldSettings drawn)
    {
        var target = new MemoryTarget();
        _target = target;
        _dice = new Dice(drawn.Seed).Fork("backups");
        _faultRate = _dice.Pick([0, 0.01, 0.05]);
        return drawn with
        {
            BackupTarget = _ => target,
            Node = drawn.Node with
            {
                BackupLossMax = TimeSpan.FromMilliseconds(_dice.Pick([60, 200])),
                BackupInterval = TimeSpan.FromMilliseconds(_dice.Pick([500, 3000])),
                BackupRetention = TimeSpan.FromMilliseconds(_dice.Pick([200, 2000, 600_000])),
            },
        };
    }

    public void Start(World world, Dice dice, FaultPlan plan)
    {
        _world = world;
        _calendar = new WrongCalendar(world, _dice.Fork("calendar"));
        _checks = new BackupChecks(world, _target) { Calendar = _calendar };
        if (plan.ClockSkewMax == 0) BeginCalendar(_dice.Fork("moments"));
        _target.Fails = OnStep;
        _registers.Start(world, dice, plan);
        _operations = new BackupOperations(world, _target, _checks, _dice.Fork("operations"));
        _operations.Begin();
    }

    public void Stop()
    {
        (_faultRate, _awayUntil) = (0, TimeSpan.Zero);
        _calendar.End();
        _registers.Stop();
        _operations!.End();
    }

    public void Drain() => _registers.Drain();

    public void Check()
    {
        _registers.Check();
        _checks.AwaitLatest();
        if (!_world.Violations.Any) _moments?.End();
        for (var i = 0; i < Restores && !_world.Violations.Any; i++) _checks.RestoreRandomMoment(_dice);
        if (!_world.Violations.Any) _checks.RestoreRandomPosition(_dice);
        if (!_world.Violations.Any) _checks.AwaitExpiry();
        if (!_world.Violations.Any) _operations!.Check();
        (_counts["purges"], _counts["orderly stops"]) = (_operations!.Purges, _operations.Stops);
    }

    public WorkloadResult Result()
    {
        _counts["calendar is wrong"] = _calendar?.TimesWrong ?? 0;
        foreach (var (outcome, count) in _moments?.Counts ?? []) _counts[outcome] = count;
        return _registers.Result() with { Faults = _counts };
    }

    private void BeginCalendar(Dice dice)
    {
        _moments = new MomentChecks(_world, _target, _calendar, dice);
        _moments.Begin();
        if (dice.Chance(0.7))
            _calendar.Begin(() => _target.Names.Any(name => BackupName.Parse(name) is VerifiedName));
    }

    private bool OnStep(TargetStep step, string name)
    {
        if (Host.RunningOrNull is not { } host) return false;   // A check reads.

        if (step == TargetStep.Acknowledge) _checks.OnStored(name, host);
        if (step == TargetStep.Acknowledge) _moments?.OnStored(name);
        host.Step($"target {step}", name);
        if (_world.Loop.Now < _awayUntil) return true;
        if (_operations?.RefusesFullBackups == true && step is TargetStep.Begin or TargetStep.Commit
            && name.EndsWith(".backup", StringComparison.Ordinal))
            return true;
        if (_dice.Chance(_faultRate) && Strike(step, name, host)) return true;

        if (step == TargetStep.Delete) _checks.OnDeleting(name);
        if (step == TargetStep.Delete) _moments?.OnDeleting(name);
        return false;
    }

    /// <returns>Whether the step fails.</returns>
    private bool Strike(TargetStep step, string name, Host host)
    {
        var fault = _dice.Pick(["target fails", "target fails", "target stalls", "target is away"]);
        if (step == TargetStep.Acknowledge && name.EndsWith(".backup", StringComparison.Ordinal))
            fault = "target damages";
        _counts[fault] = _counts.GetValueOrDefault(fault) + 1;

        var duration = _dice.Exponential(TimeSpan.FromMilliseconds(300));
        switch (fault)
        {
            case "target stalls": host.Stall(duration); return false;
            case "target damages": _target[name][_dice.Below(_target[name].Length)] ^= 1; return false;
            case "target is away": _awayUntil = _world.Loop.Now + duration; return true;
            default: return true;
        }
    }
}
