using RaftAkka.KeyValue.Data;
using RaftAkka.KeyValue.Wire;

namespace RaftAkka.KeyValue;

/// <summary>Checks the limits before the client sends a request.</summary>
internal static class Check
{
    public static void Key(ReadOnlyMemory<byte> key)
    {
        if (key.IsEmpty)
            throw new ArgumentException("A key must not be empty.", nameof(key));
        LengthOf(key, "A key", nameof(key));
    }

    public static void Prefix(ReadOnlyMemory<byte> prefix) => LengthOf(prefix, "A prefix", nameof(prefix));

    public static void From(ReadOnlyMemory<byte> from) => LengthOf(from, "A start key", nameof(from));

    public static void Value(ReadOnlyMemory<byte> value)
    {
        if (value.Length > KeyValueLimits.ValueBytesMax)
            throw new ArgumentException(
                $"The value has {value.Length} bytes; the maximum is {KeyValueLimits.ValueBytesMax}. " +
                "Nothing was sent. Split the value, or store it elsewhere and keep its name here.",
                nameof(value));
    }

    public static void Values(byte[]? expected, ReadOnlyMemory<byte> value)
    {
        var both = (expected?.Length ?? 0) + (long)value.Length;
        if (both > KeyValueLimits.ValueBytesMax)
            throw new ArgumentException(
                $"The expected and the new value together have {both} bytes; the maximum is " +
                $"{KeyValueLimits.ValueBytesMax}. Nothing was sent. Compare the key's mod revision instead.",
                nameof(value));
    }

    public static void Transaction(Transaction transaction)
    {
        ArgumentNullException.ThrowIfNull(transaction);
        var mistake = TransactionRules.Check(transaction) switch
        {
            ReplyStatus.Done => null,
            ReplyStatus.TooManyOperations =>
                $"The transaction has more than {KeyValueLimits.OperationsMax} conditions or operations. Split it.",
            ReplyStatus.DuplicateKey =>
                "The transaction puts a key that it also puts or deletes elsewhere. Change each key once.",
            ReplyStatus.KeyOutOfLimits =>
                $"The transaction has a key that is empty, or longer than {KeyValueLimits.KeyBytesMax} bytes.",
            ReplyStatus.ValueOutOfLimits =>
                $"The transaction has a value of more than {KeyValueLimits.ValueBytesMax} bytes. Split the value.",
            _ => "The transaction reads an earlier revision. Read it outside of the transaction.",
        };
        if (mistake is not null) throw new ArgumentException($"{mistake} Nothing was sent.", nameof(transaction));
    }

    public static void Range(RangeQuery query)
    {
        ArgumentNullException.ThrowIfNull(query);
        if (!query.Keys.IsWithinLimits)
            throw new ArgumentException(
                $"The range has a key that is empty, or longer than {KeyValueLimits.KeyBytesMax} bytes. Nothing was sent.",
                nameof(query));
        if (query.Limit < 1 || query.Revision < 0)
            throw new ArgumentException(
                $"The query has the limit {query.Limit} and the revision {query.Revision}. The minimum is 1 entry and revision 0, "
                + "the current one. Nothing was sent.",
                nameof(query));
    }

    private static void LengthOf(ReadOnlyMemory<byte> key, string what, string parameter)
    {
        if (key.Length > KeyValueLimits.KeyBytesMax)
            throw new ArgumentException(
                $"{what} may have at most {KeyValueLimits.KeyBytesMax} bytes, but has {key.Length}. " +
                "Nothing was sent. If a client of etcd wrote a longer key, list a shorter prefix of it, or use that client.",
                parameter);
    }
}
