using System.Text;
using RaftAkka.KeyValue.Data;
using RaftAkka.KeyValue.Wire;

namespace RaftAkka.Testing.Model;

/// <summary>Requests over eight keys, four leases and few values, so that they meet.</summary>
internal sealed class RandomRequests(Random random)
{
    /// <summary>The leases have the ids from 1 to this one.</summary>
    public const int Leases = 4;

    public Transaction Transaction(int depth) => new()
    {
        If = Few(2, Condition), Then = Few(1 + depth, () => Operation(depth)), Else = Few(depth, () => Operation(depth)),
    };

    /// <summary>A transaction, a command for leases, or a compaction shortly before a revision.</summary>
    public byte[] Command(long revision) => random.Next(24) switch
    {
        0 => Request.Compact(Math.Max(0, revision - random.Next(random.Next(2) == 0 ? 4 : 50))),
        1 => Request.Leasing(new RevokeLease(Lease())),
        < 4 => Request.Leasing(new RenewLeases(Few(4, Lease))),
        < 8 => Request.Leasing(new GrantLease(Lease(), KeyValueLimits.TimeToLiveMin * random.Next(1, 4))),
        8 => Request.Transact(ComparingOwnWrite(Key())),
        _ => Request.Transact(Transaction(depth: 2)),
    };

    /// <summary>The same by etcd's rules, which are feature level 1.</summary>
    public byte[] EtcdCommand(long revision) => random.Next(16) switch
    {
        0 => Request.Compact(Math.Max(0, revision - random.Next(random.Next(2) == 0 ? 4 : 50)), Dialect.Etcd),
        < 3 => Request.Leasing(new RenewLeases(Few(4, Lease)), dialect: Dialect.Etcd),
        _ => Request.Transact(WithOptions(Transaction(depth: 2)), Dialect.Etcd),
    };

    public WatchQuery Watch(long from) => new(Range())
    {
        From = from, Only = random.Next(3) == 0 ? (ChangeKind)random.Next(2) : null, WithPrevious = random.Next(2) == 0,
        WithProgress = random.Next(2) == 0,
    };

    public RangeQuery Query()
    {
        var query = new RangeQuery(Range())
        {
            Limit = random.Next(4) == 0 ? 1 + random.Next(3) : 100, SortBy = (RangeSort)random.Next(5),
            Descending = random.Next(2) == 0, KeysOnly = random.Next(5) == 0, CountOnly = random.Next(8) == 0,
        };
        return random.Next(4) > 0 ? query : query with
        {
            MinCreateRevision = random.Next(1_000), MaxCreateRevision = random.Next(3_000),
            MinModRevision = random.Next(1_000), MaxModRevision = random.Next(3_000),
        };
    }

    // Chance alone rarely lets a nested condition depend on an earlier operation.
    private Transaction ComparingOwnWrite(string key) => new()
    {
        Then =
        [
            KeyValue.Data.Operation.Put(key, "0"),
            KeyValue.Data.Operation.Run(Transaction(depth: 0) with { If = [KeyValue.Data.Condition.HasValue(key, "0")] }),
        ],
    };

    private Transaction WithOptions(Transaction transaction) => transaction with
    {
        Then = [.. transaction.Then.Select(WithOptions)], Else = [.. transaction.Else.Select(WithOptions)],
    };

    private Operation WithOptions(Operation operation) => operation switch
    {
        Operation.PutOperation put => random.Next(8) switch
        {
            0 => put with { KeepsValue = true, Value = default },
            1 => put with { KeepsLease = true, Lease = default },
            var other => put with { WithPrevious = other < 5 },
        },
        Operation.DeleteOperation delete => delete with { WithPrevious = random.Next(2) == 0 },
        Operation.NestedOperation nested => nested with { Transaction = WithOptions(nested.Transaction) },
        _ => operation,
    };

    private Operation Operation(int depth) => random.Next(10) switch
    {
        < 5 => KeyValue.Data.Operation.Put(Key(), $"{random.Next(4)}", random.Next(3) == 0 ? Lease() : LeaseId.None),
        < 7 => KeyValue.Data.Operation.Delete(random.Next(3) > 0 ? Key() : Range()),
        < 9 when depth > 0 => KeyValue.Data.Operation.Run(Transaction(depth - 1)),
        _ => KeyValue.Data.Operation.Range(Query()),
    };

    private Condition Condition()
    {
        var (keys, comparison) = (random.Next(3) > 0 ? Key() : Range(), (Comparison)random.Next(4));
        var target = (ConditionTarget)random.Next(5);
        return target == ConditionTarget.Value
            ? KeyValue.Data.Condition.Compare(keys, comparison, Encoding.ASCII.GetBytes($"{random.Next(4)}"))
            : KeyValue.Data.Condition.Compare(
                keys, target, comparison, random.Next(target is ConditionTarget.Version or ConditionTarget.Lease ? 3 : 1_000));
    }

    private KeyRange Range() => random.Next(5) switch
    {
        0 => KeyRange.All,
        1 => KeyRange.From(Key()),
        2 => KeyRange.Prefix(Key()),
        3 => KeyRange.Key(Key()),
        _ => KeyRange.Between(Key(), Key()),
    };

    private LeaseId Lease() => new(random.Next(1, Leases + 1));

    private string Key() => $"{(char)('a' + random.Next(8))}";

    private T[] Few<T>(int max, Func<T> next) => [.. Enumerable.Range(0, random.Next(max + 1)).Select(_ => next())];
}
