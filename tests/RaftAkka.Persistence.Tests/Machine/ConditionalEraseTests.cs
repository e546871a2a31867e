using RaftAkka.Client;
using RaftAkka.JournalTesting;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Catalog;
using RaftAkka.Persistence.Connections;
using RaftAkka.Persistence.Decisions;
using RaftAkka.Persistence.Erasing;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Reminders;
using RaftAkka.Persistence.State;
using RaftAkka.Persistence.Wire;
using RaftAkka.Protocol;
using static RaftAkka.JournalTesting.DirectJournal;
using static RaftAkka.Persistence.Tests.Machine.ReminderStateTests;

namespace RaftAkka.Persistence.Tests.Machine;

/// <summary>The erase of feature level 7. The id <c>w-ann</c> has the recipient <c>w/ann</c>.</summary>
public sealed class ConditionalEraseTests : IDisposable
{
    // More than two steps delete.
    private const int Many = 5000;

    private static readonly byte[] Ann = Name("w-ann");
    private static readonly EraseWithRecipients EraseAnn = new(Ann, ["w/ann"]) { IsAggregate = true };

    private readonly DirectJournal _journal = new();
    private int _keys;

    public ConditionalEraseTests() => List("w-", region: "w");

    public void Dispose()
    {
        Assert.Empty(_journal.BrokenInvariants());
        _journal.Dispose();
    }

    [Fact]
    public async Task Sent_messages_survive_in_order_without_their_errors_and_reminders_go()
    {
        ReminderEdit[] sent = [Message("ann", "bob", 1), Message("ann", "bob", 2)];
        Decide("ann", [.. sent, Timer("ann", "own"), Timer("cy", "fee")]);
        _journal.Apply(Change(Timer("ann", "foreign"), Timer("anna", "kept")));
        _journal.Apply(Edit(MessageAction.Fail, sent[0]));

        await _journal.Client.EraseAsync(Ann, default);

        var left = await AllAsync();
        Assert.Equal(["kept", .. sent.Select(one => one.Reminder.Key)], left.Select(one => one.Key));
        Assert.Equal((1, "", "w-ann"), (left[1].Status!.Failures, left[1].Status!.Error, left[1].Sender));
        Assert.DoesNotMatch("[INWXx]", _journal.KindsOfKeys());
    }

    [Fact]
    public async Task The_mark_counts_the_erases_and_keeps_the_last_numbers_of_an_aggregate_only()
    {
        Decide("ann");
        Decide("ann");
        _journal.Apply(WriteOf("actor", 0, (1, 1, [])));

        await _journal.Client.EraseAsync(Ann, default);
        await _journal.Client.EraseAsync(Ann, default);
        await _journal.Client.EraseAsync(Name("actor"), default);

        Assert.Equal((4, 1, 2, 2), MarkOf("w-ann"));
        Assert.Equal((5, 1, 0, 0), MarkOf("actor"));
    }

    [Theory, InlineData(true), InlineData(false)]
    public void A_pending_message_stops_it_and_nothing_changes(bool hasEvents)
    {
        if (hasEvents) Decide("ann", Timer("ann", "own"));
        Decide("bob", Message("bob", "ann", 1));
        var before = _journal.Dump();

        var reply = _journal.Apply(EraseAnn);

        Assert.Equal(new MessagePending("w/ann", "$from/w-bob/00001", MessageObstacle.None), reply);
        Assert.Equal(before, _journal.Dump());
    }

