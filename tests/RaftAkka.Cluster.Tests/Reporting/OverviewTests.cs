using RaftAkka.Cluster.Reporting;
using RaftAkka.Hosting.Health;
using RaftAkka.Persistence.Queries;
using RaftAkka.Persistence.Reminders;

namespace RaftAkka.Cluster.Tests.Reporting;

/// <summary>How the reports of the instances and the journal become one list of problems.</summary>
public sealed class OverviewTests
{
    private static readonly DateTimeOffset Now = DateTimeOffset.UnixEpoch;
    private static readonly JournalSurvey Quiet = new(Now, new([], IsComplete: true), [], []);

    private static readonly ProjectionStatus Late =
        new("sales", null, 1, IsPaused: false, 6, 12, TimeSpan.FromMinutes(5), 0, []);

    [Fact]
    public void One_cause_is_one_entry_with_the_words_of_each_instance_in_its_details()
    {
        var overview = Combine(
            Quiet, Report("a", new Finding("k", "T", "One.")), Report("b", new Finding("k", "T", "Two.")));

        var finding = Assert.Single(overview.Findings);
        Assert.Equal(["a", "b"], finding.Instances);
        Assert.Equal(("One.", "a: One.\n\nb: Two."), (finding.Text, finding.Details));
        var same = new Finding("k", "T", "One.");
        var alike = Combine(Quiet, Report("a", same), Report("b", same));
        Assert.Null(Assert.Single(alike.Findings).Details);
    }

    [Fact]
    public void An_instance_that_runs_a_projection_judges_its_lag_and_otherwise_the_journal_does()
    {
        var survey = Quiet with { Projections = [Late] };
        var patient = new InstanceReport("a", "0.8.0", IsReady: true, [], Consumers: ["projection/sales"]);

        Assert.Empty(Combine(survey, new InstanceAnswer.Reported(patient, "a:1")).Findings);
        Assert.Equal(
            "The projection 'sales' is behind", Assert.Single(Combine(survey, Report("a")).Findings).Title);
    }

    [Fact]
    public void The_journal_tells_the_error_of_a_projection_at_an_older_instance()
    {
        var survey = Quiet with { Projections = [Late with { Failures = ["event 7: No such product"] }] };

        var overview = Combine(survey, new InstanceAnswer.WithoutReports("old", "old:1"));

        Assert.Equal("no report", Assert.Single(overview.Instances).State);
        Assert.Equal("The instance old gives no report", overview.Findings[0].Title);
        Assert.StartsWith("It retries event 7: No such product. It is at", overview.Findings[1].Text);
    }

    [Fact]
    public void A_message_that_an_instance_explains_is_not_listed_again_as_overdue()
    {
        StoredReminder[] overdue =
            [new("customers/ann", "a") { Token = 1 }, new("customers/bob", "b") { Token = 2 }];
        var survey = Quiet with { Overdue = new([new(2, [.. overdue])], IsComplete: true) };

        var overview =
            Combine(survey, Report("a", new Finding(AggregateFindings.KeyOf(overdue[0]), "It fails", "")));

        Assert.Equal(
            ["It fails", "1 reminder for 'customers' is overdue, besides those above"],
            overview.Findings.Select(finding => finding.Title));
        Assert.Equal(new("customer", "bob"), overview.Findings[1].Aggregate);
        Assert.Equal(2, overview.Journal?.Overdue);
    }

    [Fact]
    public void A_report_of_huge_exceptions_fits_a_frame_and_counts_what_it_leaves_out()
    {
        var huge = new Finding("k", "T", new string('<', 2000)) { Details = new string('€', 4000) };
        var text = new InstanceReport("a", "0.8.0", true, [.. Enumerable.Repeat(huge, 9)], []).Encode();

        var arrived = InstanceReport.Decode(text);

        Assert.InRange(System.Text.Encoding.UTF8.GetByteCount(text), 1, InstanceReport.BytesMax);
        Assert.Equal((2, 7), (arrived.Findings.Count, arrived.LeftOut));
        Assert.Equal(
            "The instance a has 7 more problems",
            Combine(Quiet, new InstanceAnswer.Reported(arrived, "a:1")).Findings[^1].Title);
    }

    [Fact]
    public void The_report_of_this_release_stays_readable_with_the_fields_of_a_later_one()
    {
        const string text = """
            {"name":"a","version":"0.9.0","isReady":true,"later":[1],"consumers":["view/orders"],"leftOut":0,
             "findings":[{"key":"k","title":"T","text":"X","aggregate":{"name":"order","id":"1"},"later":2}]}
            """;

        Assert.Equal(new("order", "1"), Assert.Single(InstanceReport.Decode(text).Findings).Aggregate);
    }

    private static InstanceAnswer.Reported Report(string name, params Finding[] findings) =>
        new(new(name, "0.8.0", IsReady: true, findings, []), $"{name}:1");

    private static ApplicationOverview Combine(JournalSurvey survey, params InstanceAnswer[] answers) =>
        ApplicationOverview.Of(answers, survey, [new("customer", "customers", "customer-")]);
}
