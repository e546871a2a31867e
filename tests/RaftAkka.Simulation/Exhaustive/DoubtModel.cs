using RaftAkka.Protocol.Rules;
using Step = RaftAkka.Simulation.Exhaustive.Step<RaftAkka.Simulation.Exhaustive.DoubtModel.Cluster>;

namespace RaftAkka.Simulation.Exhaustive;

/// <summary>
/// Votes with a doubt among fixed voters, which campaign, replicate, crash, and lose the ends of their logs
/// any number of times. An election is one step, but appends may be late, a leader syncs at any time, and it
/// counts an acknowledgement also after the follower has lost the entry. There are no failed elections,
/// pre-votes, snapshots or earlier releases. <see cref="JointDoubtModel"/> changes the voters.
/// </summary>
/// <param name="voters">The number of voters. A minority of them may lose acknowledged entries.</param>
/// <param name="termsMax">The last term.</param>
/// <param name="entriesMax">The length of the longest log.</param>
internal sealed class DoubtModel(int voters, int termsMax, int entriesMax) : IModel<DoubtModel.Cluster>
{
    public const string EntryLost = "a leader lacks a committed entry";
    public const string TwoLeaders = "a term has two leaders";
    public const string NoLeader = "all servers together elect no leader after a power cut";

    private readonly ServerId[] _ids = [.. Enumerable.Range(0, voters).Select(Row.Name)];

    /// <summary>Whether elections heed doubts.</summary>
    public bool HeedsDoubt { get; init; } = true;

    /// <summary>Whether term and vote have a copy outside of the log.</summary>
    public bool KeepsVote { get; init; } = true;

    /// <summary>Whether a doubt survives the next crash.</summary>
    public bool KeepsDoubt { get; init; } = true;

    /// <summary>When an append ends a doubt.</summary>
    public Func<Term, EntryId, EntryId?, bool> IsUpToDate { get; init; } = DoubtRule.IsUpToDate;

    /// <summary>When the votes of a majority elect a candidate.</summary>
    public Func<Configuration, Func<ServerId, bool>, Func<ServerId, bool>, bool> Elects { get; init; } =
        DoubtRule.Elects;

    public IEnumerable<Cluster> Starts =>
        [new(new Row<Server>([.. _ids.Select(_ => new Server(Log: ""))]), Committed: "", LedTerms: 0)];

    private Configuration Members =>
        field ??= Configuration.Of(Enumerable.Range(0, voters).Select(Row.Member));

    public Cluster Canonical(Cluster state)
    {
        Server[] sorted = [.. state.Servers.All];
        Array.Sort(sorted, Server.Compare);
        return state with { Servers = new Row<Server>(sorted) };
    }

    public IEnumerable<Step> Steps(Cluster state)
    {
        var steps = new List<Step>();
        if (!ElectsAfterPowerCut(state)) steps.Add(new Step(state, $"a power cut tears all logs", NoLeader));

        var hasElections = !Has(state.LedTerms, termsMax);
        for (var one = 0; one < voters; one++)
        {
            if (Array.IndexOf(state.Servers.All, state.Servers[one]) < one) continue;

            // After the last election, only a commit of an earlier leader can still go wrong.
            if (state.Servers[one].Term < termsMax) steps.AddRange(Work(state, one));
            if (hasElections) steps.AddRange(Elections(state, one).Concat(Crashes(state, one)));
        }

        return steps;
    }

    private bool ElectsAfterPowerCut(Cluster cluster)
    {
        var term = cluster.Servers.All.Max(server => server.Term);
        var torn = cluster.Servers.All
            .Select(one => one with { Term = term, Doubt = term, Led = 0 }).ToArray();
        return Enumerable.Range(0, voters).Any(one => Wins(torn, one, Granting(torn, one)));
    }

    private IEnumerable<Step> Elections(Cluster cluster, int one)
    {
        var (candidate, granting) = (cluster.Servers[one], Granting(cluster.Servers.All, one));
        var term = candidate.Term + 1;
        if (term > termsMax || candidate.Log.Length == entriesMax) yield break;

        var broken = Has(cluster.LedTerms, term) ? TwoLeaders
            : Lacks(candidate, cluster.Committed) ? EntryLost
            : null;
        for (var votes = granting; votes > 0; votes = (votes - 1) & granting)
        {
            if (!Has(votes, one) || !Wins(cluster.Servers.All, one, votes)) continue;

            var next = cluster with { LedTerms = cluster.LedTerms | (1 << term) };
            for (var voter = 0; voter < voters; voter++)
                if (Has(votes, voter))
                    next = next.With(voter, next.Servers[voter].In(term) with { HasVoted = true });
            var leader = next.Servers[one] with { Log = candidate.Log + term, Led = term, Doubt = 0 };
            yield return new Step(next.With(one, leader), $"{_ids[one]} wins term {term}", broken);
        }
    }

    // The servers that would vote for a candidate in its next term, one bit each.
    private int Granting(Server[] servers, int one)
    {
        var (term, granting) = (servers[one].Term + 1, 0);
        for (var index = 0; index < voters; index++)
        {
            var voter = servers[index].In(term);
            var state = new HardState(new Term(voter.Term), voter.HasVoted ? _ids[(one + 1) % voters] : null);
            if (VoteRule.Grants(state, Last(voter.Log), _ids[one], new Term(term), Last(servers[one].Log)))
                granting |= 1 << index;
        }

        return granting;
    }

