using static Etcdserverpb.Compare.Types;
using static Etcdserverpb.RangeRequest.Types;

namespace RaftAkka.Etcd.Differential;

/// <summary>Random requests for a few keys, so that they meet each other.</summary>
internal sealed class RandomEtcdRequests
{
    // etcd's order of equal entries is that of their keys only up to this number.
    private const int StablySortedMax = 12;

    private static readonly ByteString ToEnd = ByteString.CopyFrom(0);
    private static readonly byte[] Letters = [0, 1, (byte)'/', (byte)'a', (byte)'b', 0x7F, 0x80, 0xFF];
    private static readonly long[] LeaseIds = [1, 2, 3, -4, long.MaxValue];

    private readonly Random _random;
    private readonly ServerPair _pair;
    private readonly ByteString[] _keys;
    private readonly bool _hasLargeValues;

    public RandomEtcdRequests(Random random, ServerPair pair, bool hasLargeValues)
    {
        (_random, _pair, _hasLargeValues) = (random, pair, hasLargeValues);
        var stem = Chance(6) ? new byte[random.Next(1_020, 3_000)] : [];
        var count = hasLargeValues || !Chance(4) ? StablySortedMax : 60;
        _keys =
        [
            .. Enumerable.Range(0, count)
                .Select(_ => ByteString.CopyFrom([.. stem, .. random.GetItems(Letters, random.Next(1, 4))])),
        ];
    }

    /// <summary>The revision of the last compaction.</summary>
    public long Compacted { get; set; }

    public bool Chance(int oneIn) => _random.Next(oneIn) == 0;

    public ByteString Key() => _keys[_random.Next(_keys.Length)];

    public long LeaseId() => LeaseIds[_random.Next(LeaseIds.Length)];

    /// <summary>Mostly a recent revision; also compacted and future ones, and those at the borders.</summary>
    public long Revision() => _random.Next(8) switch
    {
        0 => Math.Max(1, Compacted + _random.Next(-1, 2)),
        1 => _pair.Revision + _random.Next(0, 4),
        _ => Math.Max(1, _pair.Revision - _random.Next(40)),
    };

    /// <summary>A key, a prefix, all keys from one on, all keys, or two bounds in any order.</summary>
    public (ByteString Key, ByteString End) Keys()
    {
        var key = Key();
        return _random.Next(8) switch
        {
            0 => (key, ToEnd),
            1 => (ToEnd, ToEnd),
            2 when key[^1] < 0xFF => (key, ByteString.CopyFrom([.. key.Span[..^1], (byte)(key[^1] + 1)])),
            3 or 4 => (key, Key()),
            _ => (key, ByteString.Empty),
        };
    }

    public RangeRequest Range()
    {
        var (key, end) = Keys();
        var range = new RangeRequest
        {
            Key = key,
            RangeEnd = end,
            Limit = Chance(2) ? 0 : _random.Next(-1, 8),
            Revision = Chance(4) ? Revision() : 0,
            SortOrder = (SortOrder)_random.Next(3),
            SortTarget = _keys.Length > StablySortedMax || Chance(2) ? 0 : (SortTarget)_random.Next(5),
            Serializable = Chance(5),
            KeysOnly = Chance(6),
            CountOnly = Chance(10),
            MinModRevision = Chance(10) ? Revision() : 0,
            MaxModRevision = Chance(10) ? Revision() : 0,
            MinCreateRevision = Chance(10) ? Revision() : 0,
            MaxCreateRevision = Chance(10) ? Revision() : 0,
        };

        // etcd would apply the limit before it sorts.
        if (range is { SortOrder: SortOrder.None, SortTarget: not SortTarget.Key }) range.Limit = 0;
        return range;
    }

    public PutRequest Put()
    {
        var put = new PutRequest { Key = Key(), PrevKv = Chance(3), IgnoreLease = Chance(15) };

        // etcd's order of the errors for a missing key and a missing lease depends on the call.
        if (Chance(15)) put.IgnoreValue = true;
        else put.Value = Value();
        if (put is { IgnoreLease: false, IgnoreValue: false } && Chance(6)) put.Lease = LeaseId();
        return put;
    }

    public DeleteRangeRequest Delete()
    {
        var (key, end) = Chance(3) ? Keys() : (Key(), ByteString.Empty);
        return new DeleteRangeRequest { Key = key, RangeEnd = end, PrevKv = Chance(2) };
    }

