using RaftAkka.KeyValue.Data;
using RaftAkka.KeyValue.Wire;

namespace RaftAkka.KeyValue.Etcd;

/// <summary>Why a request of an etcd client failed. Unless it says otherwise, nothing was changed.</summary>
internal enum EtcdError
{
    Compacted,
    FutureRevision,
    KeyNotFound,
    LeaseNotFound,
    LeaseExists,
    TooManyOperations,
    DuplicateKey,
    StoreFull,
    TimeToLiveOutOfLimits,
    RequestTooLarge,
    KeyOutsideLease,

    // etcd has none of the following errors.
    KeyTooLong,
    TooManyEntries,
    TooManyLeases,
    LeaseFull,
    AnswerTooLarge,

    /// <summary>The write was applied, but its large results could not be read afterwards.</summary>
    AppliedWithoutAnswer,
}

/// <summary>A failure of an <see cref="EtcdStore"/>.</summary>
internal sealed class EtcdStoreException(EtcdError error, string message, Exception? cause = null)
    : Exception(message, cause)
{
    public EtcdError Error => error;

    /// <summary>With <see cref="EtcdError.Compacted"/>, the first revision that is left.</summary>
    public long CompactRevision { get; init; }

    /// <summary>Returns a reply, unless it is a refusal.</summary>
    public static ReadOnlyMemory<byte> ThrowIfRefused(ReadOnlyMemory<byte> reply, string request)
    {
        if (ReplyReader.Status(reply) is { } status) ThrowIfInvalid(status);
        try
        {
            return KeyValueClient.Done(reply, request);
        }
        catch (KeyValueRefusedException refused)
        {
            throw From(refused, refused.CompactedRevision);
        }
    }

    /// <summary>Throws for the refusals that a native client never gets from a server.</summary>
    public static void ThrowIfInvalid(ReplyStatus status)
    {
        (EtcdError Error, string Text)? mistake = status switch
        {
            ReplyStatus.KeyNotFound =>
                (EtcdError.KeyNotFound, "A put keeps the value or the lease of a key that does not exist."),
            ReplyStatus.DuplicateKey =>
                (EtcdError.DuplicateKey, "The transaction puts a key that it changes elsewhere, too."),
            ReplyStatus.TooManyOperations => (EtcdError.TooManyOperations,
                $"The transaction has more than {KeyValueLimits.OperationsMax} operations on one path, or "
                + $"{EtcdLimits.AllOperationsMax} in all."),
            ReplyStatus.KeyOutOfLimits =>
                (EtcdError.KeyTooLong, $"A key must have 1 to {EtcdLimits.KeyBytesMax} bytes."),
            ReplyStatus.ValueOutOfLimits =>
                (EtcdError.RequestTooLarge, $"A value has more than {KeyValueLimits.ValueBytesMax} bytes."),
            _ => null,
        };
        if (mistake is var (kind, text)) throw new EtcdStoreException(kind, $"{text} Nothing was changed.");
    }

    public static EtcdStoreException From(KeyValueRefusedException refused, long compactRevision) =>
        new(ErrorOf(refused.Reason), refused.Message) { CompactRevision = compactRevision };

    private static EtcdError ErrorOf(KeyValueRefusal reason) => reason switch
    {
        KeyValueRefusal.Compacted => EtcdError.Compacted,
        KeyValueRefusal.FutureRevision => EtcdError.FutureRevision,
        KeyValueRefusal.StoreFull => EtcdError.StoreFull,
        KeyValueRefusal.TooManyEntries => EtcdError.TooManyEntries,
        KeyValueRefusal.LeaseNotFound => EtcdError.LeaseNotFound,
        KeyValueRefusal.LeaseExists => EtcdError.LeaseExists,
        KeyValueRefusal.TooManyLeases => EtcdError.TooManyLeases,
        KeyValueRefusal.LeaseFull => EtcdError.LeaseFull,
        KeyValueRefusal.KeyOutsideLease => EtcdError.KeyOutsideLease,
        _ => throw new ArgumentOutOfRangeException(nameof(reason), reason, null),
    };
}
