using RaftAkka.Testing;

namespace RaftAkka.KeyValue.Tests;

/// <summary>
/// The format, byte by byte. Commands stand in logs for ever and results are computed by every server, so a
/// test that fails here is a new format version, never a new expectation.
/// </summary>
public sealed class GoldenBytesTests
{
    private const string One = "0100000000000000";
    private const string Max = "FFFFFFFFFFFFFF7F";

    private readonly Store _store = new();

    [Fact]
    public void Requests()
    {
        ShouldBe("0101" + "03006B6579" + "020000007631", Request.Put("key"u8, "v1"u8));
        ShouldBe("0102" + "03006B6579", Request.Delete("key"u8));
        ShouldBe(
            "0103" + "03006B6579" + "01" + "020000007631" + "020000007632", Request.SwapIfValue("key"u8, "v1"u8, "v2"u8));
        ShouldBe("0103" + "03006B6579" + "00" + "020000007632", Request.SwapIfAbsent("key"u8, "v2"u8));
        ShouldBe(
            "0104" + "03006B6579" + "0807060504030201" + "020000007632",
            Request.SwapIfRevision("key"u8, 0x0102030405060708, "v2"u8));
        ShouldBe("0110" + "03006B6579", Request.Get("key"u8));
        ShouldBe("0111" + "01006B" + "03006B6579" + "E8030000", Request.List("k"u8, "key"u8, 1_000));
    }

    [Fact]
    public void Leases()
    {
        const string zero = "0000000000000000", seven = "0700000000000000", second = "8096980000000000", prefix = "01006B";
        const string leased = One + One + "FFFFFFFFFFFFFFFF" + seven, lease = seven + second + second + "01000000";
        var id = new LeaseId(7);
        var put = new Transaction { Then = [Operation.Put("k", "", id)] };

        ShouldBe("0100" + zero, _store.Apply(Sent("0108" + prefix + seven + second, new GrantLease(id, TimeSpan.FromSeconds(1)))));
        ShouldBe("0105" + "00" + "01" + "05" + "01006B" + "00000000" + seven + "00", Request.Transact(put));
        ShouldBe("0100" + "01" + One + "01" + "01" + leased, _store.Apply(Request.Transact(put)));
        ShouldBe("0100" + One + "01" + leased + "00000000", _store.Machine.Query(Request.Get("k"u8)));
        ShouldBe("0100" + One + "01000000" + One,
            _store.Apply(Sent("0109" + prefix + "02000000" + seven + One, new RenewLeases([id, new LeaseId(1)]))));
        ShouldBe("0100" + One + "01" + lease + "00" + "01000000" + "01006B",
            _store.Machine.Query(Sent("0115" + prefix + seven + "0000", new GetLease(id, []))));
        ShouldBe("0100" + One + "01000000" + lease, _store.Machine.Query(Sent("0116" + prefix + zero, new ListLeases(default))));
        ShouldBe("0100" + "01" + "0200000000000000", _store.Apply(Sent("010A" + prefix + seven, new RevokeLease(id))));
        ShouldBe("010A", _store.Apply(Request.Transact(put)));

        static byte[] Sent(string hex, LeaseRequest request)
        {
            ShouldBe(hex, Request.Leasing(request, "k"u8));
            return Convert.FromHexString(hex);
        }
    }

    [Fact]
    public void Results()
    {
        const string two = "0200000000000000";
        const string three = "0300000000000000";

        ShouldBe("0100" + One + One + One, _store.Apply(Request.Put("key"u8, "v1"u8)));
        ShouldBe("0100" + One + two + two, _store.Apply(Request.Put("key"u8, "v2"u8)));

        ShouldBe(
            "0100" + "00" + two + "01" + One + two + two + "01" + "020000007632",
            _store.Apply(Request.SwapIfValue("key"u8, "v1"u8, "v3"u8)));
        ShouldBe("0100" + "00" + two + "00" + "00", _store.Apply(Request.SwapIfValue("other"u8, "v1"u8, "v3"u8)));
        ShouldBe(
            "0100" + "01" + three + "01" + One + three + three + "00",
            _store.Apply(Request.SwapIfRevision("key"u8, 2, "v3"u8)));

        ShouldBe(
            "0100" + three + "01" + One + three + three + "020000007633", _store.Machine.Query(Request.Get("key"u8)));
        ShouldBe("0100" + three + "00", _store.Machine.Query(Request.Get("other"u8)));
        ShouldBe(
            "0100" + three + "01000000" + "03006B6579" + One + three + three + "020000007633" + "0000",
            _store.Machine.Query(Request.List([], [], 10)));

        ShouldBe("0100" + "00" + three, _store.Apply(Request.Delete("other"u8)));
        ShouldBe("0100" + "01" + "0400000000000000", _store.Apply(Request.Delete("key"u8)));
    }

