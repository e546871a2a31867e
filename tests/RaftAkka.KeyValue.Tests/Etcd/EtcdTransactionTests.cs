using RaftAkka.KeyValue.Etcd;

namespace RaftAkka.KeyValue.Tests.Etcd;

public sealed class EtcdTransactionTests : EtcdStory
{
    [Fact]
    public async Task A_put_returns_the_previous_entry_if_asked()
    {
        Assert.Null((await Etcd.PutAsync(Put("k", "1") with { WithPrevious = true }, default)).Previous);
        Assert.Null((await Etcd.PutAsync(Put("k", "2"), default)).Previous);

        var previous = (await Etcd.PutAsync(Put("k", "3") with { WithPrevious = true }, default)).Previous!;

        Assert.Equal(("k", "2", 3), (previous.KeyText, previous.ValueText, previous.ModRevision));
    }

    [Fact]
    public async Task A_put_can_keep_the_value_or_the_lease()
    {
        var lease = Store.Grant(7, seconds: 10);
        Store.Put("k", "old", lease);

        await Etcd.PutAsync(Put("k", "new") with { KeepsLease = true }, default);
        Assert.Equal(("new", lease), (Store.Get("k")!.ValueText, Store.Get("k")!.Lease));

        await Etcd.PutAsync(Put("k") with { KeepsValue = true }, default);
        Assert.Equal(("new", LeaseId.None), (Store.Get("k")!.ValueText, Store.Get("k")!.Lease));
    }

    [Theory]
    [InlineData(true, false), InlineData(false, true)]
    public async Task Keeping_a_part_of_an_absent_key_refuses_the_whole_transaction(bool value, bool lease)
    {
        await FailsAsync(
            EtcdError.KeyNotFound,
            RunAsync(Put("a"), Put("b") with { KeepsValue = value, KeepsLease = lease }));

        Assert.Null(Store.Get("a"));
    }

    [Fact]
    public async Task A_put_that_keeps_the_value_makes_no_room_for_another_one()
    {
        Store.Put("a", Text(100));
        Store.Apply(Request.Configure(new KeyValueSettings { StoreBytesMax = 150 }));

        await FailsAsync(
            EtcdError.StoreFull, RunAsync(Put("a") with { KeepsValue = true }, Put("b", Text(90))));
    }

    [Fact]
    public async Task A_transaction_reads_earlier_revisions_beside_its_own_changes()
    {
        Store.Put("k", "1");
        Store.Put("k", "2");

        var result = await RunAsync(Get(0), Put("k", "3"), Get(2), Get(3), Get(0));

        Assert.Equal(
            [("2", 3L), ("1", 4L), ("2", 4L), ("3", 4L)],
            result.Results.OfType<RangeResult>().Select(range => (range.Entry!.ValueText, range.Revision)));
    }

    [Theory]
    [InlineData(2, EtcdError.Compacted), InlineData(4, EtcdError.FutureRevision)]
    internal async Task A_revision_that_cannot_be_read_refuses_the_whole_transaction(
        long revision, EtcdError error)
    {
        Store.PutEach(["a", "b"]);
        await Etcd.CompactAsync(3, default);

        await FailsAsync(error, RunAsync(Put("k"), Get(revision)));

        Assert.Null(Store.Get("k"));
        await Etcd.TransactAsync(
            new Transaction { Then = [Put("k")], Else = [Get(revision)] }, Reads, default);
    }

    [Fact]
    public async Task Only_a_query_reads_the_history_from_before_the_opening()
    {
        var store = new Store();
        store.PutEach(["k", "k"]);
        var etcd = new EtcdStore(new StoreClient(store));
        await etcd.OpenAsync(default);

        // A server that started from a snapshot of format 1 would not have it.
        await FailsAsync(
            EtcdError.Compacted, etcd.TransactAsync(new() { Then = [Put("l"), Get(1)] }, Reads, default));

        var result = await etcd.TransactAsync(new() { Then = [Get(1)] }, Reads, default);
        Assert.Equal(1, Assert.IsType<RangeResult>(result.Results[0]).Entry!.Version);
    }

    [Fact]
    public async Task Nested_transactions_count_along_each_path()
    {
        Assert.Equal(2, (await RunAsync(Gets(126), Gets(126))).Results.Count);

        await FailsAsync(EtcdError.TooManyOperations, RunAsync(Gets(126), Gets(127)));
    }

