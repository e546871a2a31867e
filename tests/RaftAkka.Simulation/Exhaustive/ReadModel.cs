using RaftAkka.Protocol.Rules;
using Step = RaftAkka.Simulation.Exhaustive.Step<RaftAkka.Simulation.Exhaustive.ReadModel.State>;

namespace RaftAkka.Simulation.Exhaustive;

/// <summary>
/// Adds a follower's read to another model. In any state, any server may begin a read and send its request
/// for a read index. The request may reach any leader in any later state, any number of times, also after
/// its sender has crashed.
/// </summary>
/// <remarks>
/// Reads change no server, so one read in a run stands for all. A read that begins before its request is
/// sent demands less, and is left out. So is a read for which no leader is outdated: each leader that is
/// elected later has a later term than the request. There are no rounds and no leases.
/// </remarks>
internal sealed class ReadModel(RaftModel raft) : IModel<ReadModel.State>
{
    public const string Deposed = "a leader confirms a read that began after a later election";
    public const string EntryMissed = "a read index lacks an entry that was committed before the read";

    public Func<Configuration, ReadRequestFacts, bool> Confirms { get; init; } = ReadRule.ConfirmsRequest;

    /// <summary>Whether a request also confirms the reads that began after it was sent.</summary>
    public bool ServesLaterReads { get; init; }

    public IEnumerable<State> Starts => raft.Starts.Select(cluster => new State(cluster, Request: null));

    public IEnumerable<Step> Steps(State state)
    {
        var steps = state.Request is { } request ? Answers(state, request) : Requests(state.Cluster);
        return steps.Concat(raft.Steps(state.Cluster).Select(
            step => new Step(After(step.Next, state.Request), step.Text, step.Broken)));
    }

    private State After(ModelState cluster, Request? request) =>
        new(cluster, request is not null && Matters(cluster, request.Read) ? request : null);

    private bool Matters(ModelState cluster, Read read) =>
        ServesLaterReads || cluster.Servers.All.Any(server => server.Leads && FaultOf(server, read) != null);

    private IEnumerable<Step> Requests(ModelState cluster)
    {
        var read = Read.BeginsIn(cluster);
        if (!Matters(cluster, read)) return [];

        return cluster.Servers.All.Where(server => server is { Leads: false, IsDamaged: false }).Select(
            server => new Step(
                new State(cluster, new Request(server.Id, server.Disk, server.Term, read)),
                $"{server.Id} begins a read, and asks for a read index in term {server.Term}"));
    }

    private IEnumerable<Step> Answers(State state, Request request)
    {
        var read = ServesLaterReads ? Read.BeginsIn(state.Cluster) : request.Read;
        foreach (var leader in state.Cluster.Servers.All.Where(server => server.Leads))
        {
            var members = leader.Log.Members;
            var facts = new ReadRequestFacts(
                leader.Id, leader.Term,
                ReadRule.KnowsCommitted(leader.Log.Terms, new LogIndex(leader.Commit), leader.Term),
                request.Sender, request.Term, members.Find(request.Sender)?.Disk == request.Disk);
            if (Confirms(members, facts))
                yield return new Step(
                    state, $"{leader.Id} gives {request.Sender} the read index {leader.Commit}",
                    FaultOf(leader, read));
        }
    }

    /// <summary>What goes wrong if this leader confirms the read.</summary>
    public static string? FaultOf(ModelServer leader, Read read) =>
        leader.Term < read.Elected ? Deposed
        : leader.Commit < read.Committed ? EntryMissed
        : null;

    /// <summary>The latest leader's term and the number of committed entries when a read began.</summary>
    internal readonly record struct Read(Term Elected, int Committed)
    {
        public static Read BeginsIn(ModelState cluster) =>
            new(cluster.Elected.Last.Term, cluster.Committed.Length);
    }

    internal sealed record Request(ServerId Sender, DiskId Disk, Term Term, Read Read);

    internal sealed record State(ModelState Cluster, Request? Request)
    {
        public override string ToString() =>
            Request is null ? $"{Cluster}" : $"{Cluster} | {Request.Sender} has asked in {Request.Term}";
    }
}
