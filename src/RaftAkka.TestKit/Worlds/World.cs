using Akka.Actor;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Membership;
using RaftAkka.Protocol.Messages.Clients;
using RaftAkka.Server.State;
using RaftAkka.Settings;
using RaftAkka.TestKit.Chance;
using RaftAkka.TestKit.Checks;
using RaftAkka.TestKit.Engine;
using RaftAkka.TestKit.Network;

namespace RaftAkka.TestKit.Worlds;

/// <summary>A cluster, its clients, network and disks, under one seed.</summary>
internal sealed class World
{
    private readonly SortedList<ServerId, SimulatedServer> _servers = [];
    private readonly List<SimulatedClient> _clients = [];
    private readonly HashSet<(string Client, Address Server, Term Term)> _missed = [];
    private readonly Dice _hints;

    public World(MachineKind machine, WorldSettings settings)
    {
        (Machine, Settings) = (machine, settings);
        Loop = new EventLoop(settings.Seed);
        Events = new EventLog(Loop, Describe.Message);
        Violations = new Violations(Events);
        (Machines, Sessions) = (new MachineChecks(Violations), new SessionChecks(Violations));
        Network = new NetworkModel(Loop) { Lost = (from, to, message) => Events.Add($"{from} -> {to}", "loses", message) };
        _hints = Loop.Dice.Fork("hints");

        var ids = Enumerable.Range(1, settings.Servers).Select(number => new ServerId($"s{number}")).ToArray();
        Members = [.. ids.Select(id => new MemberAddress(id, AddressAt(id.Value)))];
        Protocol = NewProtocolChecks();
        Remoting = new Remoting(Loop, Network)
        {
            Codec = new WireCodec().RoundTrip,
            Tamper = (to, message, receiver, sender) => IsMissed(to, message, sender)
                ? null
                : Break.Arriving(this, to, message, receiver, sender),
        };
        foreach (var id in ids) _servers.Add(id, new SimulatedServer(this, id));
        Break.Prepare(this);
    }

    public MachineKind Machine { get; }

    public WorldSettings Settings { get; }

    public EventLoop Loop { get; }

    public EventLog Events { get; }

    public Violations Violations { get; }

    /// <summary>
    /// The clients that miss each server's first announcement of a term's leader, until the faults end.
    /// </summary>
    public HashSet<string> MissingNotices { get; } = [];

    public ProtocolChecks Protocol { get; private set; }

    public MachineChecks Machines { get; private set; }

    public SessionChecks Sessions { get; private set; }

    /// <summary>Whether the cluster was torn down and not recreated yet.</summary>
    public bool IsTornDown { get; private set; }

    /// <summary>
    /// Whether the faults have ended, and the writes that were hanging at that time have finished.
    /// </summary>
    public bool HasHealed { get; set; }

    /// <summary>How often a query threw.</summary>
    public long QueriesThatThrew { get; set; }

    /// <summary>How often a query stalled its machine.</summary>
    public long QueriesThatStalled { get; set; }

    /// <summary>Whether a fault has changed a server's state.</summary>
    public bool HadBadMemory { get; set; }

    public NetworkModel Network { get; }

    public Remoting Remoting { get; }

    public Forgeries Forgeries => field ??= new Forgeries(this);

    /// <summary>Called when the cluster is recreated without its state.</summary>
    public Action? Recreated { get; set; }

    public Breakage Break => Settings.Break;

    public ServerRules Rules => Break.Rules;

    public ClusterId Cluster { get; } = new("simulated");

    public GroupName Group { get; } = new("raft");

    /// <summary>The first members of the cluster.</summary>
    public IReadOnlyList<MemberAddress> Members { get; }

    /// <summary>All servers, except those that were shut down after their removal.</summary>
    public IReadOnlyCollection<SimulatedServer> Servers => [.. _servers.Values.Where(server => !server.IsGone)];

    public IReadOnlyList<SimulatedClient> Clients => _clients;