    /// <summary>A transaction that puts no key which it changes elsewhere on the same path.</summary>
    public TxnRequest Transaction()
    {
        const int BytesMax = 1_400_000;
        while (true)
        {
            var transaction = Transaction([], depth: 0, onlyReads: Chance(5));
            if (transaction.CalculateSize() < BytesMax) return transaction;
        }
    }

    public WatchCreateRequest Watch()
    {
        var (key, end) = Keys();
        var watch = new WatchCreateRequest
        {
            Key = key,
            RangeEnd = end,
            StartRevision = Chance(2) ? 0 : Revision(),
            PrevKv = Chance(2),
            Fragment = Chance(3),
        };
        if (Chance(5)) watch.Filters.Add(WatchCreateRequest.Types.FilterType.Noput);
        if (Chance(5)) watch.Filters.Add(WatchCreateRequest.Types.FilterType.Nodelete);
        return watch;
    }

    /// <summary>One of the keys that is in a range, if there is any.</summary>
    public ByteString? KeyIn(ByteString first, ByteString end) =>
        Array.Find(_keys, key => Has(first, end, key));

    private static bool Has(ByteString first, ByteString end, ByteString key) => end.IsEmpty
        ? key == first
        : key.Span.SequenceCompareTo(first.Span) >= 0
            && (end == ToEnd || key.Span.SequenceCompareTo(end.Span) < 0);

    private static bool Conflicts(RequestOp one, RequestOp other) =>
        one.RequestPut is { } put && (put.Key == other.RequestPut?.Key
            || (other.RequestDeleteRange is { } delete && Has(delete.Key, delete.RangeEnd, put.Key)));

    private ByteString Value()
    {
        var value = new byte[_hasLargeValues && Chance(2) ? _random.Next(50_000, 600_000) : _random.Next(3)];
        Array.Fill(value, Letters[_random.Next(Letters.Length)]);
        return UnsafeByteOperations.UnsafeWrap(value);
    }

    private TxnRequest Transaction(List<RequestOp> earlier, int depth, bool onlyReads)
    {
        var transaction = new TxnRequest();
        for (var left = _random.Next(3); left > 0; left--) transaction.Compare.Add(Condition());

        var otherwise = earlier.ToList();
        transaction.Success.Add(Operations(earlier, depth, onlyReads));
        transaction.Failure.Add(Operations(otherwise, depth, onlyReads));
        earlier.AddRange(otherwise);
        return transaction;
    }

    private List<RequestOp> Operations(List<RequestOp> earlier, int depth, bool onlyReads)
    {
        var operations = new List<RequestOp>();
        for (var left = _random.Next(5); left > 0; left--)
        {
            RequestOp next = _random.Next(8) switch
            {
                0 when depth < 3 => new() { RequestTxn = Transaction(earlier, depth + 1, onlyReads) },
                1 when !onlyReads => new() { RequestDeleteRange = Delete() },
                2 or 3 or 4 when !onlyReads => new() { RequestPut = Put() },
                _ => new() { RequestRange = Range() },
            };
            if (earlier.Exists(other => Conflicts(next, other) || Conflicts(other, next))) continue;

            earlier.Add(next);
            operations.Add(next);
        }

        return operations;
    }

    private Compare Condition()
    {
        var (key, end) = Chance(4) ? Keys() : (Key(), ByteString.Empty);
        var condition = new Compare
        {
            Key = key,
            RangeEnd = end,
            Result = (CompareResult)_random.Next(4),
            Target = (CompareTarget)_random.Next(5),
        };

        // The expected number may be absent, or of another target.
        switch (Chance(10) ? (CompareTarget)_random.Next(6) : condition.Target)
        {
            case CompareTarget.Version: condition.Version = _random.Next(-1, 4); break;
            case CompareTarget.Create: condition.CreateRevision = Chance(3) ? 0 : Revision(); break;
            case CompareTarget.Mod: condition.ModRevision = Chance(3) ? 0 : Revision(); break;
            case CompareTarget.Value: condition.Value = Value(); break;
            case CompareTarget.Lease: condition.Lease = Chance(2) ? 0 : LeaseId(); break;
        }

        return condition;
    }
}