    [Theory]
    [InlineData("parked", "is parked", "messages retry w/ann '$from/w-cy/00001'`")]
    [InlineData("w", "its class is paused", "messages resume w`")]
    [InlineData("", "all deliveries are paused", "messages resume`")]
    public async Task A_parked_or_paused_message_fails_it_at_once(string pause, string state, string command)
    {
        Decide("bob", Message("bob", "ann", 1));
        Decide("cy", Message("cy", "ann", 1));
        _journal.Apply(pause == "parked"
            ? Edit(MessageAction.Park, Message("cy", "ann", 1))
            : new PauseDeliveries(Name(pause), IsPaused: true));
        var patient = new EraseOptions
        {
            Timeout = TimeSpan.MaxValue,
            DelayAsync = (_, _) => throw new InvalidOperationException("The erase has waited."),
        };

        var refusal = await Assert.ThrowsAsync<CommandNotAppliedException>(
            () => _journal.Client.EraseAsync(Ann, default, patient));

        Assert.Contains(state, refusal.Message, StringComparison.Ordinal);
        Assert.Contains($"`raftakka-journal {command}", refusal.Message, StringComparison.Ordinal);
    }

    [Theory, InlineData(true), InlineData(false)]
    public async Task A_repeated_erase_succeeds_and_drops_nothing_even_with_force(bool hadEvents)
    {
        var forced = new EraseOptions { DropsMessages = true };
        if (hadEvents) Decide("ann");
        Decide("bob", Message("bob", "ann", 1));
        Assert.Equal(new(hadEvents, Dropped: 1), await _journal.Client.EraseAsync(Ann, default, forced));
        Decide("bob", Message("bob", "ann", 2));
        _journal.Apply(Edit(MessageAction.Park, Message("bob", "ann", 2)));

        Assert.Null(await _journal.Client.EraseAsync(Ann, default));
        Assert.Null(await _journal.Client.EraseAsync(Ann, default, forced));

        Assert.True(Assert.Single(await AllAsync()).Status!.IsParked);
    }

    [Fact]
    public async Task A_new_event_lets_messages_stop_the_erase_again()
    {
        Decide("ann");
        await _journal.Client.EraseAsync(Ann, default);
        Decide("ann");
        Decide("bob", Message("bob", "ann", 1));

        Assert.IsType<MessagePending>(_journal.Apply(EraseAnn));
    }

    [Fact]
    public async Task Many_sent_messages_can_be_handled_and_copied_between_the_steps()
    {
        foreach (var some in Enumerable.Range(0, Many).Chunk(1000))
            Decide("ann", [.. some.Select(number => Message("ann", "bob", number))]);

        _journal.Apply(EraseAnn);
        _journal.Reopen();
        Assert.Contains('W', _journal.KindsOfKeys());
        Assert.IsType<Done>(_journal.Apply(Handling("bob", Message("ann", "bob", Many - 1))));

        var between = await AllAsync();
        await _journal.Client.FinishErasesAsync([], default);
        Assert.Equal(Many - 1, between.Count(one => one is { Writer: null, Sender: "w-ann" }));
        Assert.Equal(between.Select(one => one.Key), (await AllAsync()).Select(one => one.Key));
    }

    [Theory, InlineData(false), InlineData(true)]
    public async Task Many_reminders_or_dropped_messages_go_with_the_first_step(bool areMessages)
    {
        var all = Enumerable.Range(0, 2 * Many)
            .Select(number => areMessages ? Message("bob", "ann", number) : Timer("ann", $"{number:00000}"))
            .ToList();
        foreach (var some in all.Chunk(1000)) _journal.Apply(Change(some));

        _journal.Apply(EraseAnn with { DropsMessages = areMessages });
        _journal.Reopen();

        Assert.Contains('R', _journal.KindsOfKeys());
        Assert.Empty(await AllAsync());
        Assert.IsType<MessageNotPending>(_journal.Apply(Handling("ann", all[^1])));
        Assert.Empty(((RemindersClaimed)_journal.Apply(Claim("w/", DateTimeOffset.UnixEpoch))).Positions);
        Assert.Equal(new RemindersChanged(0), _journal.Apply(Edit(MessageAction.Retry, all[^2])));

        // One that is scheduled after the erase stays, even with the key of a removed one.
        _journal.Apply(Change(all[^3]));
        await _journal.Client.FinishErasesAsync([], default);
        Assert.Equal(all[^3].Reminder.Key, Assert.Single(await AllAsync()).Key);
        Assert.DoesNotContain('x', _journal.KindsOfKeys());
    }

