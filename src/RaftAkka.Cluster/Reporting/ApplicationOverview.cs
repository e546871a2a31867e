using RaftAkka.Hosting.Health;
using RaftAkka.Persistence.Queries;

namespace RaftAkka.Cluster.Reporting;

/// <summary>The first screen of an application's live page. Its scripts read this as JSON.</summary>
/// <param name="Findings">What is wrong anywhere, with one entry for each cause.</param>
/// <param name="Instances">The members of the Akka cluster, and the missing instances.</param>
/// <param name="Journal">Null if the journal has not answered.</param>
internal sealed record ApplicationOverview(
    IReadOnlyList<Finding> Findings, IReadOnlyList<ApplicationOverview.Instance> Instances,
    JournalPanels? Journal)
{
    /// <summary>The names of the classes of aggregates that this instance can look up.</summary>
    public IReadOnlyList<string> Aggregates { get; init; } = [];

    /// <summary>Combines the reports of the instances and the journal.</summary>
    public static ApplicationOverview Of(
        IReadOnlyList<InstanceAnswer> answers, JournalSurvey survey, IEnumerable<AggregateRoute> routes)
    {
        var reported = Merge(answers);
        var messages = new MessageFindings(survey, routes, reported);
        var judged = answers.OfType<InstanceAnswer.Reported>().SelectMany(one => one.Report.Consumers);
        var stored = new StoredFindings(survey);

        // Prefer the journal's titles, which say whether a projection or a view is failing, paused or
        // lagging.
        var titles = JournalFindings.Of(survey).DistinctBy(one => one.Key).ToDictionary(one => one.Key);
        return new ApplicationOverview(
            [
                .. reported.Where(one => !MessageFindings.IsOfMessage(one)).Select(one => one with
                {
                    Title = titles.GetValueOrDefault(one.Key, one).Title,
                    Text = $"{one.Text} {stored.AdviceFor(one.Key)}".TrimEnd(),
                }),
                .. stored.Beyond([.. reported.Select(one => one.Key)], [.. judged]),
                .. messages.All(),
            ],
            [.. answers.Select(InstanceOf)],
            JournalPanels.Of(survey) with { Failing = messages.Failing, Overdue = messages.Overdue });
    }

    /// <summary>The overview while the journal does not answer.</summary>
    public static ApplicationOverview Of(IReadOnlyList<InstanceAnswer> answers, Finding failure) => new(
        [.. Merge(answers).Prepend(failure).DistinctBy(finding => finding.Key)],
        [.. answers.Select(InstanceOf)], Journal: null);

    private static Instance InstanceOf(InstanceAnswer answer)
    {
        var (state, version) = answer switch
        {
            InstanceAnswer.Reported { Report: var own } => (own.IsReady ? "ready" : "not ready", own.Version),
            InstanceAnswer.WithoutReports => ("no report", ""),
            InstanceAnswer.Outside => ("not joined", ""),
            InstanceAnswer.Missing => ("missing", ""),
            _ => ("no answer", ""),
        };
        return new Instance(answer.Name, answer.Address, state, version, answer.IsSelf);
    }

    // Merges findings by key. If the instances describe one cause differently, the details list each text.
    private static List<Finding> Merge(IReadOnlyList<InstanceAnswer> answers) =>
    [
        .. answers.SelectMany(FindingsOf).GroupBy(finding => finding.Key).Select(same =>
        {
            var (first, all) = (same.First(), same.ToList());
            var each = all.Select(one => $"{string.Join(", ", one.Instances)}: {one.Text}");
            return first with
            {
                Instances = [.. all.SelectMany(one => one.Instances).Distinct()],
                Details = all.TrueForAll(one => one.Text == first.Text)
                    ? first.Details
                    : string.Join("\n\n", each.Append(first.Details)).Trim(),
            };
        }),
    ];

    private static IEnumerable<Finding> FindingsOf(InstanceAnswer answer)
    {
        // A dead instance's Raft server is silent too. Both findings use the same key, so they merge into one
        // entry.
        var (name, key, silence) = (answer.Name, $"instance/{answer.Address}", $"silent/{answer.Name}");
        switch (answer)
        {
            case InstanceAnswer.Reported { Report: var report }:
                foreach (var finding in report.Findings) yield return finding with { Instances = [name] };
                if (report.LeftOut > 0)
                    yield return new(
                        key, $"The instance {name} has {report.LeftOut} more problems",
                        "Its report had no space for them. See its health checks and its log.");
                break;
            case InstanceAnswer.Silent silent:
                yield return new(
                    silence, $"The instance {name} gives no answer",
                    $"{silent.Reason} Its problems are unknown. Check that it runs, and the network.");
                break;
            case InstanceAnswer.Missing:
                yield return new(
                    silence, $"The instance {name} is missing",
                    "It hosts a Raft server, but is not in the Akka cluster. If this lasts, see its log.");
                break;
            case InstanceAnswer.Outside:
                yield return new(
                    key, $"The instance {name} is not in the Akka cluster",
                    "It has registered to join, and serves no requests until then. If this lasts, see its "
                    + "log, and check that the instances reach each other's Akka ports.");
                break;
            default:
                yield return new(
                    key, $"The instance {name} gives no report",
                    "It runs, but does not tell its problems. This page only has those that the journal "
                    + "knows. See its health checks and its log.");
                break;
        }
    }

    public sealed record Instance(string Name, string Address, string State, string Version, bool IsSelf);
}
