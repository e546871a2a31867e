using Akka.Configuration;
using Akka.Event;
using RaftAkka.Client;
using RaftAkka.Cluster.Formation;
using RaftAkka.Coordination;
using RaftAkka.Coordination.Store;
using RaftAkka.KeyValue;
using RaftAkka.Protocol;
using RaftAkka.Testing;
using MemberStatus = Akka.Cluster.MemberStatus;

namespace RaftAkka.Cluster.Tests.Formation;

/// <summary>A real store on a manual clock, and nodes whose Akka cluster is a model.</summary>
internal sealed class FormationWorld
{
    public static readonly TimeSpan TimeToLive = TimeSpan.FromSeconds(10);
    public static readonly TimeSpan EvictionDelay = TimeSpan.FromSeconds(14);

    private static readonly TimeSpan TickLength = TimeSpan.FromSeconds(1);

    private long _index;
    private bool _isPassing;

    public ManualClock Clock { get; } = new();

    public KeyValueMachine Store { get; } = new();

    public List<ModelNode> Nodes { get; } = [];

    /// <summary>Without a majority, the store answers nobody, and its time stands still.</summary>
    public bool HasMajority { get; set; } = true;

    /// <summary>Runs before and after each call to the store, except while time passes.</summary>
    public Action Meanwhile { get; set; } = () => { };

    public IEnumerable<ModelNode> Writers => Nodes.Where(node => node.Membership.Obstacle is null);

    /// <param name="place">What its directory proves; null for nothing.</param>
    /// <param name="reportsLinks">A node with another resolver does not.</param>
    public ModelNode Start(string? place = null, bool reportsLinks = true)
    {
        Nodes.Add(new ModelNode(this, $"n{Nodes.Count + 1}", place, reportsLinks));
        return Nodes[^1];
    }

    public ModelNode[] Form(int count)
    {
        var nodes = Enumerable.Range(0, count).Select(number => Start($"place{number}")).ToArray();
        Settle();
        return nodes;
    }

    /// <summary>Lets all connected nodes step and gossip, without any time passing.</summary>
    public void Settle()
    {
        for (var round = 0; round < 8; round++)
            foreach (var node in Nodes.Where(node => !node.IsCutOff && !node.IsDowned).ToList())
            {
                node.Step();
                node.AskSeed();
                node.TakeWelcome();
                node.Gossip();
            }
    }

    public void Pass(int seconds)
    {
        for (var second = 0; second < seconds; second++)
        {
            _isPassing = true;
            Clock.Advance(TickLength);
            _isPassing = false;
            if (HasMajority) Store.Tick(TickLength, DateTimeOffset.UnixEpoch);
        }
    }

    /// <summary>Lets time pass, while the nodes step every second.</summary>
    public void Run(int seconds)
    {
        Settle();
        for (var second = 0; second < seconds; second++)
        {
            Pass(1);
            Settle();
        }
    }

    public void Interleave()
    {
        if (!_isPassing) Meanwhile();
    }

    public ReadOnlyMemory<byte> Apply(ReadOnlyMemory<byte> command) => Store.Apply(
        new CommittedCommand(new LogIndex(++_index), new SessionId(1), new SequenceNumber(_index), command)
        {
            FeatureLevel = Store.FeatureLevelOf(command.Span),
        });
}

/// <summary>A node of Akka.Cluster as the formation sees it, and its connection to the store.</summary>
internal sealed class ModelNode : ILinkedNode, IRaftClient
{
    private readonly FormationWorld _world;
    private Dictionary<string, MemberStatus> _members = [];
    private List<string> _seeds = [];
    private (string Founder, Dictionary<string, MemberStatus> Members)? _welcome;
    private bool _isInStep;

    public ModelNode(FormationWorld world, string name, string? place, bool reportsLinks)
    {
        (_world, Name) = (world, name);
        Leases = new LeaseStore(new KeyValueClient(this), "c/", world.Clock, NoLogger.Instance, place);
        var roster = new Roster(Leases.Client, "c/", name, Leases.Succession);
        var log = Log;
        Membership = new Membership(this, roster, Leases.Keeper, FormationWorld.TimeToLive, log)
        {
            JoinCheck = reportsLinks ? new(this, log) : null,
            Links = reportsLinks ? new(this, roster, FormationWorld.EvictionDelay, world.Clock, log) : null,
        };
    }

