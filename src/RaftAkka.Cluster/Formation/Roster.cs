using RaftAkka.Coordination.Store;
using RaftAkka.KeyValue;
using RaftAkka.KeyValue.Data;

namespace RaftAkka.Cluster.Formation;

/// <summary>The names of the nodes in the roster, at one read.</summary>
/// <param name="Nodes">All live nodes, including those that only want to join.</param>
/// <param name="Members">The nodes that belong to the one Akka cluster.</param>
/// <param name="Evicted">The nodes that have to stop.</param>
internal sealed record RosterView(
    IReadOnlySet<string> Nodes, IReadOnlySet<string> Members, IReadOnlySet<string> Evicted)
{
    public IEnumerable<string> ActiveMembers => Members.Where(member => !Evicted.Contains(member));

    /// <summary>
    /// The members that have written their key since this node registered. Only these certainly use this
    /// store, because a restored or copied store also has the keys of the original cluster's members.
    /// </summary>
    public required IReadOnlySet<string> Answering { get; init; }

    /// <summary>The nodes whose successors have proved that their processes have ended.</summary>
    public required IReadOnlySet<string> Dead { get; init; }

    /// <summary>The active members with their reports, in the order in which they became members.</summary>
    public required IReadOnlyList<MemberLinks> Links { get; init; }

    /// <summary>The members that have outlasted the other end of a broken link.</summary>
    public required IReadOnlySet<string> Survivors { get; init; }

    /// <summary>Whether a node that wants to join has registered since this member wrote its key.</summary>
    public bool AwaitsAnswer { get; init; }
}

/// <summary>
/// Reads and writes an Akka cluster's keys in the store, on behalf of one node. All keys of a node are
/// attached to its lease, so they disappear together.
/// </summary>
/// <remarks>
/// All members belong to the same Akka cluster: a node becomes a member only if there is no member yet, or if
/// it sees a member in its own Akka cluster, and an actor system never moves to another Akka cluster.
/// </remarks>
internal sealed class Roster(IKeyValueClient store, string prefix, string self, Succession succession)
{
    // The value of every key but the reports. Without it, a node of 0.8.0 assumes that the writer runs an
    // older release.
    private const string Format = "2";

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(3);

    private readonly string _nodes = $"{prefix}nodes/";
    private readonly string _members = $"{prefix}members/";
    private readonly string _evicted = $"{prefix}evicted/";
    private readonly string _dead = $"{prefix}dead/";
    private readonly string _links = $"{prefix}links/";
    private readonly string _survivors = $"{prefix}survivors/";
    private Dictionary<string, KeyValueEntry> _entries = [];

    public async Task<RosterView> ReadAsync()
    {
        _entries = await store.ListAsync(prefix, timeout: Timeout)
            .ToDictionaryAsync(entry => entry.KeyText).ConfigureAwait(false);
        var (nodes, members) = (Below(_nodes), Below(_members));
        var evicted = Below(_evicted);
        var oldestFirst = members.Except(evicted).OrderBy(one => _entries[_members + one].CreateRevision);
        return new RosterView(nodes, members, evicted)
        {
            Answering =
                members.Where(other => RevisionOf(_members + other) > RevisionOf(_nodes + self)).ToHashSet(),
            AwaitsAnswer =
                nodes.Except(members).Any(other => RevisionOf(_nodes + other) > RevisionOf(_members + self)),
            Dead = Below(_dead),
            Links = [.. oldestFirst.Select(member => new MemberLinks(member, ReportOf(member)))],
            Survivors = Below(_survivors),
        };
    }

    /// <summary>
    /// Removes this node's dead predecessors and all their leases, and then adds this node.
    /// </summary>
    /// <returns>The number of those leases.</returns>
    public async Task<int> RegisterAsync(LeaseId lease)
    {
        var ended = await succession.EndPredecessorsAsync().ConfigureAwait(false);
        var dead = Below(_nodes).Where(node => ended.Contains(LeaseOf(node)));
        Operation[] puts =
        [
            Operation.Put(_nodes + self, Format, lease), .. succession.Mark(lease),
            .. dead.Take(KeyValueLimits.OperationsMax / 2)
                .Select(node => Operation.Put(_dead + node, Format, lease)),
        ];
        await store.TransactAsync(new Transaction { Then = puts }, Timeout).ConfigureAwait(false);
        return ended.Count;
    }

