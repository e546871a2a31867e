using RaftAkka.TestKit.Chance;
using RaftAkka.TestKit.Faults;
using RaftAkka.TestKit.Worlds;

namespace RaftAkka.TestKit.Runs;

/// <summary>The life of one seed: faults under load, then healing, then the promises that must hold at the end.</summary>
internal sealed class SeedRun
{
    private static readonly TimeSpan SlowWriteMax = TimeSpan.FromMinutes(10);

    private readonly RunSettings _settings;
    private readonly World _world;
    private readonly FaultPlan _plan;
    private readonly Nemesis _nemesis;
    private readonly Dice _dice;
    private readonly IWorkload _workload;
    private TimeSpan _servedAfter;

    public SeedRun(ulong seed, RunSettings settings, TextWriter? trace = null)
    {
        (_settings, _workload) = (settings, settings.Workload());
        _dice = new Dice(seed).Fork("run");
        var sizes = _dice.Fork("sizes");
        var usual = new WorldSettings();
        _world = new World(_workload.Machine, _workload.Adjust(usual with
        {
            Seed = seed,
            Servers = settings.Servers ?? _dice.Pick([3, 3, 5]),
            Break = settings.Break(),
            Node = Sizes.Draw(sizes, usual.Node),
            Client = Sizes.Draw(sizes, usual.Client),
            SnapshotChunkBytes = Sizes.DrawSnapshotChunk(sizes),
            ServerTimeouts = Sizes.ServerTimeouts,
        }));
        _world.Events.Trace = trace;
        _plan = FaultPlan.Draw(_dice.Fork("plan"), settings.Faults & _workload.Tolerated);
        _nemesis = new Nemesis(_world, _plan);
    }

    public RunResult Run()
    {
        try
        {
            Live();
        }
        catch (Exception failure)
        {
            // The promises remain unchecked, but the seed and its events reproduce the failure.
            _world.Events.Trace = null;
            _world.Violations.Report(RunResult.SimulatorFails, $"{failure}");
        }

        return Result();
    }

    private void Live()
    {
        _world.Events.Add("plan", _plan.ToString());
        _nemesis.Begin();
        _world.StartServers();
        _workload.Start(_world, _dice, _plan);
        _workload.Run(_world, _plan, _settings.Steps);

        if (!_world.Violations.Any) HealAndSettle();
        if (!_world.Violations.Any) _workload.Check();
        _world.Violations.Require(_world.Loop.ForeignCalls == 0, "one thread",
            $"{_world.Loop.ForeignCalls} calls came from other threads: the seed does not decide everything");
    }

    private void HealAndSettle()
    {
        _nemesis.Heal();
        _workload.Stop();

        // A slow disk still has to finish its operation, which is the last fault.
        WaitForDisks();
        _world.HasHealed = true;

        // Wait until a torn-down cluster is recreated and has a leader, whose disk may keep failing.
        if (_world.IsTornDown || _plan.LeavesOneDiskSick)
            _world.RunUntil(
                () => !_world.IsTornDown && _world.Leader is not null && !_nemesis.HasDoubtfulVoter, RunSettings.ServesAgainWithin);
        _nemesis.LetOneDiskBeSick();
        var healed = _world.Loop.Now;

        _workload.Drain();
        _servedAfter = _world.Loop.Now - healed;
        if (!_world.Violations.Any && _world.Members.Count > 0) Agree();
    }

    private void WaitForDisks() => _world.RunUntil(
        () => _world.Servers.All(server => !(server.Host?.BusyUntil > _world.Loop.Now)), SlowWriteMax);

    private void Agree()
    {
        if (_nemesis.Sick is not null)
        {
            _nemesis.HealTheSick();
            WaitForDisks();
        }

        if (_world.HadBadMemory) AwaitRepairs(Members);
        var agree = _world.RunUntil(
            () => _world.Protocol.IsMembershipSettledFor(_world.Protocol.Members)
                && Members().All(server => server.IsUp && server.Applied == _world.Machines.CommandsApplied),
            _workload.CatchUpTimeout);
        if (_world.Violations.Any) return;

        var servers = Members();
        _world.Violations.Require(agree, "every server catches up",
            $"of {_world.Protocol.Members} after {_workload.CatchUpTimeout.TotalSeconds} s: "
            + $"{string.Join(", ", servers.Select(Progress))}, of {_world.Machines.CommandsApplied} commands");
        if (!agree) return;

        var digests = servers.Select(server => server.Digest).Distinct().Count();
        _world.Violations.Require(digests == 1, "every server has the same state",
            $"the servers have {digests} different states after {_world.Machines.CommandsApplied} commands");
        var isSure = _world.RunUntil(() => !_nemesis.HasDoubtfulVoter, _workload.CatchUpTimeout);
        _world.Violations.Require(isSure || _world.Violations.Any, "every server catches up", $"a voter is still doubtful");

        // A server may detect its damaged disk at any start, and never return.
        SimulatedServer[] Members() =>
            [.. _world.Protocol.Members.Members.Select(member => _world[member.Id]).Where(server => !server.IsDamaged)];

        static string Progress(SimulatedServer server) => server.IsUp ? $"{server.Id} {server.Applied}" : $"{server.Id} down";
    }

    private void AwaitRepairs(Func<SimulatedServer[]> members)
    {
        var isRepaired = _world.RunUntil(
            () => !members().Any(server => server.IsOutvoted)
                && members().DistinctBy(server => server.Memory?.IsCorrupt).Count() == 1,
            TimeSpan.FromMinutes(3));
        _world.Violations.Require(isRepaired || _world.Violations.Any, "a divergence is found and repaired",
            $"corrupt: {Names(one => one.Memory?.IsCorrupt == true)}; outvoted: {Names(one => one.IsOutvoted)}");

        string Names(Func<SimulatedServer, bool> which) =>
            string.Join(' ', members().Where(which).Select(server => server.Id));
    }

    private RunResult Result() => new(_world.Settings.Seed, _plan.ToString())
    {
        Servers = _world.Servers.Count,
        Steps = _world.Loop.Steps,
        Simulated = _world.Loop.Now,
        ServedAfter = _servedAfter,
        Elections = _world.Protocol.Elections,
        Clients = _workload.Result(),
        Compactions = _world.Protocol.Compactions,
        Installations = _world.Protocol.Installations,
        MemberChanges = _world.Protocol.MemberChanges,
        Faults = FaultCounts.Of(_world, _nemesis, _workload.Result()),
        Violations = [.. _world.Violations.Found],
        Fingerprint = _world.Events.Fingerprint,
        LastEvents = _world.Violations.Any ? [.. _world.Events.Recent()] : [],
    };
}
