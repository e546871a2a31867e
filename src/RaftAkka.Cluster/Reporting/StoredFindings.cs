using RaftAkka.Hosting.Health;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Handling;
using RaftAkka.Persistence.Queries;
using RaftAkka.Settings;

namespace RaftAkka.Cluster.Reporting;

/// <summary>
/// The problems of projections and views that only the journal knows, such as those of a silent or older
/// instance. They appear on the application's live page, so they include ids and error messages.
/// </summary>
internal sealed class StoredFindings(JournalSurvey survey)
{
    /// <param name="reported">The keys of the instances' findings.</param>
    /// <param name="judged">The projections and views whose lag an instance compares with its limit.</param>
    public IEnumerable<Finding> Beyond(HashSet<string> reported, HashSet<string> judged)
    {
        var consumers = survey.Projections
            .Select(one => (Finding: JournalFindings.OfProjection(one), Errors: ErrorsOf(one)))
            .Concat(survey.Views.GroupBy(copy => copy.View).Select(view =>
                (Finding: JournalFindings.OfView([.. view], survey.At), Errors: ErrorsOf(view))));
        foreach (var (finding, errors) in consumers)
        {
            if (finding is null || reported.Contains(finding.Key)) continue;
            if (errors is [] && judged.Contains(finding.Key)) continue;

            yield return
                finding with { Text = string.Join(' ', MessageText.Lines(errors).Append(finding.Text)) };
        }
    }

    /// <summary>Empty unless the key is that of a failing projection, whose check gives no advice.</summary>
    public string AdviceFor(string key) => survey.Projections.FirstOrDefault(one =>
        EventConsumer.KeyOf(EventConsumer.Projection, one.Name) == key && one.Failures.Count > 0) is { } stuck
        ? "Mend the cause, and it continues by itself. To skip an event for good, run "
            + $"'raftakka-journal projections skip {stuck.Name} OFFSET'."
        : "";

    private static List<string> ErrorsOf(ProjectionStatus projection) =>
        [.. projection.Failures.Select(ProjectionText.AsSentence)];

    private List<string> ErrorsOf(IEnumerable<ListedCopy> copies) =>
    [
        .. copies.Where(copy => !copy.Report.IsSilentAt(survey.At.UtcTicks))
            .Select(copy => copy.Report.Failure).Where(failure => failure is not "").Distinct(),
    ];
}
