using System.Text.Json;
using RaftAkka.Client;
using RaftAkka.Hosting.Health;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Queries;
using RaftAkka.Tool.Live;

namespace RaftAkka.Persistence.Server;

/// <summary>What <c>status</c> and the tool's page show of a journal. Neither has a login.</summary>
/// <param name="Findings">The problems that the journal knows.</param>
/// <param name="Journal">Null if the journal has not answered.</param>
internal sealed record JournalOverview(IReadOnlyList<Finding> Findings, JournalPanels? Journal)
{
    private static readonly TimeSpan PageTimeout = TimeSpan.FromSeconds(5);

    public static Task<JournalOverview> ReadAsync(
        RaftClient journal, TimeSpan timeout, CancellationToken stop) =>
        ReadAsync(SurveyorOf(journal), timeout, stop);

    /// <summary>Returns the page's <see cref="LivePage.Overview"/>.</summary>
    public static Func<Task<byte[]>> ForPage(RaftClient journal)
    {
        var surveyor = SurveyorOf(journal);
        return new SharedAnswer(
            async () => JsonSerializer.SerializeToUtf8Bytes(
                await ReadAsync(surveyor, PageTimeout, default), JsonSerializerOptions.Web),
            TimeProvider.System).GetAsync;
    }

    // The tool does not know the application's back-off. Without a bound, it would search next year's timers.
    private static JournalSurveyor SurveyorOf(RaftClient journal) =>
        new(new JournalClient(journal), TimeProvider.System) { MaxBackoff = TimeSpan.FromDays(1) };

    private static async Task<JournalOverview> ReadAsync(
        JournalSurveyor surveyor, TimeSpan timeout, CancellationToken stop)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(stop);
        limit.CancelAfter(timeout);
        try
        {
            var survey = await surveyor.ReadAsync(DateTimeOffset.UtcNow, limit.Token);
            return new JournalOverview([.. JournalFindings.Of(survey)], JournalPanels.Of(survey));
        }
        catch (Exception e) when (JournalSurveyor.IsFailure(e) && !stop.IsCancellationRequested)
        {
            return new JournalOverview([JournalFindings.OfFailure(e)], Journal: null);
        }
    }
}