    [Fact]
    public async Task A_server_refuses_more_than_4096_operations_in_all()
    {
        var transaction = new Transaction { Then = [.. Enumerable.Repeat(Gets(63), 64)] };
        await Etcd.TransactAsync(transaction, Reads, default);

        var more = Request.Transact(transaction with { Else = [Put("k")] }, Dialect.Etcd);
        Assert.Equal(ReplyStatus.TooManyOperations, ReplyReader.Status(Store.Apply(more, level: 1)));
    }

    [Fact]
    public void The_largest_result_of_a_long_transaction_fits_and_one_more_operation_is_refused()
    {
        var (lease, count) = (Store.Grant(7, seconds: 10), EtcdLimits.LongOperationsMax);
        var puts = Enumerable.Range(0, count)
            .Select(key => new Operation.PutOperation(BitConverter.GetBytes(key), new byte[9], lease));
        Transaction transaction = new() { Then = [.. puts.Select(put => put with { WithPrevious = true })] };
        Store.Apply(Request.Transact(transaction, Dialect.LongEtcd), level: 2);

        var reply = Store.Apply(Request.Transact(transaction, Dialect.LongEtcd), level: 2);

        Assert.Equal(count, ReplyReader.Transaction(reply)!.Results.Count);
        Assert.InRange(reply.Length, 0, IStateMachine.ResultBytesMax);
        var more = Request.Transact(transaction with { Else = [Put("k")] }, Dialect.LongEtcd);
        Assert.Equal(ReplyStatus.TooManyOperations, ReplyReader.Status(Store.Apply(more, level: 2)));
    }

    [Fact]
    public async Task A_key_has_up_to_60_KiB_also_with_the_largest_value()
    {
        var key = Text(EtcdLimits.KeyBytesMax);
        await Etcd.PutAsync(Put(key, Text(KeyValueLimits.ValueBytesMax)), default);

        Assert.Equal(key, (await RangeAsync(new RangeQuery(key))).Entry!.KeyText);
        Assert.Equal(key, (await FirstAsync(new WatchQuery(key) { From = 2 })).Changes[0].KeyText);
        Assert.Equal(1, (await Etcd.DeleteAsync(new Operation.DeleteOperation(key), default)).Deleted);
        await FailsAsync(EtcdError.KeyTooLong, Etcd.PutAsync(Put(key + "k"), default));
        await FailsAsync(EtcdError.KeyTooLong, RangeAsync(new RangeQuery(Text(70_000))));
    }

    [Fact]
    public async Task Native_clients_list_long_keys()
    {
        string[] keys = [Text(2_000), Text(2_001), Text(2_002)];
        foreach (var key in keys) await Etcd.PutAsync(Put(key, Text(300_000)), default);
        var native = new KeyValueClient(Client);

        Assert.Equal(keys, (await native.ListAsync("v").ToListAsync()).Select(entry => entry.KeyText));
        Assert.Equal(keys, (await native.ListAsync(All).ToListAsync()).Select(entry => entry.KeyText));
    }

    [Fact]
    public void The_policy_knows_the_keys_and_the_roles_of_all_new_requests()
    {
        var policy = new KeyValuePolicy();
        Operation[] outside =
        [
            Put("b") with { WithPrevious = true },
            new Operation.DeleteOperation(KeyRange.From("a")) { WithPrevious = true },
            Operation.Range(new RangeQuery("b") { Revision = 1 }),
        ];

        Assert.All(outside, operation => Assert.False(policy.IsWithin(Nested(operation), "a"u8)));
        Assert.True(policy.IsWithin(Nested(Put("a") with { WithPrevious = true }), "a"u8));
        Assert.False(policy.IsWithin(Request.Hash(0), "a"u8));
        Assert.False(policy.IsWithin(Request.Leasing(new RenewLeases([]), [], Dialect.Etcd), "a"u8));
        Assert.True(policy.NeedsAdmin(Request.Compact(1, Dialect.Etcd)));

        static byte[] Nested(Operation operation) =>
            Request.Transact(new() { Else = [Operation.Run(new() { Then = [operation] })] }, Dialect.Etcd);
    }

    private static Operation Get(long revision) =>
        Operation.Range(new RangeQuery("k") { Revision = revision });

    private static Operation Gets(int count) =>
        Operation.Run(new Transaction { Then = [.. Enumerable.Repeat(Get(0), count)] });
}
