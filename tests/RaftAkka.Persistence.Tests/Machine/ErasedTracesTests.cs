using System.Text;
using RaftAkka.Client;
using RaftAkka.JournalTesting;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Erasing;
using RaftAkka.Persistence.Events;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Projections;
using RaftAkka.Persistence.Purging;
using RaftAkka.Persistence.Queries;
using RaftAkka.Persistence.Reminders;
using RaftAkka.Persistence.Snapshots;
using static RaftAkka.JournalTesting.DirectJournal;
using static RaftAkka.Persistence.Tests.Machine.ReminderStateTests;

namespace RaftAkka.Persistence.Tests.Machine;

/// <summary>
/// What projections and reminders keep of an id. After its erase, no key and no value may have the id.
/// </summary>
public sealed class ErasedTracesTests : IDisposable
{
    private const string Zoe = "customer/zoe";

    private static readonly byte[] P = Name("p");
    private static readonly RecordFailure Failure = new(Name($"event 1 of {Zoe}"));

    private readonly DirectJournal _journal = new();

    public ErasedTracesTests()
    {
        _journal.Apply(WriteOf(Zoe, 0, (1, 1, [])));
        _journal.Apply(WriteOf("other", 0, (1, 1, [])));
        _journal.Apply(new RegisterProjection(P, default, Workers: 1));
        _journal.Apply(new ClaimSlices(P, Worker: 0, Token: 1, default));
    }

    private ProjectionClient Client => new(() => _journal.Client);

    [Fact]
    public async Task The_text_of_a_failure_goes_with_its_event()
    {
        Store(offset: 0, Failure);

        await EraseAsync();
    }

    [Fact]
    public async Task The_failure_of_another_id_stays_and_its_worker_keeps_its_claim()
    {
        Store(offset: 1, new RecordFailure(Name("no database")));

        await EraseAsync();

        Assert.Equal(["no database"], (await Client.GetStatusAsync("p")).Failures);
        Assert.IsType<Done>(Store(offset: 2));
    }

    [Fact]
    public async Task A_worker_that_has_read_the_event_before_the_erase_stores_nothing_of_it()
    {
        await EraseAsync();

        Assert.IsType<NotOwner>(Store(offset: 1, new AddToTotal(Name(Zoe), 1)));
    }

    [Fact]
    public async Task A_worker_stores_nothing_of_an_event_that_was_deleted_before_the_erase()
    {
        _journal.Apply(new DeleteEvents(Name(Zoe), 1));
        await EraseAsync();

        Assert.IsType<NotOwner>(Store(offset: 1, new AddToTotal(Name(Zoe), 1)));
    }

    [Fact]
    public async Task The_late_failure_of_a_deleted_event_is_dropped()
    {
        _journal.Apply(new AdoptRules());
        _journal.Apply(new DeleteEvents(Name(Zoe), 1));

        Assert.IsType<Done>(Store(offset: 0, Failure));

        Assert.Empty((await Client.GetStatusAsync("p")).Failures);
    }

    [Fact]
    public async Task A_purge_clears_the_failure_that_an_erase_by_the_old_rules_has_left()
    {
        Store(offset: 0, Failure);
        _journal.Apply(new EraseId(Name(Zoe)));
        Assert.NotEmpty((await Client.GetStatusAsync("p")).Failures);

        await _journal.Client.FinishErasesAsync([], default);

        AssertNoTrace();
    }

    [Fact]
    public async Task The_total_with_the_id_as_its_key_goes_but_not_one_whose_key_was_never_an_id()
    {
        Store(offset: 2, new AddToTotal(Name(Zoe), 5), new AddToTotal(Name("tea"), 7));

        await EraseAsync();
        await _journal.Client.EraseAsync(Name("tea"), default);

        Assert.Equal(KeyValuePair.Create("tea", 7m), Assert.Single(await Client.GetTotalsAsync("p")));
    }

    [Fact]
    public async Task What_a_worker_stores_between_the_steps_of_a_large_erase_goes_with_the_last_one()
    {
        _journal.Apply(
            WriteOf(Zoe, 1, [.. Enumerable.Range(2, 5000).Select(at => ((long)at, 0, (string[])[]))]));
        _journal.Apply(new AdoptRules());
        _journal.Apply(new EraseId(Name(Zoe)));
        _journal.Apply(new ClaimSlices(P, Worker: 0, Token: 1, default));
        Assert.IsType<Done>(Store(offset: 5002, new AddToTotal(Name(Zoe), 1)));

        await _journal.Client.FinishErasesAsync([], default);

        AssertNoTrace();
    }

    [Fact]
    public async Task An_erase_is_refused_while_the_servers_refuse_the_rules_that_remove_its_total()
    {
        _journal.LevelOfMembers = 1;
        Store(offset: 2, new AddToTotal(Name(Zoe), 5));
        var before = _journal.Dump();

        await Assert.ThrowsAsync<RaftAkka.Client.CommandNotAppliedException>(EraseAsync);

        Assert.Equal(before, _journal.Dump());
    }