    /// <summary>Handles a server whose process has failed.</summary>
    public Action<SimulatedServer>? Stopped { get; set; }

    public SimulatedServer this[ServerId id] => _servers[id.WithoutGeneration()];

    public SimulatedServer this[int number] => _servers[new ServerId($"s{number}")];

    public SimulatedServer? Leader =>
        Protocol.LatestLeader is { } leader && this[leader] is { IsUp: true } server && server.Id == leader ? server : null;

    /// <summary>The server that listens at an address; null if there is none.</summary>
    public SimulatedServer? ServerAt(string address)
    {
        foreach (var server in _servers.Values)
            if (!server.IsGone && server.Addresses.Contains(address)) return server;
        return null;
    }

    /// <summary>The address of a machine of this name.</summary>
    public static string AddressAt(string name) => $"{name}:{HostConfig.Port}";

    /// <summary>
    /// Without healing, the fixed founding id that every cluster in this world gets, so that clients carry on
    /// with a recreated cluster as clients of earlier releases do. Null with healing.
    /// </summary>
    public FoundingId? Founding => Settings.Node.Heals ? null : Settings.Founding;

    /// <summary>The addresses that discovery finds.</summary>
    public IReadOnlyList<string> Discovered => [.. Members.Select(member => member.Address)];

    public RaftNodeSettings SettingsOf(ServerId id)
    {
        var server = this[id];
        var own = new MemberAddress(new ServerId(server.Name), server.Addresses[^1]);

        // A server listens at the address in its settings, so an operator who moves it changes at least that one.
        var listed = (server.Named ?? server.Joins ?? Members)
            .Select(member => member.Server == own.Server ? member with { Address = own.Address } : member);
        return Settings.Node with
        {
            Cluster = Cluster,
            Group = Group,
            Server = own.Server,
            Members = Settings.Discovers ? [own] : [.. listed],
            Servers = Settings.Discovers ? Discovered : [],
            HasDerivedId = Settings.Discovers,
            Joins = server.Joins is not null && !Settings.Node.Heals,
            DataDirectory = server.Disk.Location,
        };
    }

    /// <summary>
    /// Creates a server with an empty disk, which can join once the cluster adds it. Its settings list the
    /// current members' addresses.
    /// </summary>
    public SimulatedServer AddServer()
    {
        var id = new ServerId($"s{_servers.Count + 1}");
        var known = Protocol.Members.Members.Select(member => new MemberAddress(member.Id, member.Address));
        var server = new SimulatedServer(this, id) { Joins = [.. known, new MemberAddress(id, AddressAt(id.Value))] };
        _servers.Add(id, server);
        Protocol.AddServer(id);
        return server;
    }

    /// <summary>All servers are stopped, and their disks emptied. Nothing starts until the cluster is recreated.</summary>
    public void TearDown()
    {
        IsTornDown = true;
        foreach (var server in Servers) server.LosePower("for good");

        // Wipe removed servers too, because a removed initial member is part of the recreated cluster.
        foreach (var server in _servers.Values)
        {
            server.Disk.Wipe();
            server.SnapshotDisk.Wipe();
        }

        Events.Add("world", "is torn down");
    }

    /// <summary>
    /// Recreates the cluster with its initial servers, names and addresses. The only guarantee that spans
    /// both clusters is that no old session is valid in the new one.
    /// </summary>
    public void SetUpAnew()
    {
        IsTornDown = false;
        foreach (var server in _servers.Values)
            server.BeginAnew(isInitialMember: Members.Any(member => member.Server.Value == server.Name));
        (Protocol, Machines, Sessions) = (NewProtocolChecks(), Machines.Successor(), new SessionChecks(Violations));
        Recreated?.Invoke();
        Events.Add("world", "is set up anew");
    }

    public void StartServers()
    {
        foreach (var server in Servers) server.Start();
    }

