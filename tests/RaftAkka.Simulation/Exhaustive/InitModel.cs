using RaftAkka.Protocol.Messages.Peers;
using RaftAkka.Protocol.Rules;
using Step = RaftAkka.Simulation.Exhaustive.Step<RaftAkka.Simulation.Exhaustive.FoundingState>;

namespace RaftAkka.Simulation.Exhaustive;

/// <summary>
/// Founding with <c>init</c>, which an operator runs on any server, any number of times. Lists spread by
/// answers, and lapse at any time. The spares are the last servers.
/// </summary>
/// <remarks>
/// <c>init</c> sees the present answers of the others, not those of a few seconds ago. A spare joins a
/// cluster only after all lists have lapsed. A cluster may write to each of its members that has no list,
/// whether or not that one's discovery finds the cluster.
/// </remarks>
internal sealed class InitModel(int voters, int spares, int terms, int losses) : FoundingModel(terms, losses)
{
    public const string Ignored = "init lists a server that a message of a cluster has reached";

    /// <summary>Whether discovery finds all servers. If not, nothing can prevent a second cluster.</summary>
    public bool FindsAll { get; init; } = true;

    /// <summary>Whether <c>init</c> waits for an answer from each server that discovery has found.</summary>
    public bool AwaitsAnswers { get; init; } = true;

    public Func<JoinAnswer, bool> ShowsCluster { get; init; } = FoundingRule.ShowsCluster;

    public Func<MessageHeader, bool> TellsOfCluster { get; init; } = FoundingRule.TellsOfCluster;

    public Func<bool, bool, bool, Standing> StandingOf { get; init; } = FoundingRule.StandingOf;

    public override IEnumerable<FoundingState> Starts =>
    [
        new(new Row<Founder>([.. Enumerable.Range(0, voters + spares).Select(
            slot => new Founder(Row.Name(slot), Configuration.Empty))])),
    ];

    protected override Founder Emptied(Founder server) => new(server.Id, Configuration.Empty);

    protected override bool AreTwins(Configuration one, Configuration other) => FindsAll;

    protected override IEnumerable<Step> Lists(FoundingState state, Founder server)
    {
        if (server.HasEntry) yield break;

        var others = state.Servers.All.Where(other => other.Id != server.Id).ToArray();
        foreach (var heard in FindsAll && AwaitsAnswers ? [others] : Row.Subsets(others))
            if (Init(server, heard) is { } list)
                yield return new Step(
                    state.With(server with { List = list, IsTold = true }),
                    $"init on {server.Id} makes {list}",
                    heard.Append(server).Any(one => one.WasReached) ? Ignored : null);

        foreach (var other in others)
        {
            if (other.HasEntry && server.List.IsEmpty && other.List.IsVoter(server.Id))
                yield return new Step(
                    state.With(server with { WasReached = true }), $"{other.Id} writes to {server.Id}");
            if (AnswerOf(server).Standing == Standing.Unfounded
                && FoundingRule.Invites(AnswerOf(other), server.Id, AddressOf(server)))
                yield return new Step(
                    state.With(server with { List = other.List }),
                    $"{server.Id} takes the list of {other.Id}");
            if (IsSpare(server) && other.HasEntry && others.All(one => one.HasEntry || one.List.IsEmpty))
                yield return new Step(
                    state.With(server with { List = other.List, HasEntry = true, IsTold = false }),
                    $"{server.Id} joins the cluster of {other.Id} as a spare");
        }

        // A server without a list accepts no votes.
        yield return new Step(
            state.With(server with { List = Configuration.Empty, IsTold = false, Election = null }),
            $"the list of {server.Id} lapses");
    }

    private Configuration? Init(Founder server, Founder[] heard)
    {
        var answers = heard.ToDictionary(AddressOf, AnswerOf);
        if (AnswerOf(server).Standing == Standing.KnowsCluster || answers.Values.Any(ShowsCluster))
            return null;

        var own = IsSpare(server) ? null : new Member(server.Id, AddressOf(server));
        var founders = FoundingRule.Founders(own, answers.Keys, address => answers[address]);
        return founders.Length == 0 ? null : ListOf(founders);
    }

    private JoinAnswer AnswerOf(Founder server)
    {
        var header = new MessageHeader(default, default, server.Id, server.Term);
        var hasHeard = server.WasReached && TellsOfCluster(header with { Founding = new FoundingId(1) });
        var standing = StandingOf(server.HasEntry, hasHeard, server.IsTold);
        return new JoinAnswer(header, standing, new LogIndex(server.HasEntry ? 1 : 0), server.List)
        {
            IsSpare = IsSpare(server),
        };
    }

    private bool IsSpare(Founder server) => server.Slot >= voters;

    private static string AddressOf(Founder server) => server.Id.Value + ":1";
}
