using Akka.Actor;
using RaftAkka.Cluster.Reminders;
using RaftAkka.Persistence.Connections;
using RaftAkka.Persistence.Queries;

namespace RaftAkka.Cluster.Reporting;

/// <summary>Asks all instances and the journal what is wrong. Make one call at a time.</summary>
internal sealed class ApplicationSurvey
{
    private static readonly TimeSpan Timeout = InstanceReporter.Timeout + TimeSpan.FromSeconds(1);

    private readonly ActorSystem _system;
    private readonly RaftReminders _reminders;
    private readonly InstanceSurvey _instances;
    private readonly JournalSurveyor _journal;

    public ApplicationSurvey(ActorSystem system)
    {
        (_system, _reminders) = (system, RaftReminders.Get(system));
        _instances = new InstanceSurvey(system, Timeout);
        var client = JournalConnection.Of(system, _reminders.Settings.Journal).Client;
        _journal = new(client, TimeProvider.System)
        {
            MaxBackoff = _reminders.Settings.MaxBackoff,
            ParkedMax = 3,
            OwnQueues = _reminders.Recipients.Queues,
        };
    }

    public async Task<ApplicationOverview> ReadAsync()
    {
        var routes = AggregateRoute.AllOf(_system);
        var answers = _instances.AskAllAsync();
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
}