    public SimulatedClient AddClient(string name, ReadFrom? readFrom = null, bool isEager = false)
    {
        var client = new SimulatedClient(this, name, readFrom, isEager);
        _clients.Add(client);
        return client;
    }

    private bool IsMissed(Host to, object message, IActorRef sender) =>
        message is KeepAliveReply { View.Leader: not null } notice && MissingNotices.Contains(to.Name)
        && !HasHealed && _missed.Add((to.Name, sender.Path.Address, notice.View.Term));

    /// <summary>
    /// Runs for the given simulated time, but stops early at a violation or at the step limit.
    /// </summary>
    public void Run(TimeSpan time, long stepsMax = long.MaxValue) => RunUntil(() => false, time, stepsMax);

    /// <returns>Whether the condition became true in time and without a violation.</returns>
    public bool RunUntil(Func<bool> condition, TimeSpan within, long stepsMax = long.MaxValue)
    {
        var (end, lastStep) = (Loop.Now + within, stepsMax == long.MaxValue ? stepsMax : Loop.Steps + stepsMax);
        while (!Violations.Any)
        {
            if (condition()) return true;
            if (Loop.Steps >= lastStep) return false;
            if (Loop.Step(end)) continue;

            Loop.RunUntil(end);
            return condition();
        }

        return false;
    }

    private ProtocolChecks NewProtocolChecks() => new(
        Violations,
        Members.Count == 0
            ? Configuration.Empty
            : Configuration.Of(Members.Select(member => new Member(member.Server, member.Address))))
    {
        Committed = new DiskAudit(Violations, id => (this[id].Disk, this[id].IsDamaged)).OnCommitted,
        MembersInSettings = id => this[id].MembersAtStart,
        PrefersMembersAddresses = Settings.Node.PrefersMembersAddresses,
        UnsyncedBytesMax = Settings.Node.UnsyncedBytesMax,
        UncommittedBytesMax = Settings.Node.UncommittedBytesMax,
    };

    internal void OnHandling(string host, IActorRef owner, Envelope envelope)
    {
        // Do not trace system actors. Akka numbers them across all actor systems of the process, so their
        // names are not reproducible from the seed.
        if (owner.Path.Elements[0] != "user") return;
        Events.Add($"{host} {owner.Path.Name}", "<-", envelope.Message);
    }

    /// <summary>A process has died. Its sockets close, and each other server probably notices that.</summary>
    internal void OnHostGone(Host host)
    {
        Remoting.Forget(host);
        foreach (var server in Servers.Where(server => server.Name != host.Name))
            if (_hints.Chance(0.7))
                Loop.Agenda.Plan(
                    Loop.Now + _hints.Exponential(TimeSpan.FromMilliseconds(2)), null,
                    () => server.NoticeLostConnection(host.Address));
    }

    /// <summary>A node reports a fatal error. Its process ends a moment later.</summary>
    internal void OnServerFailed(SimulatedServer server, Exception cause)
    {
        if (!server.MayFailOf(cause))
            Violations.Report("a node stops only over its disk", $"{server.Id} stops: {cause.GetType().Name}: {cause.Message}");

        var host = server.Host;
        Loop.Agenda.Plan(Loop.Now + _hints.Between(TimeSpan.Zero, TimeSpan.FromMilliseconds(20)), host, () =>
        {
            server.Kill("by itself");
            Stopped?.Invoke(server);
        });
    }

    internal void OnActorFailed(string host, Exception cause)
    {
        // The node itself reports a failed disk or log.
        if (SimulatedServer.IsTheDisks(cause) || cause is RaftAkka.Log.UnusableLogException) return;
        Violations.Report("no actor fails", $"{host}: {Words(cause)}");
    }

    // Uses the innermost exception, which says what happened. An outer message may contain an actor
    // reference, whose uid is not reproducible from the seed.
    private static string Words(Exception cause)
    {
        while (cause.InnerException is { } inner) cause = inner;
        return $"{cause.GetType().Name}: {cause.Message}\n{cause.StackTrace}";
    }
}
