using RaftAkka.Protocol.Messages.Peers;
using RaftAkka.Protocol.Rules;
using Step = RaftAkka.Simulation.Exhaustive.Step<RaftAkka.Simulation.Exhaustive.StartState>;

namespace RaftAkka.Simulation.Exhaustive;

/// <summary>
/// Empty nodes with one or two groups follow the <see cref="StartRule"/>. Their target has backups of any of
/// the groups, or gets them late. A listing may be any age, any server may be silent, and nodes lose their
/// volumes. An operator restores a single group by command at any time, and one of two if a refusal
/// advises that.
/// </summary>
/// <remarks>
/// The servers have a list of members. An election is one step, because <see cref="FoundingModel"/> searches
/// its votes. A server sees the present answers of the others, and remembers none. No restore fails, and no
/// cluster runs out of the servers' reach.
/// </remarks>
internal sealed class StartModel(int nodes, int groups, int losses) : IModel<StartState>
{
    public const string EmptyBesideBackups = "an empty cluster is founded beside its backups";
    public const string GroupLost = "a group begins empty, although the backups show an earlier cluster";
    public const string HalfRestored = "a group is restored, although the target lacks its sibling";
    public const string TwoStates = "a server restores, although another has a state";
    public const string FromPart = "a cluster is founded with a part of a state";
    public const string Foreign = "a server restores another cluster's backups";
    public const string Untold = "a restored cluster is founded before the target knows of it";
    public const string Stuck = "all servers run, and no cluster can ever be founded";

    public Func<StartFacts, StartDecision> Decide { get; init; } = StartRule.Decide;

    public RestoreSetting Restore { get; init; } = RestoreSetting.IfBackedUp;

    /// <summary>Whether the backups are of a cluster that the settings do not name.</summary>
    public bool IsSourceForeign { get; init; }

    public IEnumerable<StartState> Starts =>
        from first in Enum.GetValues<InTarget>()
        from second in groups == 1 ? [InTarget.None] : Enum.GetValues<InTarget>()
        let target = new Row<InTarget>([first, second])
        select new StartState(
            new([.. Enumerable.Range(0, groups * nodes).Select(slot => Started(slot, target))]), target);

    public IEnumerable<Step> Steps(StartState state)
    {
        Step[] progress =
        [
            .. state.Servers.All.SelectMany(server => StepsOf(state, server)).Concat(Backfills(state))
                .Where(step => step.Next != state),
        ];
        return progress.Length == 0 && ShouldFound(state)
            ? [new Step(state, $"nothing happens", Stuck)]
            : progress.Concat(VolumeLosses(state)).Concat(groups == 1 ? Commands(state) : []);
    }

    private static IEnumerable<Step> Backfills(StartState state) =>
        from @group in (int[])[0, 1]
        where state.Target[@group] == InTarget.Late
            || state.Servers.All.Any(server => server.Group == @group && server.Log == OwnLog.OfCluster)
        select new Step(state.WithBackups(@group), $"the target gets backups of group {@group}");

    // The log with the most entries. A restore's is longer than any part of it.
    private static int LengthOf(OwnLog log) =>
        Array.IndexOf([OwnLog.Empty, OwnLog.Other, OwnLog.Restored, OwnLog.OfCluster], log);

    private static JoinAnswer AnswerOf(StartingServer server) => new(
        new MessageHeader(default, default, server.Id, Term.Zero),
        FoundingRule.StandingOf(server.Log == OwnLog.OfCluster, hasHeard: false, isTold: false),
        LogIndex.Zero, Configuration.Empty)
    {
        IsRestored = server.Log == OwnLog.Restored,
    };

    private static Step Lists(StartState state, StartingServer server) => new(
        state.With(server with
        {
            Listed = state.HasBackups(server.Group) ? TargetState.HasBackups : TargetState.Empty,
            ListedSibling = state.SiblingOf(server) is { } other
                ? new SiblingFacts(default, state.HasBackups(other.Group), other.Log != OwnLog.Empty)
                : null,
        }),
        $"{server.Id}{server.Group} lists the target");

    // Only an operator can end a refusal, or the wait for a leader that has sent a part of its state.
    private bool ShouldFound(StartState state) => Restore == RestoreSetting.IfBackedUp && !IsSourceForeign
        && state.Servers.All.All(server => server.Log != OwnLog.Other)
        && state.Servers.All.Any(server => server.Log != OwnLog.OfCluster);

    private StartingServer Started(int slot, Row<InTarget> target) => new(slot, slot / nodes, slot % nodes)
    {
        BeganBesideBackups = target[slot / nodes] == InTarget.Present,
        BeganBesideSiblings = target[1 - (slot / nodes)] == InTarget.Present,
    };

