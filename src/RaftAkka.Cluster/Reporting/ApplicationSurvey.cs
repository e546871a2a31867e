using Akka.Actor;
using RaftAkka.Client;
using RaftAkka.Cluster.Reminders;
using RaftAkka.Persistence.Connections;
using RaftAkka.Persistence.Queries;

namespace RaftAkka.Cluster.Reporting;

/// <summary>Asks all instances and the journal what is wrong. Make one call at a time.</summary>
internal sealed class ApplicationSurvey
{
    private static readonly TimeSpan Timeout = InstanceReporter.Timeout + TimeSpan.FromSeconds(1);
    private static readonly TimeSpan StatusTimeout = TimeSpan.FromMilliseconds(500);

    private readonly ActorSystem _system;
    private readonly RaftClient _group;
    private readonly RaftReminders _reminders;
    private readonly InstanceSurvey _instances;
    private readonly JournalSurveyor _journal;
    private readonly MissingInstances _missing = new();
    private IReadOnlyList<MemberStatus> _servers = [];

    /// <param name="system">The application's actor system.</param>
    /// <param name="group">The client of the journal's Raft group.</param>
    public ApplicationSurvey(ActorSystem system, RaftClient group)
    {
        (_system, _group, _reminders) = (system, group, RaftReminders.Get(system));
        _instances = new InstanceSurvey(system, Timeout);
        var client = JournalConnection.Of(system, _reminders.Settings.Journal).Client;
        _journal = new(client, TimeProvider.System)
        {
            MaxBackoff = _reminders.Settings.MaxBackoff,
            TroubledMax = 100,
            OwnQueues = _reminders.Recipients.Queues,
        };
    }

    public async Task<ApplicationOverview> ReadAsync()
    {
        var routes = AggregateRoute.AllOf(_system);
        var answers = AskInstancesAsync();
        ApplicationOverview overview;
        try
        {
            using var limit = new CancellationTokenSource(Timeout);
            var survey = await _journal.ReadAsync(_reminders.Store.Now, limit.Token).ConfigureAwait(false);
            overview = ApplicationOverview.Of(await answers.ConfigureAwait(false), survey, routes);
        }
        catch (Exception e) when (JournalSurveyor.IsFailure(e))
        {
            overview =
                ApplicationOverview.Of(await answers.ConfigureAwait(false), JournalFindings.OfFailure(e));
        }

        return overview with { Aggregates = [.. routes.Select(route => route.Name)] };
    }

    private async Task<List<InstanceAnswer>> AskInstancesAsync()
    {
        var answers = _instances.AskAllAsync();
        try
        {
            var status = await _group.AskAsync(new StatusCall(StatusTimeout), default).ConfigureAwait(false);
            _servers = status.Servers;
        }
        catch (RaftClientException)
        {
            // The last known servers stay. The survey of the journal reports the failure.
        }

        return _missing.AddTo(await answers.ConfigureAwait(false), _servers);
    }
}
