using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Reminders;
using RaftAkka.Protocol.Engines;

namespace RaftAkka.Persistence.Decisions;

/// <summary>What the state stores about a used idempotency key, besides its outcome.</summary>
/// <param name="Expiry">When its outcome expires, by the <see cref="ExpiryClocks"/>.</param>
/// <param name="IsPermanent">Whether the key stays used afterwards.</param>
/// <param name="Fingerprint">The fingerprint of the key's command.</param>
internal sealed record KeyRecord(long Expiry, bool IsPermanent, byte[] Fingerprint)
{
    /// <summary>The record that represents a command id which an entity has stored.</summary>
    public static readonly KeyRecord OfEntity = new(Expiry: 0, IsPermanent: true, Fingerprint: []);

    public static KeyRecord? Find(IStateReader view, byte[] key) =>
        view.Find(key) is { } stored ? Decode(stored) : null;

    public static KeyRecord Decode(ReadOnlySpan<byte> stored)
    {
        var fields = new Unpacker(stored);
        return Read(ref fields);
    }

    public static KeyRecord Read(ref Unpacker fields) => new(
        fields.Number(StoredReminder.TicksMax), fields.Number(1) == 1,
        fields.Bytes(JournalLimits.FingerprintBytesMax).ToArray());

    public Packer WriteTo(Packer fields) =>
        fields.Number(Expiry).Number(IsPermanent ? 1 : 0).Bytes(Fingerprint);

    /// <summary>Whether the key still counts as used. Expired records are only deleted later.</summary>
    public bool Counts(long expiredThrough) => IsPermanent || Expiry > expiredThrough;

    /// <returns>Null if the outcome has expired.</returns>
    public byte[]? FindOutcome(IStateReader view, ReadOnlySpan<byte> key, long expiredThrough) =>
        Expiry > expiredThrough ? view.Find(DecisionKeys.Outcome(Expiry, key))?[1..] : null;
}
