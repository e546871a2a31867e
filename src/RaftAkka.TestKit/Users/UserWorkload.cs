using System.Diagnostics.CodeAnalysis;
using System.Security.Cryptography;
using RaftAkka.Client;
using RaftAkka.Protocol;
using RaftAkka.TestKit.Chance;
using RaftAkka.TestKit.Checks;
using RaftAkka.TestKit.Faults;
using RaftAkka.TestKit.Runs;
using RaftAkka.TestKit.Worlds;

namespace RaftAkka.TestKit.Users;

/// <summary>The workload behind the public API: any state machine, users that are asynchronous code, and their promises.</summary>
/// <param name="createMachine">Creates an empty state machine.</param>
/// <param name="setUp">Adds users and promises, once the world exists.</param>
[SuppressMessage("Design", "CA1001", Justification = "A token source without a timer holds no resources.")]
internal sealed class UserWorkload(Func<IStateMachine> createMachine, Action<UserWorkload> setUp) : IWorkload
{
    private const int CommandsShown = 10;

    // Generous, because the sizes of commands and snapshots are unknown, and some seeds send them in tiny pieces.
    private static readonly TimeSpan SettleTimeout = TimeSpan.FromMinutes(5);

    private readonly CancellationTokenSource _stopping = new();
    private readonly CallHistory _history = new();
    private readonly List<UserLoop> _users = [];
    private readonly List<MachineStep> _log = [];
    private TimeSpan _meanPause;

    public World World { get; private set; } = null!;

    public StatePromises Always { get; } = new();

    public StatePromises AtEnd { get; } = new();

    public CancellationToken Stopping => _stopping.Token;

    /// <inheritdoc cref="MachineKind.Capacity"/>
    public Func<World, ServerId, long>? Capacity { get; init; }

    public MachineKind Machine =>
        new((world, server) => new ObservedMachine(world.Break.Application(createMachine()), server, Always, world.Violations), Digest)
        {
            CountsTicks = true,
            Capacity = Capacity,
        };

    // No promise survives the loss of all data, and only users send queries here. Their timeouts need not suit slow links.
    public FaultKinds Tolerated => FaultKinds.All & ~(FaultKinds.Anew | FaultKinds.Query | FaultKinds.Diverge | FaultKinds.Slow);

    public TimeSpan CatchUpTimeout => SettleTimeout;

    /// <param name="createRound">Gets the user's name and client, and returns the code of a round.</param>
    public void AddUser(Func<string, IRaftClient, Func<Task>> createRound)
    {
        var name = $"user{_users.Count + 1}";
        var round = createRound(name, new RecordingClient(World, World.AddClient(name), _history));
        _users.Add(new UserLoop(World, name, round, _meanPause, Stopping));
        _users[^1].PlanRound();
    }

    public void Start(World world, Dice dice, FaultPlan plan)
    {
        (World, _meanPause) = (world, TimeSpan.FromMilliseconds(dice.Pick([0.2, 2, 20, 100])));
        world.Machines.FirstApplied = (_, step, _) =>
        {
            if (!world.Violations.Any) _log.Add(step with { Command = step.Command with { Body = step.Command.Body.ToArray() } });
        };
        setUp(this);
        if (_users.Count == 0) throw new InvalidOperationException("The simulation has no users, so it would test nothing. Call AddUsers.");
    }

    public void Stop() => _stopping.Cancel();

    public void Drain()
    {
        World.RunUntil(() => World.Loop.ForeignCalls > 0 || !_users.Exists(user => user.IsInRound), SettleTimeout);
        if (World.Violations.Any || _users.Find(user => user.IsInRound) is not { } stuck) return;

        World.Violations.Report(
            "every round ends",
            $"{stuck.Name} has not finished, although the faults have ended and a round gets {SettleTimeout.TotalMinutes} more simulated "
            + "minutes. Pass Stopping to endless waits, and await nothing that needs real time, I/O or the thread pool");
    }

    public void Check()
    {
        var machine = World.Break.Application(createMachine());
        var reference = ReferenceMachine.Of(machine);
        if (new ReplayJudge(reference, _history.Calls).Replay(_log) is { } violation)
        {
            World.Violations.Report("linearizability", violation);
            return;
        }

        // The servers may agree only because all of them have restored a snapshot that loses something.
        var server = World.Servers.First(server => server.IsUp && server.Applied == World.Machines.CommandsApplied);
        (reference as ReferenceMachine)?.EndBatch(((ObservedMachine)server.Machine).BatchEnd);
        World.Violations.Require(server.Digest == Digest(reference), "every server has the same state",
            $"{server.Id} writes another snapshot than a machine that replays the log");
        AtEnd.Check(machine, World.Violations, () => "at the end");
    }

    public WorkloadResult Result() => new(_history.Answered, _history.Unknown)
    {
        LastCommands = [.. _log.TakeLast(CommandsShown).Select(step =>
            step.Tick is { } elapsed ? $"tick of {elapsed}" : $"entry {step.Command.Index}: {Printable.Of(step.Command.Body.Span)}")],
    };

    private static string Digest(IStateMachine machine)
    {
        ISnapshotSource source;
        try
        {
            source = machine.CaptureSnapshot();
        }
        catch (NotSupportedException)
        {
            return "";   // A machine without snapshots is compared by its results only.
        }

        using var bytes = new MemoryStream();
        using (source) source.WriteTo(bytes);
        return Convert.ToHexString(SHA256.HashData(bytes.ToArray()));
    }
}
