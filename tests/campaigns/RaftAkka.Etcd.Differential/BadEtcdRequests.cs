namespace RaftAkka.Etcd.Differential;

/// <summary>Requests with one mistake, or just within a limit.</summary>
internal sealed class BadEtcdRequests(Random random, RandomEtcdRequests valid)
{
    private const int OperationsMax = 128;

    private static readonly ByteString TooLarge = ByteString.CopyFrom(new byte[1_600_000]);

    public IMessage Next() => random.Next(6) switch
    {
        0 => new CompactionRequest { Revision = valid.Chance(2) ? -1 : long.MaxValue },
        1 => new LeaseGrantRequest { ID = valid.LeaseId(), TTL = 9_000_000_001 },
        2 when valid.Chance(8) => new RangeRequest { Key = valid.Key(), Revision = -random.Next(1, 5) },
        2 => Unwrapped(Operation()),
        _ => Buried(valid.Chance(2) ? Transaction() : new TxnRequest { Success = { Operation() } }),
    };

    private static IMessage Unwrapped(RequestOp operation) =>
        (IMessage?)operation.RequestPut ?? (IMessage?)operation.RequestRange
        ?? (IMessage?)operation.RequestDeleteRange ?? new TxnRequest { Failure = { operation } };

    private TxnRequest Buried(TxnRequest transaction) => random.Next(4) switch
    {
        0 => Buried(new TxnRequest { Success = { new RequestOp { RequestTxn = transaction } } }),
        1 => Buried(new TxnRequest { Failure = { new RequestOp { RequestTxn = transaction } } }),
        _ => transaction,
    };

    private RequestOp Operation() => random.Next(20) switch
    {
        0 => new() { RequestPut = new() { Key = valid.Key(), Value = TooLarge } },
        1 or 2 => new(),
        3 or 4 => new() { RequestPut = new() { Value = valid.Key() } },
        5 or 6 => new() { RequestRange = new() { RangeEnd = valid.Key() } },
        7 or 8 => new() { RequestDeleteRange = new() { RangeEnd = valid.Key() } },
        9 or 10 =>
            new() { RequestPut = new() { Key = valid.Key(), Value = valid.Key(), IgnoreValue = true } },
        11 or 12 => new() { RequestPut = new() { Key = valid.Key(), Lease = 1, IgnoreLease = true } },
        13 or 14 or 15 or 16 =>
            new() { RequestRange = new() { Key = valid.Key(), Revision = long.MaxValue } },
        17 =>
            new() { RequestRange = new() { Key = valid.Key(), Limit = long.MaxValue, MaxModRevision = -1 } },
        _ => new() { RequestPut = new() { Key = valid.Key(), Lease = 99 } },
    };

    private TxnRequest Transaction()
    {
        var key = valid.Key();
        var put = new RequestOp { RequestPut = new() { Key = key } };
        var delete = new RequestOp { RequestDeleteRange = new() { Key = key } };
        var nestedPut = new RequestOp { RequestTxn = new() { Failure = { put } } };
        var near = OperationsMax + random.Next(-3, 2);
        return random.Next(9) switch
        {
            0 => new() { Success = { put, put } },
            1 => new() { Failure = { put, delete } },
            2 => new() { Success = { delete, nestedPut } },
            3 => new() { Success = { nestedPut, nestedPut } },
            4 => new() { Success = { delete, delete } },
            5 => new() { Compare = { new Compare() } },
            6 => new() { Compare = { Enumerable.Repeat(new Compare { Key = key }, near) } },
            7 => new() { Failure = { Enumerable.Repeat(delete, near) } },
            _ => new() { Success = { Counts(key, near - 1), Counts(key, near - 1) } },
        };
    }

    private static RequestOp Counts(ByteString key, int count)
    {
        var range = new RequestOp { RequestRange = new() { Key = key, CountOnly = true } };
        return new RequestOp { RequestTxn = new() { Success = { Enumerable.Repeat(range, count) } } };
    }
}