    [Fact]
    public async Task A_decision_erases_its_id_and_keeps_the_messages_from_and_to_it()
    {
        Decide("ann", Timer("ann", "own"));
        Decide("bob", Message("bob", "ann", 1), Message("bob", "ann", 2));
        var write = Handling("ann", Message("bob", "ann", 1), Message("ann", "cy", 1));

        Assert.IsType<Done>(_journal.Apply(new StoreAndErase(write, "w/ann")));

        Assert.Equal(["$from/w-bob/00002", "$from/w-ann/00001"], (await AllAsync()).Select(one => one.Key));
        Assert.Equal((4, 1, 2, 2), MarkOf("w-ann"));
    }

    [Fact]
    public void A_decision_that_is_refused_erases_nothing()
    {
        Decide("ann", Timer("ann", "own"));
        var before = _journal.Dump();

        var reply = _journal.Apply(new StoreAndErase(Handling("ann", Message("bob", "ann", 1)), "w/ann"));

        Assert.IsType<MessageNotPending>(reply);
        Assert.Equal(before, _journal.Dump());
    }

    [Fact]
    public async Task The_command_of_release_0_8_keeps_sent_messages_and_the_last_numbers()
    {
        Decide("ann", Message("ann", "bob", 1));

        Assert.Equal(new EraseContinues(HasRemovedId: true), _journal.Apply(new EraseId(Ann)));

        Assert.Equal("w/bob", Assert.Single(await AllAsync()).Recipient);
        Assert.Equal((2, 1, 1, 1), MarkOf("w-ann"));
    }

    [Fact]
    public async Task An_erase_that_waits_across_the_adoption_of_the_level_follows_the_new_rules()
    {
        using var upgraded = new DirectJournal();
        upgraded.Apply(With(WriteOf("w-ann", 0, (1, 1, [])), Message("ann", "bob", 1)));
        var waits = 0;
        var options = new EraseOptions
        {
            Aggregate = "w/ann",
            Timeout = TimeSpan.MaxValue,
            DelayAsync = (_, _) =>
            {
                Assert.Equal(1, ++waits);
                return Task.FromResult(upgraded.Apply(new AdoptCatalog()));
            },
        };

        await upgraded.Client.EraseAsync(Ann, default, options);

        Assert.Equal(1, waits);
        Assert.Single(await ListAsync(upgraded.Client.ListRemindersAsync([], long.MaxValue, default)));
    }

    [Theory]
    [InlineData("the request has format 8, and this server knows 7: upgrade the servers", true)]
    [InlineData("the catalog's entry aggregate/w names no aggregate", false)]
    public async Task Only_a_server_that_lacks_the_query_for_recipients_gets_the_earlier_erase(
        string reason, bool isErased)
    {
        _journal.Apply(WriteOf("actor", 0, (1, 1, [])));
        _journal.BeforeQuery = () =>
        {
            _journal.BeforeQuery = null;
            throw new QueryFailedException(reason) { IsFinal = true };
        };

        var failure = await Record.ExceptionAsync(() => _journal.Client.EraseAsync(Name("actor"), default));

        Assert.Equal((isErased, isErased ? null : reason), (MarkOf("actor").Offset > 0, failure?.Message));
    }

    [Fact]
    public async Task An_aggregate_that_the_catalog_lacks_needs_its_recipient()
    {
        using var fields = new Packer();
        new StoredDecision(Command(), Events: default, Edits: default, Trace: default).WriteTo(fields);
        var write = new StoreDecisions(Name("x-1"), Revision: 0, Highest: 0, fields.ToArray())
        {
            Retention = TimeSpan.TicksPerDay,
        };
        _journal.Apply(write);

        var refusal = await Assert.ThrowsAsync<CommandNotAppliedException>(
            () => _journal.Client.EraseAsync(write.Id.ToArray(), default));

        Assert.Contains("--recipient CLASS/ID", refusal.Message);
        Assert.Equal(0, MarkOf("x-1").Offset);
    }

