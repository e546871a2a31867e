using System.Text;

namespace RaftAkka.KeyValue.Data;

/// <summary>
/// The revisions at which a key was created and last changed. A revision is the number of changes to the
/// whole store, starting with 1.
/// </summary>
/// <param name="CreateRevision">
/// The revision that created the key. A put after a delete creates the key again.
/// </param>
/// <param name="ModRevision">The revision that last changed the key.</param>
/// <param name="Version">The number of puts since the key was created, including the first.</param>
public readonly record struct KeyVersion(long CreateRevision, long ModRevision, long Version)
{
    /// <summary>The lease that the last put attached the key to. Default: none.</summary>
    public LeaseId Lease { get; init; }

    /// <summary>
    /// The version in replies and snapshots. It is negative if the lease follows, so that a key without a lease needs no bytes for one.
    /// </summary>
    internal long EncodedVersion => Lease.IsNone ? Version : -Version;
}

/// <summary>A key with its value and revisions.</summary>
public sealed class KeyValueEntry
{
    /// <summary>Creates an entry, for example in a fake of the store.</summary>
    /// <param name="key">The key.</param>
    /// <param name="value">The value.</param>
    /// <param name="version">The revisions and the version.</param>
    public KeyValueEntry(ReadOnlyMemory<byte> key, ReadOnlyMemory<byte> value, KeyVersion version) =>
        (Key, Value, KeyVersion) = (key, value, version);

    /// <summary>The key.</summary>
    public ReadOnlyMemory<byte> Key { get; }

    /// <summary>The value.</summary>
    public ReadOnlyMemory<byte> Value { get; }

    /// <summary>The revisions and the version.</summary>
    public KeyVersion KeyVersion { get; }

    /// <summary>The revision of the store that created the key.</summary>
    public long CreateRevision => KeyVersion.CreateRevision;

    /// <summary>The revision of the store that last changed the key.</summary>
    public long ModRevision => KeyVersion.ModRevision;

    /// <summary>The number of puts since the key was created, including the first.</summary>
    public long Version => KeyVersion.Version;

    /// <summary>The lease whose end deletes the key; <see cref="LeaseId.None"/> if the key has none.</summary>
    public LeaseId Lease => KeyVersion.Lease;

    /// <summary>The key as text. Invalid UTF-8 becomes U+FFFD.</summary>
    public string KeyText => Encoding.UTF8.GetString(Key.Span);

    /// <summary>The value as text. Invalid UTF-8 becomes U+FFFD.</summary>
    public string ValueText => Encoding.UTF8.GetString(Value.Span);

    /// <summary>Describes the entry without its value, which may be large or confidential.</summary>
    public override string ToString() => $"{KeyText}: {Value.Length} bytes, revision {ModRevision}, version {Version}";
}
