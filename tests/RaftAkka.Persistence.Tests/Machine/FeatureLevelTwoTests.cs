using RaftAkka.Client;
using RaftAkka.JournalTesting;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Erasing;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Projections;
using RaftAkka.Persistence.Queries;
using RaftAkka.Persistence.Reminders;
using RaftAkka.Persistence.Wire;
using RaftAkka.Protocol;
using static RaftAkka.JournalTesting.DirectJournal;
using static RaftAkka.Persistence.Tests.Machine.ReminderStateTests;

namespace RaftAkka.Persistence.Tests.Machine;

/// <summary>The commands that 0.3.0 lacks. The id "a" is in slice 300, and "e" in slice 736.</summary>
public sealed class FeatureLevelTwoTests : IDisposable
{
    private static readonly byte[] P = Name("p");
    private static readonly DateTimeOffset Start = DateTimeOffset.UnixEpoch;

    private readonly DirectJournal _journal = new();

    private ProjectionClient Client => new(() => _journal.Client);

    private byte Level => ((IJournalEnd)_journal.Machine).FeatureLevelOfState;

    [Fact]
    public async Task Plain_events_and_totals_keep_the_way_back_and_an_erase_ends_it_for_good()
    {
        await _journal.Client.ExecuteAsync(WriteOf("a", 0, (1, 1, [])), default);
        Claim(workers: 1);
        await _journal.Client.ExecuteAsync(new StoreOffset(P, 0, 1, 1, [new AddToTotal(P, 1)]), default);
        Assert.Equal(1, Level);

        await _journal.Client.EraseAsync(Name("a"), default);
        _journal.Reopen();

        Assert.Equal(2, Level);
        Assert.Matches("^# 23 . 03", _journal.Dump()[0]);
    }

    [Fact]
    public async Task Beside_an_older_server_a_command_follows_the_old_rules_until_that_is_upgraded()
    {
        _journal.LevelOfMembers = 1;
        await _journal.Client.ExecuteAsync(Change(Due("r", "k", Start)), default);
        await Assert.ThrowsAsync<CommandNotAppliedException>(
            () => _journal.Client.ExecuteAsync(Change(UnlessExists(Start)), default));
        Assert.Equal(1, Level);

        _journal.LevelOfMembers = 2;
        await _journal.Client.ExecuteAsync(Change(Due("r", "k", Start)), default);

        Assert.Equal(2, Level);
    }

    [Fact]
    public void New_contents_are_refused_in_the_format_that_older_servers_accept()
    {
        JournalCommand[] commands =
        [
            Change(UnlessExists(Start)), With(WriteOf("a", 0, (1, 1, [])), UnlessExists(Start)),
            new StoreOffset(P, 0, 1, 0, [Reminding("r")]), new SkipEvent(P, 1), new AdoptRules(),
        ];

        Assert.All(commands.Select(command => command.Encode()), bytes =>
        {
            Assert.Equal(2, _journal.Machine.FeatureLevelOf(bytes));
            Assert.Null(_journal.Machine.Validate(bytes));
            Assert.NotNull(_journal.Machine.Validate([bytes[0], 2, .. bytes[2..]]));
        });
    }

    [Fact]
    public async Task A_reminder_that_exists_stays_as_it_is()
    {
        Assert.Equal(new RemindersChanged(Found: 0), _journal.Apply(Change(UnlessExists(Start))));
        Assert.Equal(new RemindersChanged(Found: 1), _journal.Apply(Change(UnlessExists(Start.AddDays(1)))));

        Assert.Equal(Start.UtcTicks, Assert.Single(await RemindersAsync()).Due);
    }

    [Fact]
    public async Task A_reminder_of_an_id_whose_erase_is_unfinished_does_not_exist()
    {
        var many = Enumerable.Range(0, 1000).ToList();
        for (var known = 0; known < 3; known++)
            _journal.Apply(With(
                WriteOf("a", known, (known + 1, 0, [])),
                [.. many.Select(key => Due("r", $"{known}.{key}", Start))]));
        _journal.Apply(With(WriteOf("a", 3, (4, 0, [])), Due("r", "k", Start)));
        _journal.Apply(new EraseId(Name("a")));

        Assert.Equal(new RemindersChanged(Found: 0), _journal.Apply(Change(UnlessExists(Start))));
        await _journal.Client.FinishErasesAsync([], default);

        Assert.Equal("k", Assert.Single(await RemindersAsync()).Key);
    }