    private bool Wins(Server[] servers, int one, int votes)
    {
        var (last, led) = (Last(servers[one].Log), new Term(servers[one].Led));
        return 2 * int.PopCount(votes) > voters && Elects(Members, Votes, IsSure);

        bool Votes(ServerId id) => Has(votes, Row.Slot(id));

        bool IsSure(ServerId id) => Votes(id)
            && (!HeedsDoubt || DoubtRule.Covers(new Term(servers[Row.Slot(id)].Doubt), last, led));
    }

    // A leader appends an entry, or a part of its log becomes durable on a server, which may be the leader.
    private IEnumerable<Step> Work(Cluster cluster, int one)
    {
        var leader = cluster.Servers[one];
        if (!leader.Leads) yield break;
        if (leader.Log.Length < entriesMax)
            yield return new Step(
                cluster.With(one, leader with { Log = leader.Log + leader.Term }), $"{_ids[one]} appends");

        for (var other = 0; other < voters; other++)
        {
            var follower = cluster.Servers[other].In(leader.Term);
            if (follower.Term > leader.Term) continue;

            for (var length = 1; length <= leader.Log.Length; length++)
            {
                var sent = leader.Log[..length];
                var isUpToDate = IsUpToDate(new Term(follower.Doubt), Last(sent), Last(leader.Log));
                var next = cluster.With(other, follower with
                {
                    Log = Lacks(follower, sent) ? sent : follower.Log,
                    Matched = (leader.Term, Math.Max(length, follower.MatchedIn(leader.Term))),
                    Doubt = isUpToDate ? 0 : follower.Doubt,
                });
                var committed = leader.Log[..CommitOf(next, leader)];
                var isLost = next.Servers.All.Any(
                    later => later.Led > leader.Term && Lacks(later, committed));
                if (committed.Length > next.Committed.Length) next = next with { Committed = committed };
                yield return new Step(
                    next, $"{_ids[other]} stores the log of {_ids[one]} up to {length}",
                    isLost ? EntryLost : null);
            }
        }
    }

    private int CommitOf(Cluster cluster, Server leader)
    {
        var index = cluster.Servers.All.Select(server => server.MatchedIn(leader.Term))
            .Order().ElementAt((voters - 1) / 2);
        return Last(leader.Log[..index]).Term.Value == leader.Term ? index : 0;
    }

    private IEnumerable<Step> Crashes(Cluster cluster, int one)
    {
        // Without a trace, a leader loses only entries that it has not synced.
        var server = cluster.Servers[one];
        var started = server with { Led = 0, Doubt = KeepsDoubt ? server.Doubt : 0 };
        var before = server.Log.TrimEnd((char)('0' + server.Term)).Length;
        var synced = server.Leads ? Math.Max(server.MatchedIn(server.Term), before) : server.Log.Length;
        for (var length = synced; length <= server.Log.Length; length++)
            yield return new Step(
                cluster.With(one, started with { Log = server.Log[..length] }), $"{_ids[one]} restarts");

        if (!server.IsDamaged && cluster.Servers.All.Count(other => other.IsDamaged) == (voters - 1) / 2)
            yield break;

        for (var length = 0; length <= server.Log.Length; length++)
        {
            var cut = started with { Log = server.Log[..length], IsDamaged = true, Doubt = server.Term };
            yield return new Step(cluster.With(one, cut), $"{_ids[one]} cuts its log to {length} entries");

            var earlier = (int)Last(cut.Log).Term.Value;
            var forgetful = cut with { Term = earlier, Doubt = earlier, HasVoted = false };
            if (!KeepsVote && earlier < cut.Term)
                yield return new Step(cluster.With(one, forgetful), $"{_ids[one]} also loses its vote");
        }
    }

    private static bool Lacks(Server server, string entries) =>
        !server.Log.StartsWith(entries, StringComparison.Ordinal);

    private static bool Has(int bits, int bit) => (bits & (1 << bit)) != 0;

    private static EntryId Last(string log) =>
        log == "" ? EntryId.Zero : new EntryId(new Term(log[^1] - '0'), new LogIndex(log.Length));

    // A log has one digit for each entry: its term. Matched is the server's last acknowledgement.
    internal readonly record struct Server(
        string Log, int Term = 0, bool HasVoted = false, (int Term, int Index) Matched = default, int Led = 0,
        int Doubt = 0, bool IsDamaged = false)
    {
        public bool Leads => Led > 0 && Led == Term;

        public Server In(int term) =>
            term > Term ? this with { Term = term, HasVoted = false } : this;

        public int MatchedIn(int term) => Matched.Term == term ? Matched.Index : 0;

        public static int Compare(Server one, Server other) =>
            string.CompareOrdinal(one.Log, other.Log) is var order and not 0
                ? order
                : one.Rest.CompareTo(other.Rest);

        public override string ToString() =>
            $"{(Leads ? "leads" : "in")} {Term} [{Log}]{(Doubt == 0 ? "" : $" doubt {Doubt}")}";

        private (int, bool, (int, int), int, int, bool) Rest =>
            (Term, HasVoted, Matched, Led, Doubt, IsDamaged);
    }

    internal sealed record Cluster(Row<Server> Servers, string Committed, int LedTerms)
    {
        public Cluster With(int index, Server server) => this with { Servers = Servers.With(index, server) };

        public override string ToString() => $"{Servers} | committed [{Committed}]";
    }
}
