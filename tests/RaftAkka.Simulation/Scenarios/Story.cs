using RaftAkka.Log;
using RaftAkka.Settings;
using RaftAkka.Simulation.Workloads;
using RaftAkka.TestKit.Disks;
using RaftAkka.TestKit.Engine;
using RaftAkka.TestKit.Worlds;
using RaftAkka.Testing.Judging;

namespace RaftAkka.Simulation.Scenarios;

/// <summary>A world for a scenario, with methods for events and for the checks at the end.</summary>
internal sealed class Story
{
    public static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    private readonly Dictionary<string, KeyValueUser> _users = new(StringComparer.Ordinal);

    public Story(
        int servers, ulong seed = 1, Breakage? breakage = null, RaftNodeSettings? node = null,
        RaftClientSettings? client = null, MachineKind? machine = null, bool discovers = false,
        WorldSettings? usual = null)
    {
        var settings = (usual ?? new()) with
        {
            Seed = seed, Servers = servers, Discovers = discovers, Break = breakage ?? Breakage.None,
        };
        World = new World(
            machine ?? RegisterWorkload.Store, settings with { Node = node ?? settings.Node, Client = client ?? settings.Client });
        History = new KeyValueHistory(World);
    }

    public World World { get; }

    public KeyValueHistory History { get; }

    public SimulatedServer Leader
    {
        get
        {
            RunUntil(() => World.Leader is { Host.IsPaused: false }, "there is a leader");
            return World.Leader!;
        }
    }

    public SimulatedServer[] Followers => [.. World.Servers.Where(server => server != Leader)];

    public static Story WithServers(int servers, ulong seed = 1, Breakage? breakage = null)
    {
        var story = new Story(servers, seed, breakage);
        story.World.StartServers();
        _ = story.Leader;
        return story;
    }

    /// <summary>Puts a log on a server's disk before its first start, as the paper's figures draw them.</summary>
    /// <param name="server">The server's number.</param>
    /// <param name="term">Its current term.</param>
    /// <param name="terms">The term of each entry, from index 1.</param>
    public void GivesLog(int server, long term, params long[] terms)
    {
        var target = World[server];
        var host = new Host(World.Loop, $"preparing {target.Name}");
        var identity = new LogIdentity(World.Cluster, World.Group, target.Id);
        using var disk = target.Disk.Mount(host);
        using var journal = SegmentedLog.Open(disk, identity, new LogSettings { SegmentBytes = 16 * 1024 });
        var state = new HardState(new Term(term), null);
        var entries = LogSlice.Of([.. terms.Select((its, place) =>
            LogEntry.Create(new EntryId(new Term(its), new LogIndex(place + 1)), EntryKind.NoOp, []))]);
        journal.Append(state);
        foreach (var entry in entries) journal.Append(entry);

        journal.Sync();
        journal.Finish();

        // Tells the checks about this log.
        var ticket = WriteTicket.None.Next;
        World.Protocol.OnGiven(state.Term, entries);
        World.Protocol.OnWrite(target.Id, new WriteLog(ticket, state, entries));
        World.Protocol.OnWritten(target.Id, new LogWritten(ticket));
    }

    public void Start(params int[] servers)
    {
        foreach (var number in servers) World[number].Start();
    }

    public void RunFor(TimeSpan time)
    {
        World.Run(time);
        NothingIsWrong();
    }

    public void RunUntil(Func<bool> condition, string what, TimeSpan? within = null)
    {
        var came = World.RunUntil(condition, within ?? 10 * Second);
        NothingIsWrong();
        if (!came) Assert.Fail($"{what}, within {within ?? 10 * Second}\n{LastEvents()}");
    }

    public KeyValueUser User(string name)
    {
        if (_users.TryGetValue(name, out var user)) return user;
        return _users[name] = new KeyValueUser(World, History, World.AddClient(name), _users.Count + 1);
    }

    /// <summary>Puts a new value and waits until it is acknowledged.</summary>
    public void Puts(string user, string key)
    {
        User(user).Put(key);
        RunUntil(() => !User(user).IsWaiting, $"{user} hears of the put");
        Assert.Equal(Outcome.Known, User(user).LastOutcome);
    }

    /// <summary>Puts several values, with a pause after each.</summary>
    public void Puts(string user, string key, int times, TimeSpan pause = default) =>
        Puts(user, Enumerable.Repeat(key, times), pause);

    /// <summary>The same for several keys, in this order.</summary>
    public void Puts(string user, IEnumerable<string> keys, TimeSpan pause = default)
    {
        foreach (var key in keys)
        {
            Puts(user, key);
            if (pause > TimeSpan.Zero) RunFor(pause);
        }
    }

