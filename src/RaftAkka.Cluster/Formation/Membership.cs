using Akka.Cluster;
using Akka.Event;
using RaftAkka.KeyValue;
using RaftAkka.Telemetry;

namespace RaftAkka.Cluster.Formation;

/// <summary>
/// Brings one node's view of the Akka cluster in line with the <see cref="Roster"/>, one step at a time. A
/// step may fail at any point, because the next one starts from what the store and Akka then say.
/// </summary>
internal sealed class Membership(
    IAkkaNode node, Roster roster, LeaseKeeper keeper, TimeSpan timeToLive, ILoggingAdapter log)
{
    private const string OwnJoin = "The application has joined this node to an Akka cluster by itself";
    private const string RemoveOwnJoin =
        "Remove your own Join, JoinSeedNodes or Cluster Bootstrap: RaftAkka forms the cluster.";

    // The nodes that this node has seen in the roster. Only these are known to have had a membership.
    private readonly HashSet<string> _registered = [];
    private readonly HashSet<string> _seen = [];
    private readonly HashSet<string> _markedDead = [];
    private HashSet<string> _seeds = [];
    private KeptLease? _lease;
    private bool _hasFounded;
    private bool _hasOwnJoin;

    // The lease under which the roster has listed this node as a member. The store keeps the node's keys for
    // longer than the node holds the lease, so while it is held, no other Akka cluster can form.
    private volatile KeptLease? _confirmed;
    private volatile string? _ending;
    private volatile RosterView? _lastView;

    /// <summary>Null leaves all broken links to Akka's downing provider.</summary>
    public LinkMonitor? Links { get; init; }

    /// <summary>Null lets the node join without regard to broken links.</summary>
    public JoinCheck? JoinCheck { get; init; }

    /// <summary>
    /// The node joins only after this task has completed. Sharding and singletons cannot place anything on a
    /// node that is no member, so a refused release takes no work from the others.
    /// </summary>
    public Task Admitted { get; init; } = Task.CompletedTask;

    /// <summary>Why this node may not write now; null if it may. Thread-safe.</summary>
    public string? Obstacle => _ending ?? (node.IsDowned ? "This node has been downed." : _confirmed switch
    {
        null => JoinCheck?.Obstacle ?? "This node has not joined its Akka cluster yet.",
        { IsHeld: false } => "This node could not renew its membership of the Akka cluster in time.",
        _ => null,
    });

    /// <summary>Whether this node will never write again. A lapsed lease may return. Thread-safe.</summary>
    public bool HasEnded => _ending is not null || node.IsDowned;

    /// <summary>The nodes that were waiting to join at the last step. Thread-safe.</summary>
    public IEnumerable<string> Applicants =>
        _lastView is { } view ? view.Nodes.Except(view.Members).Except(view.Evicted).Except(view.Dead) : [];

    public async Task StepAsync()
    {
        Links?.Observe();

        // Get Akka's members before reading the roster. A node registers before it joins, so a known member
        // without a key has then certainly lost it.
        var known = node.Members;
        if (known.Count > 0 && !_hasFounded && _seeds.Count == 0) NoteOwnJoin();
        var lease = await HoldLeaseAsync().ConfigureAwait(false);
        var view = await roster.ReadAsync().ConfigureAwait(false);
        _registered.UnionWith(view.Nodes);
        _lastView = view;

        if (_ending is not null || view.Evicted.Contains(node.Name))
            End("Another member has downed this node.");
        else if (!_registered.Contains(node.Name) && known.Count > 0)
            End($"{OwnJoin}, before the node had a membership in the store. {RemoveOwnJoin}");
        else if (!view.Nodes.Contains(node.Name) && known.Count > 0)
            End($"This node's membership has expired after {timeToLive.TotalSeconds} s without a renewal.");
        else if (!view.Nodes.Contains(node.Name))
            await RegisterAsync(lease).ConfigureAwait(false);
        else if (!view.Members.Contains(node.Name))
            await EnterAsync(known, view).ConfigureAwait(false);
        else if (known.Count == 0)
            Found(lease);
        else
        {
            _confirmed = lease;
            await RemoveOthersAsync(known, view).ConfigureAwait(false);
            if (view.AwaitsAnswer) await roster.AnswerAsync().ConfigureAwait(false);

            // This node has taken the place of a peer that it never reached, so that peer must now stay out.
            if (JoinCheck is { HasMissedPeer: true } && !view.Survivors.Contains(node.Name))
                await roster.MarkSurvivorAsync().ConfigureAwait(false);
            if (Links is not null && !node.IsDowned) await Links.StepAsync(view).ConfigureAwait(false);
        }
    }

    /// <summary>Lets the node's keys expire. Call it after the last step.</summary>
    public void Abandon() => _lease?.Abandon();

    // Warns that the application's own join races with RaftAkka's. It may work at this start, and down the
    // node at the next.
    private void NoteOwnJoin()
    {
        if (!_hasOwnJoin)
            log.Warning(LogId.OwnJoin, "{0}, which can end the node. {1}", OwnJoin, RemoveOwnJoin);
        _hasOwnJoin = true;
    }

    // A lease that has lapsed only locally still has its keys, so it is resumed. A store outage then downs no
    // node.
    private async Task<KeptLease> HoldLeaseAsync()
    {
        if (_lease is { IsHeld: true }) return _lease;

        try
        {
            if (_lease is not null)
                return _lease = await keeper.KeepAsync(_lease.Id, timeToLive / 2).ConfigureAwait(false);
        }
        catch (KeyValueRefusedException refused) when (refused.Reason == KeyValueRefusal.LeaseNotFound)
        {
            _lease = null;
        }

        return _lease = await keeper.GrantAsync(timeToLive, timeToLive / 2).ConfigureAwait(false);
    }

    private async Task RegisterAsync(KeptLease lease)
    {
        if (await roster.RegisterAsync(lease.Id).ConfigureAwait(false) is > 0 and var ended)
            log.Info("This node has ended {0} leases of a dead process that had its directory.", ended);
    }

    private async Task EnterAsync(IReadOnlyDictionary<string, MemberStatus> known, RosterView view)
    {
        if (!Admitted.IsCompleted) return;
        if (known.Count == 0 && JoinCheck is { } check
            && !await check.PassesAsync(view).ConfigureAwait(false))
            return;

        var active = view.ActiveMembers.ToHashSet();
        if (view.Members.Count == 0)
            await roster.FoundAsync().ConfigureAwait(false);
        else if (active.FirstOrDefault(known.ContainsKey) is { } member)
            await roster.EnterBesideAsync(member).ConfigureAwait(false);
        else if (active.Count > 0 && known.Count > 0)
            End(_hasOwnJoin
                ? $"{OwnJoin}, and the store has another one. {RemoveOwnJoin}"
                : "This node has joined an Akka cluster that has no live member, and another one exists.");
        else if (SeedsIn(view) is { Count: > 0 } seeds && !seeds.SetEquals(_seeds))
        {
            log.Info("Joining the Akka cluster of {0}.", string.Join(", ", seeds));
            node.Join(_seeds = seeds);
        }
    }

    private static HashSet<string> SeedsIn(RosterView view) =>
        [.. view.ActiveMembers.Where(view.Answering.Contains)];

    private void Found(KeptLease lease)
    {
        if (!lease.IsHeld) return;

        if (!_hasFounded) log.Info("No Akka cluster has a live member, so this node begins one.");
        _hasFounded = true;
        node.JoinSelf();
    }

    private async Task RemoveOthersAsync(IReadOnlyDictionary<string, MemberStatus> known, RosterView view)
    {
        var alive = known.Where(member => member.Value != MemberStatus.Down).ToDictionary();
        foreach (var (other, status) in alive)
        {
            // A member that exits has given up its lease, and Akka removes it.
            var isEvicted = view.Evicted.Contains(other);
            if (status == MemberStatus.Exiting || (view.Nodes.Contains(other) && !isEvicted)) continue;

            log.Warning(
                LogId.DowningMember,
                "Downing {0}: {1}.", other, isEvicted ? "it is evicted" : AbsenceOf(other));
            node.Down(other);
        }

        _registered.IntersectWith(view.Nodes.Concat(known.Keys));
        _markedDead.IntersectWith(known.Keys);
        foreach (var dead in view.Dead.Where(known.ContainsKey).Where(_markedDead.Add)) node.MarkDead(dead);

        // Evict the nodes that Akka has downed, because the resolver can leave both sides of a split alive,
        // and both may reach the store.
        _seen.UnionWith(known.Keys);
        _seen.IntersectWith(view.Nodes.Except(view.Evicted));
        if (_seen.Except(alive.Keys).ToList() is [_, ..] downed && alive.ContainsKey(node.Name))
            await roster.EvictAsync(downed).ConfigureAwait(false);
    }

    private string AbsenceOf(string other) => _registered.Contains(other)
        ? "its membership has ended"
        : "this node has never seen a membership of it in the store. Every member needs WithRaftCluster or "
            + "WithRaftFormation with this store, and no seed nodes, own join or Cluster Bootstrap";

    private void End(string reason)
    {
        if (_ending is null)
            log.Error(LogId.DowningItself, "{0} The node downs itself. Restart its process.", reason);
        _ending ??= reason;
        node.Down(node.Name);
    }
}