    [Fact]
    public void Transactions_and_their_results()
    {
        const string zero = "0000000000000000";
        var transaction = new Transaction
        {
            If = [Condition.Exists("a"), Condition.HasValue(KeyRange.From("a"), "1")],
            Else = [Operation.Put("a", "1"), Operation.Delete("b"), Operation.Get("a"), Operation.Run(new Transaction())],
        };

        ShouldBe(
            "0105"
            + "02" + "00" + "010061" + "00" + "02" + zero + "01" + "010061" + "03" + "00" + "0100000031"
            + "00"
            + "04" + "01" + "010061" + "0100000031" + "02" + "00" + "010062"
            + "03" + "00" + "010061" + zero + "10270000" + "00" + "00" + "04" + "00" + "00" + "00",
            Request.Transact(transaction));
        ShouldBe(
            "0100" + "00" + One
            + "04" + "01" + One + One + One + "02" + zero
            + "03" + One + "00" + "01000000" + "010061" + One + One + One + "0100000031" + "04" + "01" + "00",
            _store.Apply(Request.Transact(transaction)));
    }

    [Fact]
    public void Ranges_and_history()
    {
        const string settings = "00BCA06501000000" + "1027000000000000" + "0000000100000000" + Max;
        const string zero = "0000000000000000";
        var query = new RangeQuery(KeyRange.Prefix("k"))
        {
            Revision = 2, Limit = 10, SortBy = RangeSort.Value, Descending = true, MinModRevision = 1,
        };
        _store.Put("k", "1");
        _store.Put("k", "2");

        ShouldBe(
            "0112" + "02" + "01006B" + "01006C" + "0200000000000000" + "0A000000" + "04" + "09" + zero + Max + One + Max,
            Request.ReadRange(query));
        ShouldBe(
            "0100" + "0200000000000000" + "03" + One + "00" + "01000000"
            + "01006B" + One + "0200000000000000" + "0200000000000000" + "0100000032",
            _store.Machine.Query(Request.ReadRange(query)));
        ShouldBe("0106" + "0200000000000000", Request.Compact(2));
        ShouldBe("0100" + "0200000000000000", _store.Apply(Request.Compact(2)));
        ShouldBe("0106" + "0200000000000000", _store.Machine.Query(Request.ReadRange(query with { Revision = 1 })));
        ShouldBe("0107" + settings, Request.Configure(new KeyValueSettings()));
        ShouldBe("0113", Request.Status());
        ShouldBe(
            "0100" + "0200000000000000" + "0200000000000000" + One + "0200000000000000" + zero + settings,
            _store.Machine.Query(Request.Status()));
    }

    [Fact]
    public void Watches_and_their_answers()
    {
        const string two = "0200000000000000";
        const string three = "0300000000000000";
        var query = new WatchQuery(KeyRange.Prefix("k")) { WithPrevious = true };
        _store.Put("k", "1");
        _store.Put("k", "2");
        _store.Delete("k");

        var watch = Request.Watching(new(query, new(0)));
        ShouldBe("0114" + "02" + "01006B" + "01006C" + "0000000000000000" + "00000000" + "04", watch);
        ShouldBe(
            "0100" + three + "00000000" + "05000000"
            + "01" + "01006B" + One + One + One + "0100000031"
            + "01" + "01006B" + One + two + two + "0100000032" + "03" + One + One + One + "0100000031"
            + "02" + "01006B" + three + "03" + One + two + two + "0100000032",
            _store.Machine.Query(watch));
        ShouldBe(
            "0114" + "00" + "01006B" + "FFFFFFFFFFFFFFFF" + "07000000" + "02",
            Request.Watching(new(new WatchQuery("k") { Only = ChangeKind.Delete }, new WatchCursor(-1, 7))));
    }

    [Fact]
    public void A_page_names_the_next_key()
    {
        _store.Put("a", "");
        _store.Put("bc", "");

        ShouldBe(
            "0100" + "0200000000000000" + "01000000"
            + "010061" + "010000000000000001000000000000000100000000000000" + "00000000" + "02006263",
            _store.Machine.Query(Request.List([], [], 1)));
    }

    [Fact]
    public void Refusals()
    {
        ShouldBe("0101", _store.Apply([]));
        ShouldBe("0102", _store.Apply(Request.Delete([])));
        ShouldBe("0103", _store.Apply(Request.Put("k"u8, new byte[KeyValueLimits.ValueBytesMax + 1])));
    }

    [Fact]
    public void The_digest_of_a_known_state()
    {
        _store.Put("a", "1");
        _store.Put("b", "2");

        Assert.Equal("a2ae182908fe6ba9f7d54eb0b8d99fe86d6775107b302407b611c6b079630035", _store.Machine.Digest());
    }

    private static void ShouldBe(string hex, ReadOnlyMemory<byte> bytes) =>
        Assert.Equal(hex, Convert.ToHexString(bytes.Span));
}