    [Fact]
    public async Task A_repetition_counts_an_erase_of_release_0_8_once()
    {
        using var upgraded = new DirectJournal();
        upgraded.Apply(WriteOf("w-ann", 0, (1, 1, [])));
        upgraded.Apply(new EraseId(Ann));

        upgraded.Apply(EraseAnn);
        upgraded.Apply(EraseAnn);

        using var view = upgraded.OpenView();
        Assert.Equal(1, EraseMarks.Find(view, Ann).Erases);
    }

    [Theory]
    [InlineData("w-ann", "v/ann w/ann"), InlineData("w-line-7", "lines/7")]
    [InlineData("w-", ""), InlineData("old-1", ""), InlineData("new-1", "taken/1")]
    public async Task The_catalog_gives_an_id_the_regions_of_its_longest_prefix(string id, string expected)
    {
        List("w-line-", region: "lines");
        List("w-", region: "unused");
        List("w-", region: "v");
        _journal.Apply(Change(Timer("bob", "fee")));
        List("old-", region: "taken");
        List("new-", region: "taken");

        var recipients = await _journal.Client.QueryAsync(new FindRecipients(Name(id)), default);

        Assert.Equal(expected, string.Join(' ', recipients!));
    }

    [Fact]
    public async Task A_limited_role_needs_the_recipient_and_then_meets_the_same_rules()
    {
        Decide("ann", Message("ann", "cy", 1));
        Decide("bob", Message("bob", "ann", 1));

        await Assert.ThrowsAsync<NotPermittedException>(() => As("w-ann").EraseAsync(Ann, default));
        await Assert.ThrowsAsync<CommandNotAppliedException>(
            () => As("w-ann", "w/ann").EraseAsync(Ann, default));
        await As("w-ann", "w/ann").EraseAsync(Ann, default, new() { DropsMessages = true });

        Assert.Equal("w/cy", Assert.Single(await AllAsync()).Recipient);
        Assert.False(new JournalPolicy()
            .IsWithin(new StoreAndErase(Decision("ann", Command(), []), "w/ann").Encode(), "w-ann"u8));
    }

    [Theory]
    [InlineData("order-42", "orders/42"), InlineData("order-a-b/c", "orders/a-b/c")]
    [InlineData("line-item-7", "line-items/7"), InlineData("box-1", "boxes/1")]
    [InlineData("delivery-1", "deliveries/1"), InlineData("wallet-ann", "wallet/ann")]
    public async Task An_entity_with_a_matching_name_and_reminders_must_be_named(string id, string entity)
    {
        _journal.Apply(WriteOf(id, 0, (1, 1, [])));
        _journal.Apply(Change(Due(entity, "key", DateTimeOffset.UnixEpoch)));

        var refusal = await Assert.ThrowsAsync<CommandNotAppliedException>(
            () => _journal.Client.EraseAsync(Name(id), default));
        await _journal.Client.EraseAsync(Name(id), default, new() { Named = new(_journal.Client, entity) });

        Assert.Contains($"'{entity}' has reminders", refusal.Message, StringComparison.Ordinal);
        Assert.Empty(await AllAsync());
    }

    [Theory]
    [InlineData("invoices/42", 1), InlineData("orders/420", 1), InlineData("orders", 1)]
    [InlineData("order-42", 0)]
    public async Task Of_other_recipients_only_an_actor_with_the_id_as_its_name_loses_reminders(
        string recipient, int left)
    {
        _journal.Apply(With(
            WriteOf("order-42", 0, (1, 1, [])), Due("orders/42", "own", DateTimeOffset.UnixEpoch)));
        _journal.Apply(Change(Due(recipient, "key", DateTimeOffset.UnixEpoch)));

        await _journal.Client.EraseAsync(Name("order-42"), default);

        Assert.Equal(left, (await AllAsync()).Count);
    }

