using RaftAkka.KeyValue.Data;

namespace RaftAkka.KeyValue.Wire;

/// <summary>
/// The format of a transaction, with ranges and queries as in <see cref="RangeCodec"/>. Each of its three lists starts with a u8,
/// the number of its members; for more than 128, which only <see cref="Dialect.LongEtcd"/> permits,
/// that is 255, and a u32 follows:
/// <code>
/// If          range, u8 target, u8 comparison, then the expected value or, for other targets, an i64
/// Then, Else  u8 operation: 1 put (key, value), 2 delete (range), 3 range query, 4 nested transaction,
///             5 put with a lease (key, value, i64 lease);
///             only by etcd's rules: 6 put with options (key, value, i64 lease or 0, and the flags
///             with previous, keeps value, keeps lease), 7 delete with previous (range)
/// </code>
/// </summary>
internal static class TransactionCodec
{
    private const byte Put = 1;
    private const byte Delete = 2;
    private const byte Range = 3;
    private const byte Nested = 4;
    private const byte LeasedPut = 5;
    private const byte PutWithOptions = 6;
    private const byte DeleteWithPrevious = 7;

    public static void Write(GrowingWriter writer, Transaction transaction)
    {
        writer.ListLength(transaction.If.Count);
        foreach (var condition in transaction.If)
        {
            RangeCodec.Write(writer, condition.Keys);
            writer.U8((byte)condition.Target);
            writer.U8((byte)condition.Comparison);
            if (condition.Target == ConditionTarget.Value) writer.Value(condition.ExpectedValue.Span);
            else writer.I64(condition.ExpectedNumber);
        }

        Write(writer, transaction.Then);
        Write(writer, transaction.Else);
    }

    /// <summary>Reads a transaction. The machine checks its other limits.</summary>
    /// <param name="reader">The reader.</param>
    /// <param name="dialect">The rules of the request.</param>
    /// <param name="levels">
    /// The number of levels that may follow, because a request must not decide how deep the stack gets.
    /// </param>
    public static Transaction Read(ref ByteReader reader, Dialect dialect, int levels = KeyValueLimits.OperationsMax)
    {
        var conditions = new Condition[reader.ListLength(ListMax(dialect))];
        for (var i = 0; i < conditions.Length; i++) conditions[i] = ReadCondition(ref reader);

        // Initializers run in their written order, which must be the order of the fields on the wire.
        return new Transaction
        {
            If = conditions, Then = ReadOperations(ref reader, dialect, levels), Else = ReadOperations(ref reader, dialect, levels),
        };
    }

    private static void Write(GrowingWriter writer, IReadOnlyList<Operation> operations)
    {
        writer.ListLength(operations.Count);
        foreach (var operation in operations)
        {
            switch (operation)
            {
                case Operation.PutOperation { HasOptions: true } put:
                    writer.U8(PutWithOptions);
                    writer.Key(put.Key.Span);
                    writer.Value(put.Value.Span);
                    writer.I64(put.Lease.Value);
                    writer.Flag(put.WithPrevious);
                    writer.Flag(put.KeepsValue);
                    writer.Flag(put.KeepsLease);
                    break;
                case Operation.PutOperation put:
                    writer.U8(put.Lease.IsNone ? Put : LeasedPut);
                    writer.Key(put.Key.Span);
                    writer.Value(put.Value.Span);
                    if (!put.Lease.IsNone) writer.I64(put.Lease.Value);
                    break;
                case Operation.DeleteOperation delete:
                    writer.U8(delete.WithPrevious ? DeleteWithPrevious : Delete);
                    RangeCodec.Write(writer, delete.Keys);
                    break;
                case Operation.RangeOperation range:
                    writer.U8(Range);
                    RangeCodec.Write(writer, range.Query);
                    break;
                case Operation.NestedOperation nested:
                    writer.U8(Nested);
                    Write(writer, nested.Transaction);
                    break;
            }
        }
    }

    private static int ListMax(Dialect dialect) =>
        dialect == Dialect.LongEtcd ? EtcdLimits.LongOperationsMax : KeyValueLimits.OperationsMax;

    private static Condition ReadCondition(ref ByteReader reader)
    {
        var keys = RangeCodec.ReadRange(ref reader);
        var target = (ConditionTarget)reader.U8(max: (int)ConditionTarget.Lease);
        var comparison = (Comparison)reader.U8(max: (int)Comparison.Less);
        return target == ConditionTarget.Value
            ? Condition.Compare(keys, comparison, reader.Value().ToArray())
            : Condition.Compare(keys, target, comparison, reader.I64());
    }

    private static Operation[] ReadOperations(ref ByteReader reader, Dialect dialect, int levels)
    {
        var operations = new Operation[reader.ListLength(levels > 0 ? ListMax(dialect) : 0)];
        for (var i = 0; i < operations.Length; i++)
        {
            operations[i] = reader.U8(max: dialect != Dialect.Native ? DeleteWithPrevious : LeasedPut) switch
            {
                Put => Operation.Put(reader.Key().ToArray(), reader.Value().ToArray()),
                LeasedPut => Operation.Put(reader.Key().ToArray(), reader.Value().ToArray(), LeaseCodec.ReadId(ref reader)),
                Delete => Operation.Delete(RangeCodec.ReadRange(ref reader)),
                Range => Operation.Range(RangeCodec.ReadQuery(ref reader)),
                Nested => Operation.Run(Read(ref reader, dialect, levels - 1)),
                PutWithOptions => new Operation.PutOperation(reader.Key().ToArray(), reader.Value().ToArray(), new LeaseId(reader.I64()))
                {
                    WithPrevious = reader.Flag(), KeepsValue = reader.Flag(), KeepsLease = reader.Flag(),
                },
                DeleteWithPrevious => new Operation.DeleteOperation(RangeCodec.ReadRange(ref reader)) { WithPrevious = true },
                _ => Invalid(ref reader),
            };
        }

        return operations;
    }

    private static Operation Invalid(ref ByteReader reader)
    {
        reader.Fail();
        return Operation.Run(new Transaction());
    }
}