    [Fact]
    public async Task A_refused_reminder_refuses_the_offset_and_all_other_effects()
    {
        _journal.Apply(WriteOf("a", 0, (1, 1, [])));
        Claim(workers: 1);
        _journal.Apply(new AdoptRules());
        var before = _journal.Dump();
        var unknown = Due("nobody", "k", Start) with { Action = ReminderAction.Schedule };
        var store = new StoreOffset(P, 0, 1, Offset: 1, [new AddToTotal(P, 1), Reminding("r")]);
        var last = new EditReminders(P, ReminderEdit.Encode([unknown]));

        var refused = _journal.Apply(store with { Effects = [.. store.Effects, last] });

        Assert.Equal(new UnknownRecipient("nobody"), refused);
        Assert.Equal(before, _journal.Dump());
        Assert.IsType<Done>(_journal.Apply(store));
        Assert.Equal("a", Assert.Single(await RemindersAsync()).Writer);
    }

    [Fact]
    public async Task A_skip_passes_over_one_event_and_ends_the_claim_of_its_worker_alone()
    {
        _journal.Apply(WriteOf("e", 0, (1, 1, [])));
        _journal.Apply(WriteOf("a", 0, (1, 1, []), (2, 1, [])));
        Claim(workers: 2);
        _journal.Apply(new ClaimSlices(P, Worker: 1, Token: 2, default));
        _journal.Apply(new StoreOffset(P, 0, 1, Offset: 1, [new RecordFailure(P)]));

        await Client.SkipAsync("p", 2);

        var status = await Client.GetStatusAsync("p");
        Assert.Equal((1, 0), (status.Skipped, status.Failures.Count));
        var skipped = Assert.Single(await ListAsync(Client.GetSkippedAsync("p")));
        Assert.Equal(("a", 1, 2), (skipped.PersistenceId, skipped.SequenceNr, skipped.Offset));
        Assert.Null(await OffsetsAsync(worker: 0, token: 1));
        Assert.Equal([1], await OffsetsAsync(worker: 1, token: 2));
        _journal.Apply(new ClaimSlices(P, Worker: 0, Token: 3, default));
        Assert.Equal([3], await OffsetsAsync(worker: 0, token: 3));
    }

    [Theory]
    [InlineData(1, "has passed it"), InlineData(2, "no event"), InlineData(4, "before offset 4")]
    [InlineData(9, "no event")]
    public async Task Only_the_next_event_of_a_slice_can_be_skipped(long offset, string reason)
    {
        _journal.Apply(WriteOf("a", 0, (1, 1, ["t"]), (2, 1, ["other"]), (3, 1, ["t"]), (4, 1, ["t"])));
        _journal.Apply(new RegisterProjection(P, Name("t"), Workers: 1));
        await Client.SkipAsync("p", 1);
        var before = _journal.Dump();

        var refusal =
            await Assert.ThrowsAsync<ArgumentOutOfRangeException>(() => Client.SkipAsync("p", offset));

        Assert.Contains(reason, refusal.Message, StringComparison.Ordinal);
        Assert.Equal(before, _journal.Dump());
    }

    [Theory, InlineData(false), InlineData(true)]
    public async Task Only_the_new_rules_keep_a_stray_handler(bool hasNewRules)
    {
        Claim(workers: 2);
        if (hasNewRules) await _journal.Client.AdoptRulesAsync(default);

        _journal.Apply(new ClaimSlices(P, Worker: 1, Token: 2, default) { HasStrayHandler = true });
        _journal.Apply(new StoreOffset(P, Worker: 1, Token: 2, Offset: 0, []));
        await Client.ResetAsync("p");
        _journal.Reopen();

        var owners = (await Client.ReadAsync(P, default))!.Record.Owners;
        Assert.Equal([false, hasNewRules], owners.Select(owner => owner.MayRun));
    }

    public void Dispose() => _journal.Dispose();

    private static ReminderEdit UnlessExists(DateTimeOffset due) =>
        Due("r", "k", due) with { Action = ReminderAction.ScheduleKnownUnlessExists };

    private static EditReminders Reminding(string recipient) =>
        new(Name("a"), ReminderEdit.Encode([Due(recipient, "k", Start)]));

    private void Claim(int workers)
    {
        _journal.Apply(new RegisterProjection(P, default, workers));
        _journal.Apply(new ClaimSlices(P, Worker: 0, Token: 1, default));
    }

    private Task<List<StoredReminder>> RemindersAsync() =>
        ListAsync(_journal.Client.ListRemindersAsync([], 9, default));

    private async Task<IEnumerable<long>?> OffsetsAsync(int worker, long token) =>
        (await _journal.Client.QueryAsync(new ReadSlices(P, worker, token, After: 0), default))
            ?.ReadItems().Select(item => item.Position);
}
