using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Reminders;
using RaftAkka.Protocol.Engines;

namespace RaftAkka.Persistence.Decisions;

/// <summary>What the state has about a used key, besides its outcome.</summary>
/// <param name="Expiry">When its outcome expires, by the <see cref="ExpiryClocks"/>.</param>
/// <param name="IsPermanent">Whether the key stays used afterwards.</param>
/// <param name="Fingerprint">That of its command.</param>
internal sealed record KeyRecord(long Expiry, bool IsPermanent, byte[] Fingerprint)
{
    /// <summary>Stands for the id of a command that an entity has stored.</summary>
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

    /// <summary>Deletion lags behind the expiry, so a record may exist and no longer count.</summary>
    public bool Counts(long expiredThrough) => IsPermanent || Expiry > expiredThrough;

    /// <returns>Null if the outcome has expired.</returns>
    public byte[]? FindOutcome(IStateReader view, ReadOnlySpan<byte> key, long expiredThrough) =>
        Expiry > expiredThrough ? view.Find(DecisionKeys.Outcome(Expiry, key))?[1..] : null;
}
