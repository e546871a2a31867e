using Google.Protobuf;
using Google.Protobuf.Collections;
using Grpc.Core;
using RaftAkka.Etcd.Calls;
using RaftAkka.Etcd.Proto;
using RaftAkka.KeyValue.Data;
using SortOrder = RaftAkka.Etcd.Proto.RangeRequest.Types.SortOrder;
using SortTarget = RaftAkka.Etcd.Proto.RangeRequest.Types.SortTarget;

namespace RaftAkka.Etcd.Services;

/// <summary>Checks etcd's requests for keys, in etcd's order, and translates them for the store.</summary>
internal static class KeyRequests
{
    /// <summary>The maximum depth of transactions within transactions.</summary>
    public const int DepthMax = 32;

    private static RpcException InvalidSort => EtcdErrors.Invalid("etcdserver: invalid sort option");

    /// <summary>No end means one key, and a zero byte as the end means all keys from the first.</summary>
    public static KeyRange Keys(ByteString key, ByteString end) =>
        key.IsEmpty ? throw EtcdErrors.EmptyKey
        : end.IsEmpty ? KeyRange.Key(key.Memory)
        : end.Span is [0] ? KeyRange.From(key.Memory)
        : KeyRange.Between(key.Memory, end.Memory);

    public static RangeQuery Range(RangeRequest request) => new(Keys(request.Key, request.RangeEnd))
    {
        Revision = Math.Max(0, request.Revision),
        Limit = request.Limit is > 0 and < int.MaxValue ? (int)request.Limit : int.MaxValue,
        SortBy = request.SortTarget switch
        {
            _ when request.SortOrder is < SortOrder.None or > SortOrder.Descend => throw InvalidSort,
            SortTarget.Key => RangeSort.Key,
            SortTarget.Version => RangeSort.Version,
            SortTarget.Create => RangeSort.CreateRevision,
            SortTarget.Mod => RangeSort.ModRevision,
            SortTarget.Value => RangeSort.Value,
            _ => throw InvalidSort,
        },
        Descending = request.SortOrder == SortOrder.Descend,
        KeysOnly = request.KeysOnly,
        CountOnly = request.CountOnly,
        MinCreateRevision = Math.Max(0, request.MinCreateRevision),
        MaxCreateRevision = Maximum(request.MaxCreateRevision),
        MinModRevision = Math.Max(0, request.MinModRevision),
        MaxModRevision = Maximum(request.MaxModRevision),
    };

    public static Operation.PutOperation Put(PutRequest request)
    {
        if (request.Key.IsEmpty) throw EtcdErrors.EmptyKey;
        if (request.IgnoreValue && !request.Value.IsEmpty)
            throw EtcdErrors.Invalid("etcdserver: value is provided");
        if (request.IgnoreLease && request.Lease != 0)
            throw EtcdErrors.Invalid("etcdserver: lease is provided");

        return new Operation.PutOperation(
            request.Key.Memory, request.Value.Memory, new LeaseId(request.Lease))
        {
            WithPrevious = request.PrevKv,
            KeepsValue = request.IgnoreValue,
            KeepsLease = request.IgnoreLease,
        };
    }

    public static Operation.DeleteOperation Delete(DeleteRangeRequest request) =>
        new(Keys(request.Key, request.RangeEnd)) { WithPrevious = request.PrevKv };

    public static Transaction Transaction(TxnRequest request, int operationsMax) =>
        Transaction(request, operationsMax, depth: 0);

    /// <summary>Whether a transaction only has reads that need no leader.</summary>
    public static bool IsSerializable(TxnRequest request) =>
        request.Success.Count + request.Failure.Count > 0
        && !Has(request, static one => one.RequestRange is not { Serializable: true });

    public static bool ReturnsEntries(TxnRequest request) => Has(
        request,
        static one => one.RequestRange is not null || one.RequestPut is { PrevKv: true }
            || one.RequestDeleteRange is { PrevKv: true }
            || (one.RequestTxn is { } nested && ReturnsEntries(nested)));

    // Loops, because LINQ takes longer than a small transaction itself.
    private static bool Has(TxnRequest request, Predicate<RequestOp> matches)
    {
        for (var at = 0; at < request.Success.Count; at++)
            if (matches(request.Success[at])) return true;
        for (var at = 0; at < request.Failure.Count; at++)
            if (matches(request.Failure[at])) return true;
        return false;
    }

    private static long Maximum(long revision) => revision == 0 ? long.MaxValue : Math.Max(0, revision);

    private static Transaction Transaction(TxnRequest request, int operationsLeft, int depth)
    {
        operationsLeft -= Math.Max(
            request.Compare.Count, Math.Max(request.Success.Count, request.Failure.Count));
        if (operationsLeft < 0) throw EtcdErrors.TooManyOperations;
        if (depth > DepthMax)
            throw EtcdErrors.Invalid(
                $"raftakka: transactions are nested more than {DepthMax} deep. Flatten them.");

        var conditions = request.Compare.Count > 0 ? new Condition[request.Compare.Count] : [];
        for (var at = 0; at < conditions.Length; at++) conditions[at] = ToCondition(request.Compare[at]);
        return new Transaction
        {
            If = conditions,
            Then = Operations(request.Success, operationsLeft, depth),
            Else = Operations(request.Failure, operationsLeft, depth),
        };
    }

    private static Operation[] Operations(RepeatedField<RequestOp> branch, int operationsLeft, int depth)
    {
        var operations = branch.Count > 0 ? new Operation[branch.Count] : [];
        for (var at = 0; at < operations.Length; at++)
            operations[at] = branch[at] switch
            {
                { RequestRange: { } range } => Operation.Range(Range(range)),
                { RequestPut: { } put } => Put(put),
                { RequestDeleteRange: { } delete } => Delete(delete),
                { RequestTxn: { } nested } => Operation.Run(Transaction(nested, operationsLeft, depth + 1)),
                _ => throw EtcdErrors.KeyNotFound,
            };
        return operations;
    }

    private static Condition ToCondition(Compare compare)
    {
        var keys = Keys(compare.Key, compare.RangeEnd);
        var comparison = compare.Result switch
        {
            Compare.Types.CompareResult.Equal => Comparison.Equal,
            Compare.Types.CompareResult.NotEqual => Comparison.NotEqual,
            Compare.Types.CompareResult.Greater => Comparison.Greater,
            Compare.Types.CompareResult.Less => Comparison.Less,
            var other => throw EtcdErrors.Invalid($"raftakka: a comparison has the unknown result {other}."),
        };
        return compare.Target switch
        {
            Compare.Types.CompareTarget.Version => Of(ConditionTarget.Version, compare.Version),
            Compare.Types.CompareTarget.Create => Of(ConditionTarget.CreateRevision, compare.CreateRevision),
            Compare.Types.CompareTarget.Mod => Of(ConditionTarget.ModRevision, compare.ModRevision),
            Compare.Types.CompareTarget.Lease => Of(ConditionTarget.Lease, compare.Lease),
            Compare.Types.CompareTarget.Value => Condition.Compare(keys, comparison, compare.Value.Memory),
            var other => throw EtcdErrors.Invalid($"raftakka: a comparison has the unknown target {other}."),
        };

        Condition Of(ConditionTarget target, long expected) =>
            Condition.Compare(keys, target, comparison, expected);
    }
}