    /// <summary>Puts a value that is applied while its answer does not come, and cuts the user off.</summary>
    /// <returns>How many commands were applied before.</returns>
    public long PutsUnheard(string user, string key)
    {
        var applied = World.Machines.CommandsApplied;
        User(user).Put(key);
        World.Network.Cut(Leader.Name, user);
        RunUntil(() => World.Machines.CommandsApplied > applied, "the leader applies it");
        CutsOff(user);
        return applied;
    }

    /// <summary>Reconnects a user whose put was applied without an answer. The put ends with an unknown outcome.</summary>
    /// <param name="user">The user.</param>
    /// <param name="applied">The number of applied commands before the put.</param>
    public void PutEndsAsUnknown(string user, long applied)
    {
        World.Network.MendAll();
        RunUntil(() => !User(user).IsWaiting, $"{user} hears of the put", within: TimeSpan.FromMinutes(1));
        Assert.Equal(Outcome.Unknown, User(user).LastOutcome);
        Assert.Equal(applied + 1, World.Machines.CommandsApplied);
    }

    /// <summary>Each user puts the key of its own name.</summary>
    public void EachPuts(IEnumerable<string> users)
    {
        foreach (var user in users) Puts(user, user);
    }

    /// <summary>Starts these puts without waiting for their results.</summary>
    public void EachCallsPut(IEnumerable<string> users)
    {
        foreach (var user in users) User(user).Put(user);
    }

    /// <summary>Reads a value and waits for it.</summary>
    public string? Gets(string user, string key)
    {
        User(user).Get(key);
        RunUntil(() => !User(user).IsWaiting, $"{user} hears of the get");
        Assert.Equal(Outcome.Known, User(user).LastOutcome);
        return History.Operations.Last(operation => operation.Kind == OperationKind.Get).Value;
    }

    public void Isolate(SimulatedServer server)
    {
        foreach (var other in World.Servers.Where(other => other != server))
            World.Network.CutBothWays(server.Name, other.Name);
    }

    /// <summary>Cuts a user's links to all servers.</summary>
    public void CutsOff(string user)
    {
        foreach (var server in World.Servers) World.Network.CutBothWays(server.Name, user);
    }

    /// <summary>Cuts the incoming links of a server. The others still receive its messages.</summary>
    public void Deafens(SimulatedServer server)
    {
        foreach (var other in World.Servers.Where(other => other != server)) World.Network.Cut(other.Name, server.Name);
    }

    public static void Kills(IEnumerable<SimulatedServer> servers, string why)
    {
        foreach (var server in servers) server.Kill(why);
    }

    public static void Starts(IEnumerable<SimulatedServer> servers)
    {
        foreach (var server in servers) server.Start();
    }

    /// <summary>All servers lose their power at once.</summary>
    public void LosesAllPower(string why, CrashMode? mode = null)
    {
        foreach (var server in World.Servers)
        {
            if (mode is not null) server.Disk.Faults.CrashMode = mode;
            server.LosePower(why);
        }
    }

    /// <summary>All servers run with the same log and state, and the clients' history is linearizable.</summary>
    public void EndsWell()
    {
        World.Network.MendAll();
        foreach (var server in World.Servers)
        {
            server.Host?.Resume();
            server.Start();
        }

        Puts("last", "end");
        RunUntil(HaveAllTheSame, "all servers have the same log and state");
        var verdict = Judge.Check(History.Operations, Budget.Steps(1_000_000));
        Assert.True(verdict.IsLinearizable, Report.Of(verdict, TimeSpan.Zero));
        Assert.Equal(0, World.Loop.ForeignCalls);
    }

    public string LogOf(int server)
    {
        var log = World.Protocol[World[server].Id].Submitted;
        return string.Join(' ', Enumerable.Range(1, (int)log.LastIndex.Value).Select(index => log.At(new LogIndex(index))!.Value.Term));
    }

    private bool HaveAllTheSame()
    {
        var applied = World.Machines.CommandsApplied;
        return World.Servers.All(server => server.IsUp && server.Applied == applied)
            && World.Servers.Select(server => World.Protocol[server.Id].Submitted.Last).Distinct().Count() == 1
            && World.Servers.Select(server => server.Digest).Distinct().Count() == 1;
    }

    private void NothingIsWrong()
    {
        if (World.Violations.Any) Assert.Fail($"{string.Join('\n', World.Violations.Found)}\n{LastEvents()}");
    }

    // Only for a failure: formatting the events takes longer than most steps of a story.
    private string LastEvents() => string.Join('\n', World.Events.Recent().TakeLast(80));
}
