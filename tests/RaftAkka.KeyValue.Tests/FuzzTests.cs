using RaftAkka.Testing;

namespace RaftAkka.KeyValue.Tests;

/// <summary>
/// Malformed commands and queries. A state machine that threw on them would stop every server.
/// </summary>
public sealed class FuzzTests
{
    private static readonly Transaction AnyTransaction = new()
    {
        If = [Condition.HasValue("key", "value"), Condition.Unchanged(KeyRange.Prefix("k"), 1)],
        Then = [Operation.Put("key", "new"), Operation.Get("key"), Operation.Delete(KeyRange.Between("l", "m"))],
        Else = [Operation.Run(new Transaction { Then = [Operation.Put("other", "1")] })],
    };

    private static readonly byte[][] Commands =
    [
        Request.Put("key"u8, "value"u8),
        Request.Delete("key"u8),
        Request.SwapIfValue("key"u8, "old"u8, "new"u8),
        Request.SwapIfAbsent("key"u8, "new"u8),
        Request.SwapIfRevision("key"u8, 7, "new"u8),
        Request.Transact(AnyTransaction),
        Request.Compact(1),
        Request.Compact(2, Dialect.Etcd),
        Request.Transact(
            AnyTransaction with
            {
                Else =
                [
                    new Operation.PutOperation("key"u8.ToArray(), default, default) { WithPrevious = true, KeepsValue = true },
                    new Operation.DeleteOperation(KeyRange.Prefix("o")) { WithPrevious = true },
                    Operation.Range(new RangeQuery("key") { Revision = 1 }),
                ],
            },
            Dialect.Etcd),
        Request.Configure(new KeyValueSettings { HistoryRevisions = 5 }),
    ];

    private static readonly byte[][] Queries =
    [
        Request.Get("key"u8),
        Request.List("k"u8, "key"u8, 10),
        Request.ReadRange(new RangeQuery(KeyRange.Prefix("k")) { Revision = 1, MinModRevision = 1 }),
        Request.Transact(new Transaction { Then = [Operation.Get("key")] }),
        Request.Status(),
        Request.Hash(1),
        Request.Watching(new(new WatchQuery(KeyRange.Prefix("k")) { WithPrevious = true }, new WatchCursor(0))),
    ];

    private static readonly byte[][] Requests = [.. Commands, .. Queries];

    private static readonly byte[] NoBytes = [];

    public static TheoryData<string> MalformedRequests => new()
    {
        "",
        "01",
        "0001",                         // No such format version
        "0201016B00000000",             // a later one
        "0100016B0000",                 // no operation
        "011F016B0000",                 // one that does not exist
        "010101006B",                   // a put without a value
        "010101006B02000000AA",         // a value shorter than its length
        "010101006BFFFFFFFF",           // the longest length
        "0101FFFF",                     // a key shorter than its length
        "010201006B00",                 // a byte too many
        "010301006B0200000000",         // a flag that is neither 0 nor 1
    };

    [Theory]
    [MemberData(nameof(MalformedRequests))]
    public void A_malformed_request_gets_a_result_and_changes_nothing(string hex)
    {
        var store = new Store();

        Assert.Equal(ReplyStatus.Malformed, store.StatusOf(Convert.FromHexString(hex)));
        Assert.Equal(ReplyStatus.Malformed, store.StatusOfQuery(Convert.FromHexString(hex)));
        Assert.Equal(0, store.Machine.Revision);
    }

    [Fact]
    public void A_query_is_malformed_as_a_command_and_the_reverse()
    {
        var store = new Store();

        Assert.Equal(ReplyStatus.Malformed, store.StatusOf(Request.Get("k"u8)));
        Assert.Equal(ReplyStatus.Malformed, store.StatusOf(Request.List("k"u8, [], 1)));
        Assert.Equal(ReplyStatus.Malformed, store.StatusOfQuery(Request.Put("k"u8, "v"u8)));
        Assert.Equal(ReplyStatus.Malformed, store.StatusOfQuery(Request.Delete("k"u8)));
    }

    [Fact]
    public void A_truncated_request_is_malformed()
    {
        var store = new Store();

        Assert.All(Requests.SelectMany(Corrupted.CutShort), part =>
        {
            Assert.Equal(ReplyStatus.Malformed, store.StatusOf(part));
            Assert.Equal(ReplyStatus.Malformed, store.StatusOfQuery(part));
        });
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void Damaged_requests_get_the_same_result_on_every_replica(int seed)
    {
        var random = new Random(seed);
        var (store, replica) = (new Store(), new Store());
        for (var i = 0; i < 50_000; i++)
        {
            var bytes = Damaged(random, Requests[random.Next(Requests.Length)]);

            var result = store.Apply(bytes, Request.FeatureLevelMax);
            Assert.NotNull(ReplyReader.Status(result));
            Assert.Equal(result.Span, replica.Apply(bytes, Request.FeatureLevelMax).Span);
            Assert.NotNull(ReplyReader.Status(store.Machine.Query(bytes)));
            using var poll = store.Machine.BeginPoll(bytes, () => { });
            if (poll?.TryAnswer(out _) == false) Assert.NotNull(ReplyReader.Status(poll.Answer()));
        }

        Assert.Equal(store.Machine.Digest(), replica.Machine.Digest());
    }

    [Theory]
    [InlineData(3)]
    public void A_client_survives_damaged_results(int seed)
    {
        var random = new Random(seed);
        var store = new Store();
        store.Put("key", "value");
        byte[][] replies =
        [
            .. Commands.Select(request => store.Apply(request, Request.FeatureLevelMax).ToArray()),
            .. Queries.Select(request => store.Machine.Query(request).ToArray()),
        ];

        for (var i = 0; i < 50_000; i++)
        {
            var bytes = Damaged(random, replies[random.Next(replies.Length)]);

            _ = ReplyReader.Status(bytes);
            _ = ReplyReader.Put(bytes);
            _ = ReplyReader.Delete(bytes);
            _ = ReplyReader.Swap(bytes);
            _ = ReplyReader.TryGet(NoBytes, bytes, out _);
            _ = ReplyReader.List(bytes);
            _ = ReplyReader.Range(bytes);
            _ = ReplyReader.Transaction(bytes);
            _ = ReplyReader.StoreStatus(bytes);
            _ = ReplyReader.Watch(bytes);
        }
    }

    private static byte[] Damaged(Random random, byte[] bytes)
    {
        var damaged = bytes.ToArray();
        switch (random.Next(4))
        {
            case 0:
                random.NextBytes(damaged);
                return damaged;
            case 1:
                return damaged[..random.Next(damaged.Length)];
            default:
                for (var flips = 1 + random.Next(3); flips > 0; flips--)
                    damaged[random.Next(damaged.Length)] ^= (byte)(1 << random.Next(8));
                return damaged;
        }
    }
}