    /// <summary>Makes this node the first member, unless there already is a member.</summary>
    public Task FoundAsync() =>
        PutIfAsync([Condition.Absent(KeyRange.Prefix(_members))], _members, [self], LeaseOf);

    /// <summary>Makes this node a member, provided that the given member is still active.</summary>
    public Task EnterBesideAsync(string member) => PutIfAsync(IsActive(member), _members, [self], LeaseOf);

    /// <summary>
    /// Rewrites this member's key, which shows joining nodes that it is alive and uses the same store.
    /// </summary>
    public Task AnswerAsync() => PutIfAsync(IsActive(self), _members, [self], LeaseOf);

    /// <summary>
    /// Evicts nodes that the last read listed. If two sides try to evict each other, only one succeeds.
    /// </summary>
    public Task EvictAsync(IEnumerable<string> nodes) =>
        PutIfAsync(IsActive(self), _evicted, nodes.Take(KeyValueLimits.OperationsMax / 2), LeaseOf);

    public Task ReportAsync(LinkReport report)
    {
        var put = Operation.Put(_links + self, report.Text, LeaseOf(self));
        return store.TransactAsync(new Transaction { Then = [put] }, Timeout);
    }

    public Task MarkSurvivorAsync() => PutIfAsync(IsActive(self), _survivors, [self], LeaseOf);

    /// <summary>Evicts one end of this node's broken link, and marks the other as its survivor.</summary>
    /// <returns>False if a report has changed since the last read, or if there is a new member.</returns>
    public async Task<bool> EvictEndAsync(BrokenLink link)
    {
        var unread = _entries.Values.Max(entry => entry.ModRevision) + 1;
        var eviction = new Transaction
        {
            If =
            [
                .. IsActive(link.Spared), .. IsActive(link.Evicted),
                WasRead(_links, ConditionTarget.ModRevision),
                WasRead(_members, ConditionTarget.CreateRevision),
            ],
            Then =
            [
                Operation.Put(_evicted + link.Evicted, Format, LeaseOf(link.Evicted)),
                Operation.Put(_survivors + link.Spared, Format, LeaseOf(link.Spared)),
            ],
        };
        return (await store.TransactAsync(eviction, Timeout).ConfigureAwait(false)).Succeeded;

        Condition WasRead(string folder, ConditionTarget revision) =>
            Condition.Compare(KeyRange.Prefix(folder), revision, Comparison.Less, unread);
    }

    private LinkReport? ReportOf(string member) =>
        _entries.TryGetValue(_links + member, out var entry) ? LinkReport.Parse(entry.ValueText) : null;

    private HashSet<string> Below(string folder) =>
    [
        .. _entries.Keys.Where(key => key.StartsWith(folder, StringComparison.Ordinal))
            .Select(key => key[folder.Length..]),
    ];

    private LeaseId LeaseOf(string node) => _entries[_nodes + node].Lease;

    private long RevisionOf(string key) => _entries.GetValueOrDefault(key)?.ModRevision ?? long.MaxValue;

    private Condition[] IsActive(string member) =>
    [
        Condition.Exists(KeyRange.Key(_members + member)), Condition.Absent(KeyRange.Key(_evicted + member)),
    ];

    // The store refuses a put with an expired lease.
    private Task<TransactionResult> PutIfAsync(
        Condition[] conditions, string folder, IEnumerable<string> nodes, Func<string, LeaseId> leaseOf)
    {
        Operation[] puts = [.. nodes.Select(node => Operation.Put(folder + node, Format, leaseOf(node)))];
        return store.TransactAsync(new Transaction { If = conditions, Then = puts }, Timeout);
    }
}
