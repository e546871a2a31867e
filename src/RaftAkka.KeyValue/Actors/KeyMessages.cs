using Akka.Actor;
using RaftAkka.KeyValue.Data;

namespace RaftAkka.KeyValue.Actors;

/// <summary>Sets a key's value. The result is a <see cref="KeyVersion"/>.</summary>
/// <param name="Key">The key.</param>
/// <param name="Value">The value.</param>
/// <param name="Lease">The lease whose end deletes the key. Default: none.</param>
public sealed record Put(Bytes Key, Bytes Value, LeaseId Lease = default) : INoSerializationVerificationNeeded
{
    /// <summary>Describes the request without the value, which may be large or confidential.</summary>
    public override string ToString() => $"Put {{ Key = {Key}, Value = {Value?.Memory.Length} bytes }}";
}

/// <summary>Reads a key. The result is a <see cref="GetResult"/>.</summary>
/// <param name="Key">The key.</param>
public sealed record Get(Bytes Key) : INoSerializationVerificationNeeded;

/// <summary>The result of a <see cref="Get"/>.</summary>
/// <param name="Key">The key.</param>
/// <param name="Value">Its value; null if the key does not exist.</param>
/// <param name="KeyVersion">Its revisions; all 0 if the key does not exist.</param>
public sealed record GetResult(Bytes Key, Bytes? Value, KeyVersion KeyVersion = default)
    : INoSerializationVerificationNeeded
{
    /// <summary>Describes the result without the value, which may be large or confidential.</summary>
    public override string ToString() =>
        $"GetResult {{ Key = {Key}, Value = {(Value is null ? "none" : $"{Value.Memory.Length} bytes")} }}";
}

/// <summary>Deletes a key if it exists. The result is a <see cref="DeleteResult"/>.</summary>
/// <param name="Key">The key.</param>
public sealed record Delete(Bytes Key) : INoSerializationVerificationNeeded;

/// <summary>Replaces an expected value. The result is a <see cref="CompareAndSwapResult"/>.</summary>
/// <param name="Key">The key.</param>
/// <param name="Expected">The expected value; null if the key must not exist.</param>
/// <param name="Value">The new value.</param>
public sealed record CompareAndSwap(Bytes Key, Bytes? Expected, Bytes Value)
    : INoSerializationVerificationNeeded
{
    /// <summary>Sets a key's value if the key has not changed since a revision.</summary>
    /// <param name="key">The key.</param>
    /// <param name="expectedModRevision">The expected mod revision; 0 if the key must not exist.</param>
    /// <param name="value">The new value.</param>
    public CompareAndSwap(Bytes key, long expectedModRevision, Bytes value)
        : this(key, null, value) => ExpectedModRevision = expectedModRevision;

    /// <summary>The expected mod revision; null if the value is compared.</summary>
    public long? ExpectedModRevision { get; }

    /// <summary>Describes the request without the values, which may be large or confidential.</summary>
    public override string ToString() => $"CompareAndSwap {{ Key = {Key} }}";
}

/// <summary>Reads one page of the keys with a prefix. The result is a <see cref="KeyValuePage"/>.</summary>
/// <param name="Prefix">The prefix; empty for all keys.</param>
/// <param name="From"><see cref="KeyValuePage.Next"/> of the previous page; null for the first page.</param>
/// <param name="Limit">The maximum number of entries.</param>
public sealed record ListKeys(Bytes Prefix, Bytes? From = null, int Limit = KeyValueLimits.PageEntriesMax)
    : INoSerializationVerificationNeeded;

/// <summary>Drops old history. The result is the store's revision, a <see cref="long"/>.</summary>
/// <param name="Revision">The earliest revision that can still be read afterwards.</param>
public sealed record CompactStore(long Revision);

/// <summary>Sets the limits of the store. The result is <see cref="Akka.Done"/>.</summary>
/// <param name="Settings">The settings to change. The others keep their values.</param>
public sealed record ConfigureStore(KeyValueSettings Settings);

/// <summary>Reads the store's size and settings. The result is a <see cref="KeyValueStatus"/>.</summary>
public sealed record GetStoreStatus;
