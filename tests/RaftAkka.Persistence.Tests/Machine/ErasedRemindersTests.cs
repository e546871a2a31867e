using RaftAkka.Client;
using RaftAkka.Persistence.Calls;
using RaftAkka.Protocol;
using static RaftAkka.Persistence.Tests.Machine.DirectJournal;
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
    public async Task The_reminders_of_the_entity_go(string id, string recipient)
    {
        Store(id, recipient);

        await _journal.Client.EraseAsync(Name(id), default);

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

        await _journal.Client.EraseAsync(Name(id), default);

        Assert.Equal([recipient], await RecipientsAsync());
    }

    [Theory]
    [InlineData("orders/42")]
    [InlineData("orders-42")]
    public async Task They_stay_if_another_id_names_the_entity_literally(string owner)
    {
        Store("order-42", "orders/42");
        _journal.Apply(WriteOf(owner, 0, (1, 1, [])));

        await _journal.Client.EraseAsync(Name("order-42"), default);

        Assert.Equal(["orders/42"], await RecipientsAsync());
    }

    // The entity has got a new persistence id, and its earlier one is erased.
    [Theory]
    [InlineData("order-v2-42", 2)]
    [InlineData("order-42-v2", 2)]
    [InlineData("Order|42", 2)]
    [InlineData("42", 2)]
    [InlineData("Order42", 2)]
    [InlineData("shop-142-order-42", 2)]
    [InlineData("customer-ann", 0)]
    [InlineData("customer-1742", 0)]
    [InlineData("customer-420", 0)]
    public async Task They_all_stay_if_another_id_that_may_be_the_entitys_has_scheduled_one(
        string writer, int left)
    {
        Store("order-42", "orders/42");
        var deadline = Due("orders/42", "own", DateTimeOffset.UnixEpoch);
        _journal.Apply(With(WriteOf(writer, 0, (1, 1, [])), deadline));

        await _journal.Client.EraseAsync(Name("order-42"), default);

        Assert.Equal(left, (await RecipientsAsync()).Count);
    }

    [Fact]
    public async Task They_all_go_if_the_id_has_scheduled_one_itself()
    {
        Store("order-42", "orders/42");
        var deadline = Due("orders/42", "own", DateTimeOffset.UnixEpoch);
        _journal.Apply(With(WriteOf("order-42", 1, (2, 1, [])), deadline));

        await _journal.Client.EraseAsync(Name("order-42"), default);

        Assert.Empty(await RecipientsAsync());
    }

    [Fact]
    public async Task They_stay_if_the_id_has_never_existed()
    {
        Store("purchase-42", "orders/42");

        await _journal.Client.EraseAsync(Name("order-42"), default);

        Assert.Equal(["orders/42"], await RecipientsAsync());
    }

    [Theory]
    [InlineData("order-", 1)]
    [InlineData("order- orders/", 0)]
    public async Task A_limited_role_erases_its_id_and_the_reminders_that_it_covers(string keys, int left)
    {
        Store("order-4-2", "orders/4-2");
        var client = new JournalClient(new LimitedRole(_journal, [.. keys.Split(' ').Select(Name)]));

        Assert.True((await client.EraseAsync(Name("order-4-2"), default))!.HasRemovedId);

        Assert.Equal(left, (await RecipientsAsync()).Count);
    }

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
