using RaftAkka.Protocol.Rules;
using RaftAkka.Server.Roles;
using RaftAkka.Server.State;
using Step = RaftAkka.Simulation.Exhaustive.Step<RaftAkka.Simulation.Exhaustive.ModelState>;

namespace RaftAkka.Simulation.Exhaustive;

/// <summary>How far a <see cref="RaftModel"/> goes.</summary>
/// <param name="Terms">The last term. Its leader is elected and checked, but does nothing.</param>
/// <param name="Commands">The most commands in a log, besides first entries and changes of members.</param>
/// <param name="Faults">The most faults in a run.</param>
internal sealed record Bounds(int Terms, int Commands, int Faults)
{
    /// <summary>Whether faults may also follow the last election.</summary>
    public bool EndsWithFaults { get; init; }
}

/// <summary>
/// Elections, replication and changes of members, decided by the product's rules. At the start, <c>a</c>
/// leads term 1, and all servers have its first entry. A subclass adds faults and changes of members.
/// </summary>
/// <remarks>
/// An election is one step, with any set of willing voters; failed elections are left out. An append and its
/// acknowledgement are one step, with any prefix of the leader's log, so appends may be lost, late or
/// repeated. A leader continues until it hears of a later term. Writes are durable at once. Followers know no
/// commit index, so a removed server campaigns for as long as it ever could. There are no clocks, pre-votes,
/// leases, snapshots or earlier releases.
/// </remarks>
internal abstract class RaftModel(IEnumerable<Member> founders, int servers, Bounds bounds)
    : IModel<ModelState>
{
    public const string EntryLost = "a leader lacks a committed entry";
    public const string TermUsed = "a leader's term is not later than that of the leader before";

    protected static readonly DiskId FirstDisk = new(2);

    public ServerRules Rules { get; init; } = ServerRules.Default;

    public Func<Term, EntryId, Term, bool> Covers { get; init; } = DoubtRule.Covers;

    public IEnumerable<ModelState> Starts
    {
        get
        {
            var term = new Term(1);
            var log = new ModelLog().Append(term, Configuration.Of(founders).WithDisks(_ => FirstDisk));
            var all = Enumerable.Range(0, servers).Select(
                slot => new ModelServer(Row.Name(slot), FirstDisk, log) { Term = term, Vote = Row.Name(0) });
            var cluster = new ModelState(new Row<ModelServer>([.. all]), log, log, Faults: 0);
            return [cluster.With(cluster.Servers[0] with { Led = term, Commit = 1 })];
        }
    }

    public IEnumerable<Step> Steps(ModelState state)
    {
        // After the last election, only a commit of an earlier leader can still go wrong.
        var hasElections = state.Elected.Last.Term.Value < bounds.Terms;
        var hasFaults = (hasElections || bounds.EndsWithFaults) && state.Faults < bounds.Faults;
        var steps = new List<Step>();
        foreach (var server in state.Servers.All)
        {
            if (hasElections && MayCampaign(server)) steps.AddRange(Elections(state, server));
            if (hasFaults) steps.AddRange(Faults(state, server));
            if (!server.Leads || server.Term.Value == bounds.Terms) continue;

            if (server.Log.Commands < bounds.Commands)
                steps.Add(Append(state, server, change: null, $"{server.Id} appends a command"));
            steps.AddRange(Appends(state, server));
            steps.AddRange(Changes(state, server));
        }

        return steps;
    }

    /// <summary>What can happen to a server.</summary>
    protected virtual IEnumerable<Step> Faults(ModelState cluster, ModelServer server) => [];

    /// <summary>The steps around a leader's changes of members.</summary>
    protected abstract IEnumerable<Step> Changes(ModelState cluster, ModelServer leader);

    /// <summary>A follower after an append has proven a prefix of the leader's log.</summary>
    protected virtual ModelServer OnMatched(ModelServer follower, ModelServer leader, ModelLog sent) =>
        follower;

    /// <summary>The members after a change; null if the leader refuses it.</summary>
    protected Configuration? Decide(ModelServer leader, MemberChange[] change)
    {
        var isCommitted = leader.Commit >= leader.Log.History.LatestIndex.Value;
        var decision = Rules.ChangeMembers(leader.Log.Members, isCommitted, leader.Commit > 0, change);
        return (decision as MembershipDecision.Accepted)?.Next;
    }

    protected Step Append(
        ModelState cluster, ModelServer leader, Configuration? change, FormattableString text) =>
        Commit(cluster, leader with { Log = leader.Log.Append(leader.Term, change) }, text);

    private bool MayCampaign(ModelServer server) =>
        Rules.CampaignRight(server.Log.History, server.Id, LogIndex.Zero) != CampaignRight.None
        && (server.Log.Members.Find(server.Id) is null || Counts(server.Log.Members, server));

    private bool Counts(Configuration members, ModelServer server) =>
        !server.IsDamaged && members.Find(server.Id) is { } member && Rules.IsDisk(member.Disk, server.Disk);

    private IEnumerable<Step> Elections(ModelState cluster, ModelServer candidate)
    {
        var (members, last) = (candidate.Log.Members, candidate.Log.Last);
        for (var term = candidate.Term.Next; term <= cluster.Elected.Last.Term.Next; term = term.Next)
        {
            var willing = cluster.Servers.All
                .Where(voter => voter.Slot != candidate.Slot && members.IsVoter(voter.Id))
                .Select(voter => voter.In(term))
                .Where(voter => Counts(members, voter) && Rules.Vote(
                    new HardState(voter.Term, voter.Vote), voter.Log.Last, candidate.Id, term, last));
            foreach (var voters in Row.Subsets(willing))
            {
                var ballot = new Ballot(members, isBootstrap: false)
                {
                    Covers = doubt => Covers(doubt, last, candidate.Led),
                };
                ballot.Grant(candidate.Id, candidate.Disk, candidate.Doubt);
                foreach (var voter in voters) ballot.Grant(voter.Id, voter.Disk, voter.Doubt);
                if (ballot.HasQuorum) yield return Win(cluster, candidate.In(term), voters);
            }
        }
    }

    private Step Win(ModelState cluster, ModelServer candidate, ModelServer[] voters)
    {
        var leader = candidate with
        {
            Vote = candidate.Id,
            Led = candidate.Term,
            Doubt = Term.Zero,
            LeaderLog = null,
            Log = candidate.Log.Append(candidate.Term),
        };
        var next = cluster with { Elected = leader.Log };
        foreach (var voter in voters) next = next.With(voter with { Vote = leader.Id });

        var names = string.Join(", ", voters.Select(voter => voter.Id).Prepend(leader.Id));
        FormattableString text = $"{leader.Id} wins term {leader.Term} with the votes of {names}";
        if (!leader.Log.StartsWith(cluster.Committed)) return new Step(next.With(leader), text, EntryLost);
        if (leader.Term <= cluster.Elected.Last.Term) return new Step(next.With(leader), text, TermUsed);
        return Commit(next, leader, text);
    }

    // An append goes to an address, so it also reaches a member's predecessor or successor.
    private IEnumerable<Step> Appends(ModelState cluster, ModelServer leader)
    {
        foreach (var receiver in cluster.Servers.All)
        {
            if (receiver.Slot == leader.Slot || receiver.IsDamaged || receiver.Term > leader.Term
                || !leader.Log.Members.Servers.Any(member => Row.Slot(member.Id) == receiver.Slot))
                continue;

            var follower = receiver.In(leader.Term);
            var counts = Counts(leader.Log.Members, follower);
            var known = Math.Max(leader.Commit, leader.Acknowledged[follower.Slot]);
            for (var length = 1; length <= leader.Log.Length; length++)
            {
                var sent = leader.Log.Prefix(length);
                var after = OnMatched(
                    follower.Log.StartsWith(sent) ? follower : follower with { Log = sent }, leader, sent);
                var isNews = counts && length > known;
                if (!isNews && after == receiver) continue;

                var informed = isNews
                    ? leader with { Acknowledged = leader.Acknowledged.With(follower.Slot, length) }
                    : leader;
                yield return Commit(
                    cluster.With(after), informed, $"{leader.Id} replicates up to {length} to {after.Id}");
            }
        }
    }

    // Puts a leader into the cluster, after it has committed what it can.
    private Step Commit(ModelState cluster, ModelServer leader, FormattableString text)
    {
        var log = leader.Log;
        var onMajority = Rules.OnMajority(
            log.Members,
            id => new LogIndex(id == leader.Id ? log.Length : leader.Acknowledged[Row.Slot(id)]));
        var commit = (int)Rules.Commit(log.Terms, onMajority, new LogIndex(leader.Commit), leader.Term).Value;
        if (commit == leader.Commit) return new Step(cluster.With(leader), text);

        var committed = log.Prefix(commit);
        var after = leader with { Commit = commit, Acknowledged = leader.Acknowledged.After(commit) };
        var next = commit > cluster.Committed.Length ? cluster with { Committed = committed } : cluster;
        if (cluster.Elected.Last.Term > leader.Term && !cluster.Elected.StartsWith(committed))
            return new Step(next.With(after), text, EntryLost);

        return log.Members.IsJoint && commit >= log.History.LatestIndex.Value
            ? Append(next, after, log.Members.LeaveJoint(), text)
            : new Step(next.With(after), text);
    }
}
