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
/// cluster only after all lists have lapsed.
/// </remarks>
internal sealed class InitModel(int voters, int spares, int terms, int losses) : FoundingModel(terms, losses)
{
    /// <summary>Whether discovery finds all servers. If not, nothing can prevent a second cluster.</summary>
    public bool FindsAll { get; init; } = true;

    /// <summary>Whether <c>init</c> waits for an answer from each server that discovery has found.</summary>
    public bool AwaitsAnswers { get; init; } = true;

    public Func<JoinAnswer, bool> ShowsCluster { get; init; } = FoundingRule.ShowsCluster;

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
                    $"init on {server.Id} makes {list}");

        foreach (var other in others)
        {
            if (!server.IsTold && FoundingRule.Invites(AnswerOf(other), server.Id, AddressOf(server)))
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
        if (answers.Values.Any(ShowsCluster)) return null;

        var own = IsSpare(server) ? null : new Member(server.Id, AddressOf(server));
        var founders = FoundingRule.Founders(own, answers.Keys, address => answers[address]);
        return founders.Length == 0 ? null : ListOf(founders);
    }

    private JoinAnswer AnswerOf(Founder server)
    {
        var standing = server.HasEntry ? Standing.KnowsCluster
            : server.IsTold ? Standing.Founds
            : Standing.Unfounded;
        var header = new MessageHeader(default, default, server.Id, server.Term);
        return new JoinAnswer(header, standing, new LogIndex(server.HasEntry ? 1 : 0), server.List)
        {
            IsSpare = IsSpare(server),
        };
    }

    private bool IsSpare(Founder server) => server.Slot >= voters;

    private static string AddressOf(Founder server) => server.Id.Value + ":1";
}
