using RaftAkka.Protocol.Rules;
using RaftAkka.Server.Roles;
using Step = RaftAkka.Simulation.Exhaustive.Step<RaftAkka.Simulation.Exhaustive.FoundingState>;

namespace RaftAkka.Simulation.Exhaustive;

/// <summary>A state of a <see cref="FoundingModel"/>.</summary>
/// <param name="Servers">The servers.</param>
/// <param name="Losses">The number of disks that were lost while an election ran.</param>
internal sealed record FoundingState(Row<Founder> Servers, int Losses = 0)
{
    public FoundingState With(Founder server) => this with { Servers = Servers.With(server.Slot, server) };

    public override string ToString() => Servers.ToString();
}

/// <summary>A server of a <see cref="FoundingModel"/>.</summary>
/// <param name="Id">Its id.</param>
/// <param name="List">Its members, from its settings, from <c>init</c>, or from its log.</param>
internal sealed record Founder(ServerId Id, Configuration List)
{
    public Term Term { get; init; }

    public ServerId? Vote { get; init; }

    /// <summary>Whether its log has the first entry of a cluster.</summary>
    public bool HasEntry { get; init; }

    /// <summary>Whether it has made its list for an operator's <c>init</c>.</summary>
    public bool IsTold { get; init; }

    /// <summary>Whether a message of a cluster has reached it since its start.</summary>
    public bool WasReached { get; init; }

    /// <summary>Its running election; null if it is no candidate.</summary>
    public Election? Election { get; init; }

    public int Slot => Row.Slot(Id);

    public override string ToString() => $"{Id} in {Term} {(HasEntry ? "has logged" : "lists")} {List}";
}

/// <summary>The first election of a cluster.</summary>
/// <param name="List">The list that the candidate has sent to the voters.</param>
/// <param name="Votes">The voters so far, a letter each.</param>
/// <param name="IsAgreed">Whether each of them had that list when it voted.</param>
internal sealed record Election(Configuration List, string Votes, bool IsAgreed);

/// <summary>
/// Empty servers elect a first leader, vote by vote, and get its first entry. Servers lose their disks any
/// number of times, but only <paramref name="losses"/> times while an election runs. A subclass says where
/// the lists of members come from.
/// </summary>
/// <remarks>
/// A request for a vote and its answer are one step, but the win is a later one. The model ends with the
/// first entry: a server that has it never campaigns. A server remembers no answer that has shown a
/// cluster, which allows more than the product does. There are no pre-votes, backups, <c>raft.join</c> or
/// earlier releases.
/// </remarks>
internal abstract class FoundingModel(int terms, int losses) : IModel<FoundingState>
{
    public const string Twin = "a cluster is founded although a server has the data of an earlier one";
    public const string NotAgreed = "a cluster is founded with a list that a member has not agreed to";

    private readonly Dictionary<int, Configuration> _lists = [];

    public Func<Configuration, bool, bool, Configuration?, bool> Agrees { get; init; } = FoundingRule.Agrees;

    public Func<HardState, EntryId, ServerId, Term, EntryId, bool> Vote { get; init; } = VoteRule.Grants;

    /// <summary>Whether the first election needs the votes of all servers.</summary>
    public bool NeedsAll { get; init; } = true;

    /// <summary>Whether a candidate gives up an election when its list has changed.</summary>
    public bool HeedsNewList { get; init; } = true;

    public abstract IEnumerable<FoundingState> Starts { get; }

    public IEnumerable<Step> Steps(FoundingState state) => state.Servers.All.SelectMany(
        server => Elections(state, server).Concat(Appends(state, server)).Concat(Lists(state, server))
            .Concat(DiskLosses(state, server)));

    /// <summary>The steps in which a server gets or loses its list.</summary>
    protected virtual IEnumerable<Step> Lists(FoundingState state, Founder server) => [];

    /// <summary>A server after a start with an empty directory.</summary>
    protected abstract Founder Emptied(Founder server);

