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
    public void A_message_that_an_instance_explains_is_not_listed_again()
    {
        var message = Failing(1);
        var survey = With([message]) with { Overdue = new([new(1, [message])], IsComplete: true) };

        var overview = Combine(survey, Report("a", Explained(message)));

        Assert.Equal("It fails", Assert.Single(overview.Findings).Title);
        Assert.Equal((1, 0), (overview.Journal!.Failing, overview.Journal.Overdue));
    }

    [Fact]
    public void An_overdue_message_beside_a_failing_one_has_an_entry_with_the_count_of_the_tile()
    {
        StoredReminder[] overdue = [Failing(1), Failing(2) with { Status = null }];
        var survey = With([overdue[0]]) with { Overdue = new([new(2, [.. overdue])], IsComplete: true) };

        var overview = Combine(survey, Report("a", Explained(overdue[0])));

        Assert.Equal(
            ["It fails", "2 messages or reminders for 'customers' are overdue, counting the failing ones"],
            overview.Findings.Select(finding => finding.Title));
        Assert.Equal(new("customer", "2"), overview.Findings[1].Aggregate);
        Assert.Equal(2, overview.Journal?.Overdue);
    }

    [Fact]
    public void Many_failing_messages_are_one_entry_with_their_count_and_the_error_of_each()
    {
        var all = Enumerable.Range(1, 26).Select(Failing).ToArray();
        var survey = With(all) with { Overdue = new([new(20, [.. all[..10]])], IsComplete: true) };

        var overview = Combine(survey, Report("a", Explained(all[0])), Report("b", Explained(all[25])));

        var finding = Assert.Single(overview.Findings);
        Assert.Equal("26 messages for 'customers' are failing", finding.Title);
        Assert.Equal((26, 0), (overview.Journal!.Failing, overview.Journal.Overdue));
        Assert.All(all, message => Assert.Contains(message.Status!.Error, finding.Details));
        Assert.Equal(
            "raftakka-journal messages retry --all --class customers --state failing",
            finding.Commands[1].Line);
    }

    [Fact]
    public void A_journal_that_counts_no_failures_leaves_a_lower_bound()
    {
        var report = Report("a", [.. Enumerable.Range(1, 4).Select(Failing).Select(Explained)]);

        var finding = Assert.Single(Combine(Quiet, report).Findings);

        Assert.Equal("At least 4 messages for 'customers' are failing", finding.Title);
    }

    [Fact]
    public void A_parked_message_is_one_entry()
    {
        var parked = Failing(1) with { Status = new() { IsParked = true } };

        Assert.Equal(
            "A reminder to \"customers/1\" is parked", Assert.Single(Combine(With([parked])).Findings).Title);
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

    private static StoredReminder Failing(int number) => new($"customers/{number}", "key")
    {
        Token = number,
        Status = new() { Failures = 1, Error = $"The mailbox {number} is full." },
    };

    private static Finding Explained(StoredReminder message) =>
        new(MessageFindings.KeyOf(message), "It fails", message.Status!.Error)
        {
            Aggregate = new("customer", $"{message.Token}"),
        };

    private static JournalSurvey With(StoredReminder[] troubled)
    {
        var parked = troubled.Count(one => one.Status!.IsParked);
        var counts = new QueueCounts("customers/", troubled.Length - parked, parked, Paced: 0);
        return Quiet with { Troubled = troubled, Deliveries = new(Pauses.None, [counts]) };
    }

    private static InstanceAnswer.Reported Report(string name, params Finding[] findings) =>
        new(new(name, "0.8.0", IsReady: true, findings, []), $"{name}:1");

    private static ApplicationOverview Combine(JournalSurvey survey, params InstanceAnswer[] answers) =>
        ApplicationOverview.Of(answers, survey, [new("customer", "customers", "customer-")]);
}