    [Fact]
    public async Task A_recipient_in_another_journal_loses_its_reminders_but_no_message()
    {
        using var events = new DirectJournal();
        var options = new EraseOptions { Named = new(_journal.Client, "w/ann") };
        events.Apply(WriteOf("actor", 0, (1, 1, [])));
        _journal.Apply(Change(Timer("ann", "fee"), Message("bob", "ann", 1)));

        await Assert.ThrowsAsync<CommandNotAppliedException>(
            () => events.Client.EraseAsync(Name("actor"), default, options));
        _journal.Apply(Edit(MessageAction.Drop, Message("bob", "ann", 1)));

        Assert.True((await events.Client.EraseAsync(Name("actor"), default, options))!.HasRemovedId);
        Assert.Empty(await AllAsync());
    }

    [Fact]
    public void The_temporary_journal_of_an_inspection_refuses_it() =>
        Assert.NotNull(TemporaryJournal.RefusalOf(EraseAnn));

    private static ReminderEdit Timer(string to, string key) => Due($"w/{to}", key, DateTimeOffset.UnixEpoch);

    private static ReminderEdit Message(string from, string to, int number) =>
        Timer(to, $"$from/w-{from}/{number:00000}");

    private void List(string prefix, string region) => _journal.Apply(new ChangeCatalog(CatalogEntry.Encode([
        CatalogValues.EntryOf($"aggregate/{prefix}{region}", new { IdPrefix = prefix, Region = region }),
    ])));

    private DecidedCommand Command() => new(new($"{_keys++}"), Name("print"), Name("answer"));

    private void Decide(string id, params ReminderEdit[] edits) =>
        Assert.IsType<Done>(_journal.Apply(Decision(id, Command(), edits)));

    private StoreDecisions Handling(string id, ReminderEdit message, params ReminderEdit[] edits) =>
        Decision(id, new HandledMessage(message.Reminder), edits);

    // Each decision has one event.
    private StoreDecisions Decision(string id, DecisionCause cause, ReminderEdit[] edits)
    {
        using var view = _journal.OpenView();
        var query = new ReadOutcomes(Name($"w-{id}"), []) { WithNumbering = true };
        var status = DecisionReads.StatusOf(query, view, Counters.Read(view));
        var write = WriteOf($"w-{id}", 0, (Math.Max(status.Highest, status.Numbering.Floor) + 1, 1, []));
        using var fields = new Packer();
        new StoredDecision(cause, write.Events, ReminderEdit.Encode(edits), Trace: default).WriteTo(fields);
        return new(write.Id, status.Revision, status.Highest, fields.ToArray())
        {
            KnownOffset = status.Gaps.LastOffset,
            Floor = status.Numbering.Floor,
            Retention = TimeSpan.TicksPerDay,
        };
    }

    private (long Offset, long Erases, long Revision, long SequenceNr) MarkOf(string id)
    {
        using var view = _journal.OpenView();
        var mark = EraseMarks.Find(view, Name(id));
        return (mark.Offset, mark.Erases, mark.Revision, mark.SequenceNr);
    }

    private Task<List<StoredReminder>> AllAsync() =>
        ListAsync(_journal.Client.ListRemindersAsync([], long.MaxValue, default));

    private JournalClient As(params string[] keys) => new(new LimitedRole(_journal, [.. keys.Select(Name)]));

    private sealed class LimitedRole(IRaftClient raft, byte[][] keys) : IRaftClient
    {
        public Task<ReadOnlyMemory<byte>> ExecuteAsync(
            ReadOnlyMemory<byte> command, TimeSpan? timeout, CancellationToken cancellationToken) =>
            raft.ExecuteAsync(Permitted(command), timeout, cancellationToken);

        public Task<ReadOnlyMemory<byte>> QueryAsync(
            ReadOnlyMemory<byte> query, ReadConsistency consistency, TimeSpan? timeout,
            CancellationToken cancellationToken) =>
            raft.QueryAsync(Permitted(query), consistency, timeout, cancellationToken);

        private ReadOnlyMemory<byte> Permitted(ReadOnlyMemory<byte> request) =>
            new JournalPolicy().IsWithinAny(request.Span, keys)
                ? request
                : throw new NotPermittedException("The role lacks that key.");
    }
}
