using Akka.Configuration;
using Microsoft.Extensions.DependencyInjection;
using RaftAkka.Client;
using RaftAkka.Cluster.Aggregates;
using RaftAkka.Cluster.Reminders;

namespace RaftAkka.Cluster.Tests.Aggregates.Routing;

/// <summary>Takes the place of Akka: the homes of the shards, and links that keep their order.</summary>
internal sealed class VirtualSharding(TimeProvider clock, Type aggregate, ReminderSettings? reminders = null)
{
    public const int Shards = 6;
    public const string Region = "/region";

    public static readonly VirtualInstance Instance =
        new(type => type.Namespace == typeof(Logbook).Namespace);

    private readonly List<(VirtualNode From, int Shard, Action<VirtualNode> Arrive)> _buffered = [];

    public ReminderSettings Reminders { get; } = reminders ?? ReminderSettings.Read(Config.Empty);

    public TimeProvider Clock => clock;

    public AggregateType Type { get; } = new(
        aggregate, "log", new AggregateOptions("log") { Shards = Shards },
        new ServiceCollection().BuildServiceProvider());

    public List<VirtualNode> Nodes { get; } = [];

    /// <summary>Null while a shard has no home. Its messages then wait, as in a region's buffer.</summary>
    public VirtualNode?[] Homes { get; } = new VirtualNode?[Shards];

    /// <summary>The instance that runs the shards whose homes the others do not know.</summary>
    public VirtualNode? Untold { get; set; }

    public TimeSpan Latency { get; set; } = TimeSpan.FromMilliseconds(1);

    public bool AreAllReachable { get; set; } = true;

    public string? Cause { get; set; }

    public VirtualNode Add(IRaftClient journal, Random random)
    {
        Nodes.Add(new VirtualNode(this, $"node-{Nodes.Count}", journal, random));
        return Nodes[^1];
    }

    public void Kill(VirtualNode victim)
    {
        victim.Clock.Pause();
        victim.IsClosed = true;
        foreach (var other in Nodes.Where(node => !node.IsClosed)) other.LostNotices.Repeat();
    }

    public void Place(int shard, VirtualNode? home)
    {
        Homes[shard] = home;
        var waiting = _buffered.FindAll(message => message.Shard == shard);
        _buffered.RemoveAll(message => message.Shard == shard);
        waiting.ForEach(message => Carry(message.From, shard, standIn: null, message.Arrive));
    }

    public void Carry(VirtualNode from, int shard, string? standIn, Action<VirtualNode> arrive)
    {
        var to =
            standIn is null ? Homes[shard] : Nodes.Single(node => node.Name == standIn.Replace(Region, ""));
        if (to is null) _buffered.Add((from, shard, arrive));
        else Carry(from, to, () => arrive(to));
    }

    public void Carry(VirtualNode from, VirtualNode to, Action arrive) => from.Clock.Run(() =>
    {
        if (from.IsClosed || to.IsClosed) return;

        to.Clock.CreateTimer(_ => arrive(), null, from == to ? default : Latency, Timeout.InfiniteTimeSpan);
    });
}