    /// <summary>Whether two clusters with these members must not exist at the same time.</summary>
    protected abstract bool AreTwins(Configuration one, Configuration other);

    /// <summary>One object for equal lists, because states compare lists by reference.</summary>
    protected Configuration ListOf(Member[] members)
    {
        var slots = members.Sum(member => 1 << Row.Slot(member.Id));
        if (!_lists.ContainsKey(slots)) _lists[slots] = Configuration.Of(members);
        return _lists[slots];
    }

    private IEnumerable<Step> Elections(FoundingState state, Founder server)
    {
        if (!server.HasEntry && server.List.IsVoter(server.Id) && server.Term.Value < terms)
        {
            var candidate = server with
            {
                Term = server.Term.Next,
                Vote = server.Id,
                Election = new Election(server.List, server.Id.Value, IsAgreed: true),
            };
            yield return new Step(state.With(candidate), $"{server.Id} campaigns in term {candidate.Term}");
        }

        if (server.Election is not { } election) yield break;

        var ballot = new Ballot(election.List, isBootstrap: NeedsAll)
        {
            PresentMembers = () => HeedsNewList ? server.List : election.List,
        };
        foreach (var name in election.Votes) ballot.Grant(Row.Name(name - 'a'), DiskId.Unknown);
        if (ballot.HasQuorum) yield return Win(state, server, election);

        foreach (var voter in ballot.Missing)
            if (Ask(state, server, election, state.Servers[Row.Slot(voter)]) is { } step) yield return step;
    }

    private Step? Ask(FoundingState state, Founder candidate, Election election, Founder asked)
    {
        var voter = asked.Term < candidate.Term
            ? asked with { Term = candidate.Term, Vote = null, Election = null }
            : asked;
        var last = voter.HasEntry ? new EntryId(new Term(1), new LogIndex(1)) : EntryId.Zero;
        if (!Agrees(voter.List, !voter.HasEntry, false, election.List)
            || !Vote(new HardState(voter.Term, voter.Vote), last, candidate.Id, candidate.Term, EntryId.Zero))
            return null;

        var counted = election with
        {
            Votes = string.Concat((election.Votes + voter.Id.Value).Order()),
            IsAgreed = election.IsAgreed && voter.List == election.List,
        };
        return new Step(
            state.With(voter with { Vote = candidate.Id }).With(candidate with { Election = counted }),
            $"{voter.Id} votes for {candidate.Id}");
    }

    // The first leader writes the list that it has now.
    private Step Win(FoundingState state, Founder candidate, Election election)
    {
        var list = candidate.List;
        var isAgreed = election.IsAgreed && list == election.List
            && election.Votes.Length == list.Members.Length;
        var hasTwin = state.Servers.All.Any(other => other.HasEntry && AreTwins(list, other.List));
        return new Step(
            state.With(candidate with { HasEntry = true, IsTold = false, Election = null }),
            $"{candidate.Id} wins, and founds {list}",
            hasTwin ? Twin : isAgreed ? null : NotAgreed);
    }

    // The entry names each voter's disk, so a copy on a later disk is worthless, and is left out.
    private static IEnumerable<Step> Appends(FoundingState state, Founder leader) => state.Servers.All
        .Where(voter => leader.HasEntry && !voter.HasEntry)
        .Where(voter => voter.Term == leader.Term && voter.Vote == leader.Id)
        .Select(voter => new Step(
            state.With(voter with { HasEntry = true, IsTold = false, List = leader.List }),
            $"{voter.Id} gets the first entry from {leader.Id}"));

    private IEnumerable<Step> DiskLosses(FoundingState state, Founder server)
    {
        var count = state.Losses + (state.Servers.All.Any(one => one.Election is not null) ? 1 : 0);
        if (count <= losses)
            yield return new Step(
                state.With(Emptied(server)) with { Losses = count }, $"{server.Id} loses its disk");
    }
}
