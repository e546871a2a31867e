using RaftAkka.Client;
using RaftAkka.JournalTesting;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Decisions;
using RaftAkka.Persistence.Formats;
using RaftAkka.Protocol;
using static RaftAkka.JournalTesting.DirectJournal;
using static RaftAkka.Persistence.Tests.Machine.ReminderStateTests;

namespace RaftAkka.Persistence.Tests.Machine;

/// <summary>Which reminders go with an id, although its writes have not scheduled them.</summary>
public sealed class ErasedRemindersTests : IDisposable
{
    private readonly DirectJournal _journal = new();

    public void Dispose() => _journal.Dispose();

    [Theory]
    [InlineData("order-42", "orders/42")]
    [InlineData("order-a-b/c", "orders/a-b/c")]
    [InlineData("line-item-7", "line-items/7")]
    [InlineData("box-1", "boxes/1")]
    [InlineData("batch-1", "batches/1")]
    [InlineData("delivery-1", "deliveries/1")]
    [InlineData("day-1", "days/1")]
    public async Task The_reminders_of_the_entity_that_confirms_the_id_go(string id, string recipient)
    {
        Store(id, recipient);

        await EraseAsync(id, told: id);

        Assert.Empty(await RecipientsAsync());
    }

    [Theory]
    [InlineData("order-42", "invoices/42")]
    [InlineData("order-42", "orders/4")]
    [InlineData("order-42", "orders/420")]
    [InlineData("order-42", "orders/order-42")]
    [InlineData("order-42", "orders")]
    [InlineData("pre-order-42", "orders/42")]
    [InlineData("order-a-42", "orders/42")]
    [InlineData("orders/a-42", "orders/as/42")]
    public async Task The_reminders_of_another_entity_stay(string id, string recipient)
    {
        Store(id, recipient);

        await EraseAsync(id, told: id);

        Assert.Equal([recipient], await RecipientsAsync());
    }

    // The entity has got a new persistence id, or has always had another one.
    [Theory]
    [InlineData("order-v2-42")]
    [InlineData("Order-42")]
    [InlineData("account-42")]
    public async Task They_stay_without_a_report_if_the_entity_tells_another_id(string told)
    {
        Store("order-42", "orders/42");

        var reminders = await EraseAsync("order-42", told);

        Assert.Equal(["orders/42"], await RecipientsAsync());
        Assert.Empty(reminders.Kept);
    }

    [Theory]
    [InlineData("orders-42")]
    [InlineData("payment-42")]
    public async Task They_all_go_with_the_confirmed_id_whoever_has_scheduled_them(string writer)
    {
        Store("order-42", "orders/42");
        var deadline = Due("orders/42", "other", DateTimeOffset.UnixEpoch);
        _journal.Apply(With(WriteOf(writer, 0, (1, 1, [])), deadline));

        await EraseAsync("order-42", told: "order-42");

        Assert.Empty(await RecipientsAsync());
    }

    [Fact]
    public async Task Without_an_answer_only_the_ids_own_go_and_the_others_are_reported()
    {
        Store("order-42", "orders/42");
        var deadline = Due("orders/42", "own", DateTimeOffset.UnixEpoch);
        _journal.Apply(With(WriteOf("order-42", 1, (2, 1, [])), deadline));

        var reminders = await EraseAsync("order-42", told: null);

        Assert.Equal(["orders/42"], await RecipientsAsync());
        Assert.Equal("the reminder 'key' of 'orders/42'", $"{Assert.Single(reminders.Kept)}");
    }

    // A process that has not added the aggregate, such as the tool, cannot know that this recipient owns the
    // id. It must not cancel on a guess, so it reports.
    [Theory]
    [InlineData("wallet-ann", "wallet/ann")]
    [InlineData("wallet-a-b", "wallet/a-b")]
    [InlineData("bank-account-7", "bank-account/7")]
    public async Task Those_to_an_aggregates_default_recipient_are_reported(string id, string recipient)
    {
        Store(id, recipient);

        var reminders = await EraseAsync(id, told: id);

        Assert.Equal([recipient], await RecipientsAsync());
        Assert.Equal($"the reminder 'key' of '{recipient}'", $"{Assert.Single(reminders.Kept)}");
    }

    [Theory]
    [InlineData("wallet/ann"), InlineData("wallets/ann")]
    public async Task The_tool_reports_the_first_message_to_an_id_that_has_stored_nothing(string recipient)
    {
        Store("sender", recipient);
        var reminders = new ErasedReminders(_journal.Client, Name("wallet-ann"));

        Assert.Null(await _journal.Client.EraseAsync(Name("wallet-ann"), default, reminders));

        Assert.Equal($"the reminder 'key' of '{recipient}'", $"{Assert.Single(reminders.Kept)}");
    }

