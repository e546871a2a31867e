using RaftAkka.Protocol.Messages.Clients;
using RaftAkka.Protocol.Rules;
using Step = RaftAkka.Simulation.Exhaustive.Step<RaftAkka.Simulation.Exhaustive.WitnessModel.State>;

namespace RaftAkka.Simulation.Exhaustive;

/// <summary>
/// Adds a client's read with witnesses to another model. The read may begin in any state. Each leader may
/// answer it, and each server may tell its term and disk, in any later state and in any order.
/// </summary>
/// <remarks>
/// Another reply never makes the client refuse. So the client collects every reply that any server could have
/// given since the read began, and every wrong answer: that stands for all choices of servers and delays.
/// Reads change no server, so one read in a run stands for all. A read for which no leader is outdated is
/// left out, as in <see cref="ReadModel"/>, and so are replies of terms that no leader had when it began.
/// </remarks>
internal sealed class WitnessModel(RaftModel raft) : IModel<WitnessModel.State>
{
    public Func<ReadQuorum, List<TermReply>, bool> Confirms { get; init; } = ReadRule.ConfirmsAnswer;

    /// <summary>Whether a leader answers without a round only after a commit in its term.</summary>
    public bool AwaitsCommit { get; init; } = true;

    /// <summary>Whether replies to an earlier try count.</summary>
    public bool KeepsEarlierReplies { get; init; }

    public IEnumerable<State> Starts => raft.Starts.Select(cluster => new State(cluster, Try: null));

    public IEnumerable<Step> Steps(State state)
    {
        var steps = raft.Steps(state.Cluster).Select(step => step.Broken is null
            ? Observe(step.Next, state.Try, step.Text)
            : new Step(state with { Cluster = step.Next }, step.Text, step.Broken));
        if (state.Try is not null && !KeepsEarlierReplies) return steps;

        var begun = new Try(ReadModel.Read.BeginsIn(state.Cluster), new([]), state.Try?.Replies ?? new([]));
        return steps.Prepend(Observe(state.Cluster, begun, $"a client begins a read"));
    }

    private Step Observe(ModelState cluster, Try? earlier, FormattableString text)
    {
        var attempt = earlier is null ? null : Collect(cluster, earlier);
        var accepted = attempt?.WrongAnswers.All.FirstOrDefault(answer =>
            Confirms(ReadQuorum.Of(answer.Leader, answer.Term, answer.Members), [.. attempt.Replies.All]));
        return new Step(new State(cluster, attempt), text, accepted?.Fault);
    }

    private Try? Collect(ModelState cluster, Try attempt)
    {
        var (servers, read) = (cluster.Servers.All, attempt.Read);
        Answer[] answers =
        [
            .. attempt.WrongAnswers.All.Union(
                from leader in servers
                where leader.Leads && (!AwaitsCommit || KnowsCommitted(leader))
                let fault = ReadModel.FaultOf(leader, read)
                where fault is not null
                select new Answer(leader.Id, leader.Term, leader.Log.Members, fault)),
        ];
        var hasDeposed = servers.Any(server => server.Leads && server.Term < read.Elected);
        if (answers.Length == 0 && !hasDeposed && !KeepsEarlierReplies) return null;

        // A damaged server has recovered no term.
        var replies = attempt.Replies.All
            .Union(servers.Where(server => !server.IsDamaged && server.Term <= read.Elected)
                .Select(server => new TermReply(Batch: 1, server.Id, server.Term, server.Disk)))
            .OrderBy(reply => (reply.Server, reply.Term, reply.Disk.Value));
        return new Try(read, new(answers), new([.. replies]));
    }

    private static bool KnowsCommitted(ModelServer leader) =>
        ReadRule.KnowsCommitted(leader.Log.Terms, new LogIndex(leader.Commit), leader.Term);

    internal sealed record Answer(ServerId Leader, Term Term, Configuration Members, string Fault);

    internal sealed record Try(ReadModel.Read Read, Row<Answer> WrongAnswers, Row<TermReply> Replies);

    internal sealed record State(ModelState Cluster, Try? Try)
    {
        public override string ToString() => Try is null
            ? $"{Cluster}"
            : $"{Cluster} | replies {string.Join(", ", Try.Replies.All.Select(Text))}";

        private static string Text(TermReply reply) => $"{reply.Server} in {reply.Term}";
    }
}