    [Fact]
    public async Task A_replaced_reminder_goes_with_the_id_that_has_scheduled_the_first()
    {
        var reminder = Due("mail", Zoe, DateTimeOffset.UnixEpoch);
        _journal.Apply(With(WriteOf(Zoe, 1, (2, 0, [])), reminder));
        await _journal.Client.ExecuteAsync(Change(reminder), default);

        await EraseAsync();
    }

    [Fact]
    public async Task A_reminder_that_a_projection_has_scheduled_goes_with_the_id_of_its_event()
    {
        var edits = ReminderEdit.Encode([Due("mail", Zoe, DateTimeOffset.UnixEpoch)]);
        Store(offset: 1, new EditReminders(Name(Zoe), edits));
        Assert.Contains('R', _journal.KindsOfKeys());

        await EraseAsync();
    }

    [Fact]
    public async Task The_reminders_to_the_id_go_but_not_those_to_a_name_that_was_never_an_id()
    {
        var due = DateTimeOffset.UnixEpoch;
        _journal.Apply(Change([.. Enumerable.Range(0, 600).Select(key => Due(Zoe, $"{key}", due))]));
        _journal.Apply(Change(Due("daily", "k", due)));

        await EraseAsync();
        await _journal.Client.EraseAsync(Name("daily"), default);

        Assert.Single(await ListAsync(_journal.Client.ListRemindersAsync([], 9, default)));
    }

    [Fact]
    public async Task A_projection_schedules_no_reminder_for_an_id_whose_erase_is_unfinished()
    {
        _journal.Apply(
            WriteOf(Zoe, 1, [.. Enumerable.Range(2, 5000).Select(at => ((long)at, 0, (string[])[]))]));
        _journal.Apply(new AdoptRules());
        _journal.Apply(new EraseId(Name(Zoe)));
        _journal.Apply(new ClaimSlices(P, Worker: 0, Token: 1, default));
        var edits = ReminderEdit.Encode([Due("mail", Zoe, DateTimeOffset.UnixEpoch)]);
        Assert.IsType<Done>(Store(offset: 5002, new EditReminders(Name(Zoe), edits)));

        await _journal.Client.FinishErasesAsync([], default);

        AssertNoTrace();
    }

    [Fact]
    public async Task The_reminders_to_an_id_go_if_it_has_only_a_snapshot()
    {
        _journal.Apply(new StoreSnapshot(Name("cart/7"), SequenceNr: 0, Ticks: 0, default));
        _journal.Apply(Change(Due("cart/7", "k", DateTimeOffset.UnixEpoch)));

        await _journal.Client.EraseAsync(Name("cart/7"), default);

        Assert.Empty(await ListAsync(_journal.Client.ListRemindersAsync([], 9, default)));
    }

    [Fact]
    public async Task A_client_that_has_erased_before_a_restore_leaves_no_trace_after_it()
    {
        Store(offset: 0, Failure);
        var restore = _journal.Backup();
        await EraseAsync();

        restore();

        await EraseAsync();
    }

    [Fact]
    public async Task An_erase_does_not_fall_back_to_the_old_rules_if_the_servers_give_no_answer()
    {
        Store(offset: 0, Failure);
        _journal.NextFailure = new OutcomeUnknownException("No answer in time.");

        await Assert.ThrowsAsync<CommandNotAppliedException>(
            () => _journal.Client.EraseAsync(Name(Zoe), default));

        await EraseAsync();
    }

    [Fact]
    public async Task A_purge_fails_until_the_servers_adopt_the_rules_that_clear_an_old_erase()
    {
        Store(offset: 0, Failure);
        _journal.Apply(new EraseId(Name(Zoe)));
        _journal.LevelOfMembers = 1;

        await Assert.ThrowsAsync<CommandNotAppliedException>(
            () => JournalPurge.PrepareAsync(_journal.Client, default));

        _journal.LevelOfMembers = 2;
        await JournalPurge.PrepareAsync(_journal.Client, default);
        AssertNoTrace();
    }

    public void Dispose() => _journal.Dispose();

    private JournalReply Store(long offset, params ProjectionEffect[] effects) =>
        _journal.Apply(new StoreOffset(P, Worker: 0, Token: 1, offset, effects));

    private async Task EraseAsync()
    {
        await _journal.Client.EraseAsync(Name(Zoe), default);
        AssertNoTrace();
    }

    private void AssertNoTrace() => Assert.DoesNotContain(
        _journal.Dump(), pair =>
            pair.Contains(Convert.ToHexString(Encoding.UTF8.GetBytes(Zoe)), StringComparison.Ordinal));
}