    private StartDecision DecisionOf(StartState state, StartingServer server, StartingServer[] heard)
    {
        JoinAnswer?[] answers =
            [.. state.PeersOf(server).Select(peer => heard.Contains(peer) ? AnswerOf(peer) : null)];
        var showsCluster = answers.OfType<JoinAnswer>().Any(FoundingRule.ShowsCluster);
        return Decide(new StartFacts(server.Id, server.Log, PeerSetting.Members)
        {
            News = showsCluster ? ClusterNews.Exists : ClusterNews.None,
            HasListened = true,
            HasList = true,
            Answers = answers,
            MustTellTarget = server is { Log: OwnLog.Restored, HasToldTarget: false },
            Target = server.Listed,
            Siblings = server.ListedSibling is { } sibling ? [sibling] : [],
            Restore = Restore,
            IsSourceForeign = server.KnowsSource && IsSourceForeign,
        });
    }

    private IEnumerable<Step> StepsOf(StartState state, StartingServer server)
    {
        if (server.Log == OwnLog.OfCluster) return Appends(state, server);

        return Row.Subsets(state.PeersOf(server))
            .Select(heard => DecisionOf(state, server, heard)).Distinct()
            .SelectMany(decision => Obeys(state, server, decision));
    }

    private IEnumerable<Step> Obeys(StartState state, StartingServer server, StartDecision decision)
    {
        var (name, peers) = ($"{server.Id}{server.Group}", state.PeersOf(server));
        if (decision.ListsTarget) yield return Lists(state, server);
        if (decision.Action == StartAction.Restore && state.HasBackups(server.Group))
            yield return Restores(state, server);
        if (decision.Reason == StartReason.TellsTarget)
            yield return new Step(
                state.With(server with { HasToldTarget = true }), $"{name} tells the target");
        if (decision.MayCampaign && peers.All(voter => Elects(state, voter, server)))
            yield return Wins(state, server);
        if (decision.Reason == StartReason.GroupIsMissing && ByCommand(state, server) is { } advised)
            yield return advised;
    }

    private IEnumerable<Step> Commands(StartState state) =>
        state.Servers.All.Select(server => ByCommand(state, server)).OfType<Step>();

    private Step? ByCommand(StartState state, StartingServer server) =>
        state.HasBackups(server.Group) && !IsSourceForeign
        && state.PeersOf(server).Append(server).All(one => one.Log == OwnLog.Empty)
            ? new Step(
                state.With(server with { Log = OwnLog.Restored }),
                $"an operator restores {server.Id}{server.Group}")
            : null;

    private Step Restores(StartState state, StartingServer server)
    {
        if (!server.KnowsSource)
            return new Step(
                state.With(server with { KnowsSource = true }), $"{server.Id}{server.Group} downloads");

        var broken =
            IsSourceForeign ? Foreign
            : state.PeersOf(server).Any(peer => peer.Log is OwnLog.Restored or OwnLog.OfCluster) ? TwoStates
            : state.SiblingOf(server) is { Log: OwnLog.Empty } other && !state.HasBackups(other.Group)
                ? HalfRestored
                : null;
        return new Step(
            state.With(server with { Log = OwnLog.Restored }), $"{server.Id}{server.Group} restores", broken);
    }

    private bool Elects(StartState state, StartingServer voter, StartingServer candidate) =>
        LengthOf(candidate.Log) >= LengthOf(voter.Log)
        && (candidate.Log != OwnLog.Empty
            || Row.Subsets(state.PeersOf(voter)).Any(heard => DecisionOf(state, voter, heard).MayElectEmpty));

    private Step Wins(StartState state, StartingServer server)
    {
        StartingServer[] voters = [server, .. state.PeersOf(server)];
        var broken = server.Log switch
        {
            OwnLog.Other => FromPart,
            OwnLog.Restored => server.HasToldTarget ? null : Untold,
            _ when voters.Any(voter => voter.BeganBesideBackups) => EmptyBesideBackups,
            _ when groups > 1 && voters.Any(voter =>
                voter.BeganBesideSiblings && state.SiblingOf(voter)!.Log == OwnLog.Empty) => GroupLost,
            _ => null,
        };
        return new Step(
            state.With(Joined(server)), $"{server.Id}{server.Group} wins the first election", broken);
    }

    private static StartingServer Joined(StartingServer server) =>
        new(server.Slot, server.Group, server.Node) { Log = OwnLog.OfCluster };

    // Only a restored state has entries before the members. Its backups are in the target.
    private static IEnumerable<Step> Appends(StartState state, StartingServer leader)
    {
        foreach (var follower in state.PeersOf(leader).Where(peer => peer.Log != OwnLog.OfCluster))
        {
            var name = $"{follower.Id}{follower.Group}";
            yield return new Step(state.With(Joined(follower)), $"{name} gets the members");
            if (follower is { Log: OwnLog.Empty, Listed: TargetState.HasBackups })
                yield return new Step(
                    state.With(follower with { Log = OwnLog.Other }), $"{name} gets a part of the state");
        }
    }

    private IEnumerable<Step> VolumeLosses(StartState state) =>
        from node in Enumerable.Range(0, state.Losses < losses ? nodes : 0)
        let servers =
            state.Servers.All.Select(one => one.Node == node ? Started(one.Slot, state.Target) : one)
        select new Step(
            new StartState(new([.. servers]), state.Target, state.Losses + 1),
            $"{Row.Name(node)} loses its volume");
}
