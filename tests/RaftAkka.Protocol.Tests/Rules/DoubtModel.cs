namespace RaftAkka.Protocol.Tests.Rules;

/// <summary>
/// Visits every state of a small cluster in which servers campaign, replicate, crash, and lose the ends of
/// their logs any number of times. The decisions are the real rules. An election is one step, but appends may
/// be late, and a leader counts an acknowledgement also after the follower has lost the entry.
/// </summary>
/// <param name="voters">The number of voters. A minority of them may lose acknowledged entries.</param>
/// <param name="termsMax">The last term.</param>
/// <param name="entriesMax">The length of the longest log.</param>
internal sealed class DoubtModel(int voters, int termsMax, int entriesMax)
{
    public const string EntryLost = "a leader lacks a committed entry";
    public const string TwoLeaders = "a term has two leaders";
    public const string NoLeader = "all servers together elect no leader after a power cut";

    private readonly ServerId[] _ids = [.. Enumerable.Range(0, voters).Select(id => new ServerId($"{id}"))];
    private readonly HashSet<string> _broken = [];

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

    private Configuration Members =>
        field ??= Configuration.Of(_ids.Select(id => new Member(id, $"host-{id}:1")));

    /// <summary>Whether some state breaks a promise, or any promise if none is named.</summary>
    public bool Breaks(string? promise = null)
    {
        var first = new Cluster([.. _ids.Select(_ => new Server(Log: ""))], Committed: "", LedTerms: 0);
        HashSet<Cluster> seen = [first];
        Queue<Cluster> open = new([first]);
        while (open.TryDequeue(out var cluster))
        {
            CheckPowerCut(cluster);
            var hasElections = !Has(cluster.LedTerms, termsMax);
            for (var one = 0; one < voters; one++)
            {
                if (one > 0 && cluster.Servers[one] == cluster.Servers[one - 1]) continue;

                // After the last election, only a commit of an earlier leader can still go wrong.
                var steps = cluster.Servers[one].Term < termsMax ? Work(cluster, one) : [];
                if (hasElections) steps = steps.Concat(Elections(cluster, one)).Concat(Crashes(cluster, one));
                foreach (var next in steps)
                {
                    Array.Sort(next.Servers, Server.Compare);   // Servers differ only in their states.
                    if (seen.Add(next)) open.Enqueue(next);
                }
            }

            if (promise is null ? _broken.Count > 0 : _broken.Contains(promise)) return true;
        }

        return false;
    }

    private void CheckPowerCut(Cluster cluster)
    {
        var term = cluster.Servers.Max(server => server.Term);
        Server[] torn = [.. cluster.Servers.Select(one => one with { Term = term, Doubt = term, Led = 0 })];
        if (!Enumerable.Range(0, voters).Any(one => Wins(torn, one, Granting(torn, one))))
            _broken.Add(NoLeader);
    }

    private IEnumerable<Cluster> Elections(Cluster cluster, int one)
    {
        var (candidate, granting) = (cluster.Servers[one], Granting(cluster.Servers, one));
        var term = candidate.Term + 1;
        if (term > termsMax || candidate.Log.Length == entriesMax) yield break;

        for (var votes = granting; votes > 0; votes = (votes - 1) & granting)
        {
            if (!Has(votes, one) || !Wins(cluster.Servers, one, votes)) continue;

            var isSecond = Has(cluster.LedTerms, term);
            if (isSecond || Lacks(candidate, cluster.Committed))
            {
                _broken.Add(isSecond ? TwoLeaders : EntryLost);
                continue;
            }

            var next = cluster.With(one, candidate) with { LedTerms = cluster.LedTerms | (1 << term) };
            for (var voter = 0; voter < voters; voter++)
                if (Has(votes, voter))
                    next.Servers[voter] = next.Servers[voter].In(term) with { HasVoted = true };
            next.Servers[one] = next.Servers[one] with { Log = candidate.Log + term, Led = term, Doubt = 0 };
            yield return next;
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

        bool Votes(ServerId id) => Has(votes, id.Value[0] - '0');

        bool IsSure(ServerId id) => Votes(id)
            && (!HeedsDoubt || DoubtRule.Covers(new Term(servers[id.Value[0] - '0'].Doubt), last, led));
    }

    // A leader appends an entry, or a part of its log becomes durable on a server, which may be the leader.
    private IEnumerable<Cluster> Work(Cluster cluster, int one)
    {
        var leader = cluster.Servers[one];
        if (!leader.Leads) yield break;
        if (leader.Log.Length < entriesMax)
            yield return cluster.With(one, leader with { Log = leader.Log + leader.Term });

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
                if (next.Servers.Any(later => later.Led > leader.Term && Lacks(later, committed)))
                    _broken.Add(EntryLost);
                if (committed.Length > next.Committed.Length) next = next with { Committed = committed };
                yield return next;
            }
        }
    }

    private int CommitOf(Cluster cluster, Server leader)
    {
        var index = cluster.Servers.Select(server => server.MatchedIn(leader.Term))
            .Order().ElementAt((voters - 1) / 2);
        return Last(leader.Log[..index]).Term.Value == leader.Term ? index : 0;
    }

    private IEnumerable<Cluster> Crashes(Cluster cluster, int one)
    {
        // Without a trace, a leader loses only entries that it has not synced.
        var server = cluster.Servers[one];
        var started = server with { Led = 0, Doubt = KeepsDoubt ? server.Doubt : 0 };
        var before = server.Log.TrimEnd((char)('0' + server.Term)).Length;
        var synced = server.Leads ? Math.Max(server.MatchedIn(server.Term), before) : server.Log.Length;
        for (var length = synced; length <= server.Log.Length; length++)
            yield return cluster.With(one, started with { Log = server.Log[..length] });

        if (!server.IsDamaged && cluster.Servers.Count(other => other.IsDamaged) == (voters - 1) / 2)
            yield break;

        for (var length = 0; length <= server.Log.Length; length++)
        {
            var cut = started with { Log = server.Log[..length], IsDamaged = true, Doubt = server.Term };
            yield return cluster.With(one, cut);

            var earlier = (int)Last(cut.Log).Term.Value;
            var forgetful = cut with { Term = earlier, Doubt = earlier, HasVoted = false };
            if (!KeepsVote && earlier < cut.Term) yield return cluster.With(one, forgetful);
        }
    }

    private static bool Lacks(Server server, string entries) =>
        !server.Log.StartsWith(entries, StringComparison.Ordinal);

    private static bool Has(int bits, int bit) => (bits & (1 << bit)) != 0;

    private static EntryId Last(string log) =>
        log == "" ? EntryId.Zero : new EntryId(new Term(log[^1] - '0'), new LogIndex(log.Length));

    // A log has one digit for each entry: its term. Matched is the server's last acknowledgement.
    private readonly record struct Server(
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

        private (int, bool, (int, int), int, int, bool) Rest =>
            (Term, HasVoted, Matched, Led, Doubt, IsDamaged);
    }

    private sealed record Cluster(Server[] Servers, string Committed, int LedTerms)
    {
        public Cluster With(int index, Server server)
        {
            Server[] servers = [.. Servers];
            servers[index] = server;
            return this with { Servers = servers };
        }

        public bool Equals(Cluster? other) =>
            (Committed, LedTerms) == (other?.Committed, other?.LedTerms)
            && Servers.SequenceEqual(other!.Servers);

        public override int GetHashCode() =>
            Servers.Aggregate(HashCode.Combine(Committed, LedTerms), HashCode.Combine);
    }
}
