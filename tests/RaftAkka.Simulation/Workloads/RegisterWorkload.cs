using RaftAkka.KeyValue;
using RaftAkka.KeyValue.Wire;
using RaftAkka.Settings;
using RaftAkka.TestKit.Faults;
using RaftAkka.TestKit.Runs;
using RaftAkka.TestKit.Worlds;
using RaftAkka.Testing.Judging;

namespace RaftAkka.Simulation.Workloads;

/// <summary>Users who put, get, swap and delete four keys. The judge searches their history for a legal order, without the log.</summary>
internal sealed class RegisterWorkload : IWorkload
{
    private const long JudgeStepsMax = 3_000_000;

    // The mean time until a user reads what another user has written.
    private static readonly TimeSpan WordMean = TimeSpan.FromMilliseconds(10);

    private static readonly string[] Keys = ["a", "b", "c", "d"];

    private readonly List<KeyValueUser> _users = [];
    private readonly List<KeyValueUser> _listeners = [];
    private bool _isUndecided;
    private World _world = null!;
    private Dice _dice = null!;
    private FaultPlan _plan = null!;
    private KeyValueHistory? _history;

    public static MachineKind Store { get; } = new((_, _) => new KeyValueMachine(), machine => ((KeyValueMachine)machine).Digest())
    {
        ForgedCommand = Request.Put("a"u8, "forged"u8),
        HasTroublesomeQueries = true,
    };

    /// <summary>The mean pauses of users, from which a seed chooses.</summary>
    public IReadOnlyList<double> ThinkMilliseconds { get; init; } = [0.2, 2, 20, 100];

    public MachineKind Machine => Store;

    public FaultKinds Tolerated => FaultKinds.All;

    public TimeSpan CatchUpTimeout => TimeSpan.FromSeconds(10);

    private KeyValueHistory History => _history ??= new KeyValueHistory(_world);

    public void Start(World world, Dice dice, FaultPlan plan)
    {
        (_world, _dice, _plan) = (world, dice, plan);
        StartUsers();
    }

    public void Stop()
    {
        foreach (var user in _users) user.IsAtRest = true;
    }

    public void Drain()
    {
        // Calls from before may be answered or end as unknown; a call from now on must be answered.
        var last = _world.Clients.Select((client, number) => new KeyValueUser(_world, History, client, 100 + number)
        {
            IsAtRest = true,
            Timeout = RunSettings.ServesAgainWithin,
        }).ToList();
        foreach (var user in last)
        {
            user.Answered = () => PutAgainIfUnknown(user);
            user.Put(Keys[0]);
        }

        var answered = _world.RunUntil(
            () => _users.TrueForAll(user => !user.IsWaiting)
                && last.TrueForAll(user => !user.IsWaiting && user.LastOutcome == Outcome.Known),
            RunSettings.ServesAgainWithin);
        if (_world.Violations.Any) return;

        _world.Violations.Require(
            answered && last.TrueForAll(user => user.LastOutcome == Outcome.Known),
            "the cluster serves again (liveness)",
            $"{RunSettings.ServesAgainWithin.TotalSeconds} s after the faults ended, "
            + $"{last.Count(user => user.IsWaiting || user.LastOutcome != Outcome.Known)} of {last.Count} commands are not answered");
    }

    public void Check()
    {
        foreach (var operations in History.Epochs)
        {
            var verdict = Judge.Check(operations, Budget.Steps(JudgeStepsMax));
            _isUndecided |= verdict.Answer == Answer.Undecided;
            _world.Violations.Require(verdict.Answer != Answer.NotLinearizable, "linearizability",
                $"{Report.Of(verdict, TimeSpan.Zero)}");
        }

        History.StaleReads.Check(History.Operations, _world.Violations);
    }

    public WorkloadResult Result() => new(_history?.Acknowledged ?? 0, _history?.Unknown ?? 0) { IsUndecided = _isUndecided };

    private void StartUsers()
    {
        var think = TimeSpan.FromMilliseconds(_dice.Pick(ThinkMilliseconds));
        var process = 0;
        foreach (var name in new[] { "ann", "bea", "cid" })
        {
            var client = _world.AddClient(name, isEager: name != "ann");
            var nap = DrawNap(name);
            for (var user = _dice.Between(1, 3); user > 0; user--)
                _users.Add(NewUser(client, ++process, think, nap, onlyReads: false));
            _users.Add(NewUser(client, ++process, think, nap, onlyReads: true));
        }

        // This client only reads, so no hanging command makes it leave a partitioned or paused leader. Some of its users
        // read periodically, and some read the keys that others have just written.
        var reader = _world.AddClient("dot", ReadFrom.Leader, isEager: true);
        _world.MissingNotices.Add(reader.Name);   // Nor do its witnesses send it to the next leader.
        for (var user = 0; user < 3; user++)
            _users.Add(NewUser(reader, ++process, TimeSpan.FromMilliseconds(300), nap: default, onlyReads: true));
        for (var user = 0; user < 3; user++)
            _listeners.Add(new KeyValueUser(_world, History, reader, ++process) { OnlyReads = true });
        _users.AddRange(_listeners);
    }

    private void SpreadWord(Dice dice, string key)
    {
        if (!dice.Chance(0.5)) return;
        _world.Loop.Agenda.Plan(_world.Loop.Now + dice.Exponential(WordMean), null, () =>
            _listeners.Find(listener => listener is { IsWaiting: false, IsAtRest: false })?.Get(key));
    }

    // All of a client's users are silent for a while, so that its session may expire.
    private (TimeSpan From, TimeSpan To) DrawNap(string client)
    {
        var dice = _dice.Fork($"nap {client}");
        var from = dice.Exponential(TimeSpan.FromSeconds(2));
        return (from, from + TimeSpan.FromSeconds(dice.Pick([0, 0, 0, 0, 0, 0, 0, 0, 0, 3])));
    }

    private KeyValueUser NewUser(
        SimulatedClient client, int process, TimeSpan think, (TimeSpan From, TimeSpan To) nap, bool onlyReads)
    {
        var (dice, troubles) = (_dice.Fork($"user {process}"), _dice.Fork($"troubles {process}"));
        var user = new KeyValueUser(_world, History, client, process) { OnlyReads = onlyReads };
        user.Answered = () =>
        {
            if (user.LastWrote is { } key) SpreadWord(dice, key);
            ActLater();
        };
        ActLater();
        return user;

        void ActLater()
        {
            var at = _world.Loop.Now + dice.Exponential(think);
            _world.Loop.Agenda.Plan(at >= nap.From && at < nap.To ? nap.To : at, null, () =>
            {
                if (user.IsAtRest) return;
                if (_plan.QueryTroubleRate > 0 && troubles.Chance(_plan.QueryTroubleRate)) user.AskForTrouble(troubles.Chance(0.8));
                else user.Act(dice, Keys);
            });
        }
    }

    // The client's session expired and the first try was lost, so the outcome is unknown. The next command has a new
    // session.
    private void PutAgainIfUnknown(KeyValueUser user)
    {
        user.Answered = null;
        if (user.LastOutcome == Outcome.Unknown)
            _world.Loop.Agenda.Plan(_world.Loop.Now, null, () => user.Put(Keys[0]));
    }
}