    [Fact]
    public async Task They_stay_if_the_id_has_never_existed()
    {
        Store("purchase-42", "orders/42");

        await EraseAsync("order-42", told: "order-42");

        Assert.Equal(["orders/42"], await RecipientsAsync());
    }

    [Theory]
    [InlineData("order-", 1)]
    [InlineData("order- orders/", 0)]
    public async Task A_limited_role_erases_its_id_and_the_reminders_that_it_covers(string keys, int left)
    {
        Store("order-4-2", "orders/4-2");
        var client = new JournalClient(new LimitedRole(_journal, [.. keys.Split(' ').Select(Name)]));
        var reminders = Asking(client, "order-4-2", told: "order-4-2");

        Assert.True((await client.EraseAsync(Name("order-4-2"), default, reminders))!.HasRemovedId);

        Assert.Equal(left, (await RecipientsAsync()).Count);
    }

    [Fact]
    public async Task The_warning_counts_each_dropped_message_once_and_names_the_first_hundred()
    {
        Send("bob", ("w/ann", "$from/bob/1"), ("w/cy", "$from/bob/2"));
        var toBob = Enumerable.Range(0, 100).Select(n => ("w/bob", $"$from/ann/{n:00}"));
        Send("ann", [.. toBob, ("w/ann", "$from/ann/a")]);
        _journal.Apply(Change(Due("w/ann", "fee", DateTimeOffset.UnixEpoch)));
        var reminders = new ErasedReminders(_journal.Client, Name("ann"))
        {
            Named = new(_journal.Client, "w/ann"),
        };

        await _journal.Client.EraseAsync(Name("ann"), default, reminders);

        Assert.StartsWith(
            "The erase of 'ann' drops 102 pending messages: '$from/ann/a' to 'w/ann', '$from/bob/1' to "
            + "'w/ann', '$from/ann/00' to 'w/bob', ", reminders.Dropped.Warning);
        Assert.EndsWith("'$from/ann/97' to 'w/bob' and 2 more.", reminders.Dropped.Warning);
        Assert.Equal(["w/cy"], await RecipientsAsync());
    }

    [Fact]
    public async Task No_warning_names_timers_or_the_messages_that_stay()
    {
        Send("bob", ("w/ann", "$from/bob/1"));
        Send("ann", ("w/ann", "fee"));

        Assert.Null((await EraseAsync("ann", told: null)).Dropped.Warning);
    }

    [Theory, InlineData(true), InlineData(false)]
    public async Task A_limited_role_gets_a_general_warning_only_for_an_aggregate(bool isAggregate)
    {
        var write = WriteOf("ann", 0, (1, 1, []));
        using var decision = new Packer();
        new StoredDecision(new DecidedCommand(new("k"), Name("p"), Name("a")), write.Events, default, default)
            .WriteTo(decision);
        _journal.Apply(
            isAggregate ? new StoreDecisions(write.Id, 0, 0, decision.ToArray()) { Retention = 1 } : write);
        var client = new JournalClient(new LimitedRole(_journal, [Name("ann")]));
        var reminders = Asking(client, "ann", told: null);

        Assert.True((await client.EraseAsync(Name("ann"), default, reminders))!.HasRemovedId);

        const string General = "The erase of 'ann' drops any pending messages that this aggregate has sent. "
            + "They cannot be listed, because this client's role may not read all ids.";
        Assert.Equal(isAggregate ? General : null, reminders.Dropped.Warning);
    }

    private static ErasedReminders Asking(JournalClient client, string id, string? told) =>
        new(client, Name(id)) { AskEntity = (_, _) => Task.FromResult(told) };

    private async Task<ErasedReminders> EraseAsync(string id, string? told)
    {
        var reminders = Asking(_journal.Client, id, told);
        await _journal.Client.EraseAsync(Name(id), default, reminders);
        return reminders;
    }

    private void Send(string id, params (string Recipient, string Key)[] messages) => _journal.Apply(With(
        WriteOf(id, 0, (1, 1, [])),
        [.. messages.Select(one => Due(one.Recipient, one.Key, DateTimeOffset.UnixEpoch))]));

    private void Store(string id, string recipient)
    {
        _journal.Apply(WriteOf(id, 0, (1, 1, [])));
        _journal.Apply(Change(Due(recipient, "key", DateTimeOffset.UnixEpoch)));
    }

    private async Task<List<string>> RecipientsAsync() =>
        (await ListAsync(_journal.Client.ListRemindersAsync([], 9, default)))
            .ConvertAll(one => one.Recipient);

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
