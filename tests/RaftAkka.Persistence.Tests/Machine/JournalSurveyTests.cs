using System.Text.Json;
using RaftAkka.Client;
using RaftAkka.JournalTesting;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Queries;
using RaftAkka.Persistence.Reminders;
using RaftAkka.Persistence.Views;
using RaftAkka.Persistence.Wire;
using RaftAkka.Testing;
using static RaftAkka.Persistence.Tests.Machine.ReminderStateTests;

namespace RaftAkka.Persistence.Tests.Machine;

/// <summary>The problems that a journal knows, and what readers without a login get of them.</summary>
public sealed class JournalSurveyTests : IDisposable
{
    private static readonly DateTimeOffset Start = DateTimeOffset.UnixEpoch.AddDays(1);

    private readonly DirectJournal _journal = new() { Now = Start };
    private readonly ManualClock _clock = new();
    private readonly JournalSurveyor _surveyor;

    public JournalSurveyTests() => _surveyor = new(_journal.Client, _clock);

    public void Dispose() => _journal.Dispose();

    [Fact]
    public async Task Overdue_reminders_are_counted_for_each_queue_with_the_age_of_the_oldest()
    {
        Schedule(
            Enumerable.Range(0, 12).Select(n => Due($"orders/{n}", "expiry", Start.AddSeconds(-100 + n))));
        Schedule([Due("orders/soon", "expiry", Start.AddSeconds(-5)), Due("mail/x", "k", Start.AddDays(1))]);
        Schedule([Due("customers/ann", "$from/order-1/1", Start.AddMinutes(-3))]);

        var findings = JournalFindings.Of(await _surveyor.ReadAsync(Start, default)).ToList();

        Assert.Equal(
            ["1 message for 'customers' is overdue", "12 messages or reminders for 'orders' are overdue"],
            findings.Select(finding => finding.Title));
        Assert.StartsWith("The oldest was due 100 s ago, and no instance has tried", findings[1].Text);
    }

    [Fact]
    public async Task A_third_attempt_makes_a_reminder_overdue_within_its_first_minute()
    {
        Schedule([Due("orders/1", "expiry", Start)]);

        await ClaimAsync(second: 0);
        Assert.Empty(await ClaimAsync(second: 2));
        Assert.Contains("not handled after attempt 3", Assert.Single(await ClaimAsync(second: 5)));

        async Task<IEnumerable<string>> ClaimAsync(int second)
        {
            _journal.Now = Start.AddSeconds(second);
            _journal.Apply(Claim("orders/", _journal.Now));
            return JournalFindings.Of(await _surveyor.ReadAsync(_journal.Now, default)).Select(
                one => one.Text);
        }
    }

    [Fact]
    public async Task The_search_of_a_long_queue_ends_and_says_so()
    {
        Schedule(Enumerable.Range(0, 3000).Select(n => Due($"orders/{n}", "expiry", Start.AddHours(-1))));

        var survey = await _surveyor.ReadAsync(Start, default);

        Assert.StartsWith("At least 1024 messages", Assert.Single(JournalFindings.Of(survey)).Title);
        Assert.All(Assert.Single(survey.Overdue.Queues).Oldest, one => Assert.Empty(one.Message));
    }

    [Fact]
    public async Task A_search_that_ends_before_a_failing_message_says_so()
    {
        Schedule([Due("orders/1", "expiry", Start.AddHours(-1))]);
        _journal.Apply(Claim("orders/", Start));
        Assert.Empty((await _surveyor.ReadAsync(Start, default)).Limits());
        Schedule(Enumerable.Range(2, 2000).Select(n => Due($"orders/{n}", "expiry", Start)));

        var survey = await _surveyor.ReadAsync(Start, default);

        Assert.Empty(JournalFindings.Of(survey));
        Assert.Contains("more may be overdue", Assert.Single(JournalPanels.Of(survey).Limits));
    }

    [Fact]
    public async Task A_limited_role_is_no_problem_and_still_finds_the_oldest_of_its_own_queues()
    {
        Schedule([Due("orders/1", "expiry", Start.AddHours(-1)), Due("mail/1", "k", Start.AddHours(-2))]);
        var surveyor = new JournalSurveyor(_journal.Client, _clock) { OwnQueues = () => ["orders/"] };
        var queries = 0;

        // The second and sixth queries are those of its own queue. A refused one is not repeated.
        _journal.BeforeQuery = () =>
        {
            if (++queries is 1 or 3 or 4 or 5) throw new NotPermittedException("The role is limited.");
        };

        JournalSurvey[] surveys =
            [await surveyor.ReadAsync(Start, default), await surveyor.ReadAsync(Start, default)];

        Assert.Equal(8, queries);
        Assert.All(surveys, survey =>
        {
            Assert.Contains("reminder for 'orders'", Assert.Single(JournalFindings.Of(survey)).Title);
            Assert.Contains("may not list all reminders, projections, views", Assert.Single(survey.Limits()));
        });
    }

    [Fact]
    public void A_limited_role_gets_no_list_because_it_names_the_ids_of_others() =>
        Assert.False(new JournalPolicy().IsWithin(new ListOverdue(1, 1, 1).Encode(), "ann"u8));

    [Fact]
    public void Readers_without_a_login_get_no_id_key_tag_folder_or_error()
    {
        var message = new StoredReminder("customers/secret", "$from/secret/1") { Writer = "secret" };
        var copy = new CopyReport("host:/secret", default) { Time = Start.UtcTicks, Failure = "secret" };
        var survey = new JournalSurvey(
            Start, new([new(1, [message])], IsComplete: true),
            [new("sales", "secret", 1, false, 6, 12, TimeSpan.FromSeconds(81), 0, ["secret"])],
            [new ListedCopy("orders", "0123456789ab", copy)]);

        var findings = JournalFindings.Of(survey).ToList();

        Assert.Equal(
            ["The projection 'sales' is failing", "The view 'orders' is failing on 1 of 1 instances"],
            findings.Skip(1).Select(finding => finding.Title));
        Assert.DoesNotContain(
            "secret", JsonSerializer.Serialize(new { findings, a = JournalPanels.Of(survey) }));
    }

    [Fact]
    public async Task They_get_no_name_of_an_actor_because_it_may_contain_an_id()
    {
        Schedule([Due("secret-1", "k", Start.AddHours(-1)), Due("secret-2", "k", Start.AddHours(-3))]);

        var finding = Assert.Single(JournalFindings.Of(await _surveyor.ReadAsync(Start, default)));

        Assert.Equal("2 messages or reminders for named actors are overdue", finding.Title);
        Assert.StartsWith("The oldest was due 3 h ago", finding.Text);
        Assert.DoesNotContain("secret", JsonSerializer.Serialize(finding));
    }

    [Fact]
    public void A_short_lag_and_the_failure_of_a_stopped_copy_are_no_problems()
    {
        var stopped = new CopyReport("host:/views", default) { Time = 0, Failure = "The disk is full." };
        var behind = new ProjectionStatus("sales", null, 1, false, 6, 12, TimeSpan.FromSeconds(5), 0, []);
        var survey =
            new JournalSurvey(Start, new([], true), [behind], [new("orders", "0123456789ab", stopped)]);

        Assert.Empty(JournalFindings.Of(survey));
        Assert.Equal(
            "The projection 'sales' is behind",
            JournalFindings.OfProjection(behind with { Lag = TimeSpan.FromMinutes(2) })?.Title);
    }

    private void Schedule(IEnumerable<ReminderEdit> edits)
    {
        foreach (var some in edits.Chunk(JournalLimits.ReminderEditsMax)) _journal.Apply(Change(some));
    }
}
