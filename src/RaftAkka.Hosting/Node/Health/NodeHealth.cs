using System.Collections.Concurrent;
using RaftAkka.Hosts;
using RaftAkka.Telemetry;

namespace RaftAkka.Hosting.Health;

/// <summary>Finds the problems of one feature of a node. It answers within about half a second.</summary>
internal delegate Task<IEnumerable<Problem>> NodeCheck(CancellationToken stop);

/// <summary>
/// Whether a node should get requests: from when it can serve them until its stop begins. Its report has the
/// problems of all its servers, and of the checks that features have added. Thread-safe.
/// </summary>
/// <param name="servers">Returns the servers of the node.</param>
/// <param name="isStopping">Tells whether its stop has begun.</param>
internal sealed class NodeHealth(Func<IEnumerable<GroupHealth>> servers, Func<bool> isStopping)
{
    private static readonly Problem Stopping = new ProblemCode("stopping").NotReady("This node is stopping.");

    private readonly ConcurrentQueue<NodeCheck> _checks = new();
    private readonly ConcurrentDictionary<GroupHealth, ServerReadiness> _required = new();
    private readonly ConcurrentQueue<(string Group, RaftHost Host)> _clients = new();
    private volatile bool _wasReady;

    /// <summary>Whether a caller has been told that the node is ready.</summary>
    public bool WasReady => _wasReady;

    /// <summary>The projections and views of this node.</summary>
    public ConcurrentQueue<EventConsumer> Consumers { get; } = new();

    public void Add(NodeCheck check) => _checks.Enqueue(check);

    /// <summary>Adds a check that does not wait.</summary>
    public void Add(Func<IEnumerable<Problem>> check) => Add(_ => Task.FromResult(check()));

    /// <summary>
    /// Makes the node wait for one of its servers. Any other can only degrade it, because that belongs to a
    /// group of the application, which has a check of its own.
    /// </summary>
    public void Require(GroupHealth server) =>
        _required[server] = new ServerReadiness(server.CatchUpAsync, TimeProvider.System);

    /// <summary>Adds the client of a journal or of the leases, whose host has certificates.</summary>
    public void AddClient(string group, RaftHost host)
    {
        _clients.Enqueue((group, host));
        Add(() => host.Certificates.Problems);
    }

    /// <summary>The problems of the clients of some groups; null if the node has no such client.</summary>
    public ProblemReport? ReportOfClients(Func<string, bool> isAsked) =>
        _clients.Where(client => isAsked(client.Group)).ToList() is [_, ..] clients
            ? new ProblemReport(clients.SelectMany(client => client.Host.Certificates.Problems))
            : null;

    public async Task<ProblemReport> ReportAsync(CancellationToken stop)
    {
        var report = await FindAllAsync(CheckAsync, stop).ConfigureAwait(false);
        if (report.IsReady) _wasReady = true;
        return report;
    }

    /// <summary>
    /// For the node's own parts. No load balancer learns of it, so it leaves <see cref="WasReady"/>.
    /// </summary>
    public async Task<bool> HasBeenReadyAsync() =>
        _wasReady || (await PeekAsync(CancellationToken.None).ConfigureAwait(false)).IsReady;

    /// <summary>
    /// The report without the warnings of the required servers, which the live page has from their status.
    /// It leaves <see cref="WasReady"/>, too.
    /// </summary>
    public Task<ProblemReport> PeekAsync(CancellationToken stop) => FindAllAsync(
        async (server, token) => (await CheckAsync(server, token).ConfigureAwait(false))
            .Where(problem => problem.Severity > ProblemSeverity.Degraded || !_required.ContainsKey(server)),
        stop);

    private async Task<ProblemReport> FindAllAsync(
        Func<GroupHealth, CancellationToken, Task<IEnumerable<Problem>>> checkServer, CancellationToken stop)
    {
        if (isStopping()) return new ProblemReport([Stopping]);

        var found = await Task.WhenAll([
            .. _checks.Select(check => check(stop)),
            .. servers().Select(server => checkServer(server, stop)),
        ]).ConfigureAwait(false);
        if (isStopping()) return new ProblemReport([Stopping]);

        return new ProblemReport(found.SelectMany(problems => problems).Select(problem =>
            _wasReady && problem.Severity == ProblemSeverity.DelaysStart ? OnlyDegrading(problem) : problem));
    }

    private static Problem OnlyDegrading(Problem problem) =>
        problem.Severity > ProblemSeverity.Degraded ? problem.Code.Degraded(problem.Text) : problem;

    private async Task<IEnumerable<Problem>> CheckAsync(GroupHealth server, CancellationToken stop)
    {
        var readiness = _required.GetValueOrDefault(server);
        var report = await server.ReportAsync(
            token => readiness?.FindProblemAsync(token) ?? Task.FromResult<string?>(null),
            GroupHealth.ShortTimeout, stop).ConfigureAwait(false);
        var problems = report.Problems.Select(problem => GroupHealth.About(server.Name, problem));
        return readiness is null ? problems.Select(OnlyDegrading) : problems;
    }
}