    public string Name { get; }

    public RecordedLog Log { get; } = new();

    public Membership Membership { get; }

    public LeaseStore Leases { get; }

    /// <summary>The node that began this node's Akka cluster; null before it has joined.</summary>
    public string? Founder { get; private set; }

    /// <summary>Dead, paused or behind a partition.</summary>
    public bool IsCutOff { get; set; }

    public IReadOnlyDictionary<string, MemberStatus> Members => _members.ToDictionary();

    /// <summary>The nodes that it has dialed last.</summary>
    public IReadOnlyList<string> Seeds => _seeds;

    /// <summary>The nodes that do not answer it.</summary>
    public HashSet<string> Silent { get; } = [];

    /// <summary>The nodes that it has tried to reach before its join.</summary>
    public List<string> Probed { get; } = [];

    public IReadOnlySet<string> Missed => Silent.Intersect(_members.Keys).ToHashSet();

    public bool HostsServer { get; set; } = true;

    public bool IsStopping { get; set; }

    public List<string> MarkedDead { get; } = [];

    public bool IsDowned => _members.GetValueOrDefault(Name) == MemberStatus.Down;

    public RaftLease Lease(string name, LeaseUser user = LeaseUser.Application)
    {
        var time = FormationWorld.TimeToLive;
        return new RaftLease(new(name, Name, new(time / 3, time, time / 2), Config.Empty), Leases, user);
    }

    public void JoinSelf()
    {
        if (Founder is null) (Founder, _members) = (Name, new() { [Name] = MemberStatus.Up });
    }

    public void Join(IEnumerable<string> seeds) => _seeds = [.. seeds];

    public Task<bool> ReachesAsync(string node)
    {
        Probed.Add(node);
        return Task.FromResult(!Silent.Contains(node));
    }

    public void Down(string node)
    {
        if (_members.ContainsKey(node)) _members[node] = MemberStatus.Down;
    }

    public void MarkDead(string node) => MarkedDead.Add(node);

    /// <summary>A seed admits this node. Its welcome can arrive at any later time.</summary>
    public void AskSeed()
    {
        if (Founder is not null || _world.Nodes.Find(IsSeed) is not { } seed) return;

        seed._members.TryAdd(Name, MemberStatus.Up);
        _welcome = (seed.Founder!, new(seed._members));

        bool IsSeed(ModelNode node) =>
            _seeds.Contains(node.Name) && node is { Founder: not null, IsCutOff: false, IsDowned: false };
    }

    public void TakeWelcome()
    {
        if (Founder is null && _welcome is { } welcome) (Founder, _members) = welcome;
    }

    // Akka ignores the gossip of a node that it has downed.
    public void Gossip()
    {
        foreach (var other in _world.Nodes.Where(other => other != this && !other.IsCutOff && !IsCutOff))
            if (other.Founder == Founder && other._members.GetValueOrDefault(Name) == MemberStatus.Up)
                foreach (var (name, status) in _members)
                    if (!other._members.TryAdd(name, status) && status == MemberStatus.Down) other.Down(name);
    }

    public void Step()
    {
        if (_isInStep) return;

        _isInStep = true;
        var step = Membership.StepAsync();
        _isInStep = false;
        Assert.True(step.IsCompleted);
        if (step.Exception?.InnerException is { } failure
            and not (RaftClientException or KeyValueRefusedException))
            throw failure;
    }

    public Task<ReadOnlyMemory<byte>> ExecuteAsync(
        ReadOnlyMemory<byte> command, TimeSpan? timeout = null,
        CancellationToken cancellationToken = default) => Call(() => _world.Apply(command));

    public Task<ReadOnlyMemory<byte>> QueryAsync(
        ReadOnlyMemory<byte> query, ReadConsistency consistency, TimeSpan? timeout = null,
        CancellationToken cancellationToken = default) => Call(() => _world.Store.Query(query));

    private Task<ReadOnlyMemory<byte>> Call(Func<ReadOnlyMemory<byte>> call)
    {
        _world.Interleave();
        var result = IsCutOff || !_world.HasMajority ? default : call();
        _world.Interleave();
        return IsCutOff || result.IsEmpty
            ? Task.FromException<ReadOnlyMemory<byte>>(new OutcomeUnknownException("No server answers."))
            : Task.FromResult(result);
    }
}
