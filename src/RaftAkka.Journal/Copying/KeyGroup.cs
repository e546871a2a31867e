using System.Text;
using RaftAkka.Persistence.Decisions;
using RaftAkka.Persistence.Formats;

namespace RaftAkka.Persistence.Copying;

/// <summary>A caller's idempotency key in a journal export.</summary>
/// <param name="Text">The key.</param>
/// <param name="Record">Its expiry is relative to the time of the export, and is 0 if it has passed.</param>
/// <param name="Outcome">Empty if it has expired.</param>
internal sealed record CopiedKey(string Text, KeyRecord Record, byte[] Outcome);

/// <summary>An aggregate's revision and some of its callers' idempotency keys, in a journal export.</summary>
internal sealed record KeyGroup(byte[] Id, long Revision, List<CopiedKey> Keys)
{
    /// <summary>
    /// Whether this group holds hashes from the <see cref="ErasedKeys"/> instead of an aggregate's keys.
    /// </summary>
    public bool HasHashes => Revision == 0;

    public static KeyGroup OfHashes(List<CopiedKey> hashes) => new(Id: [], Revision: 0, hashes);

    /// <exception cref="InvalidDataException">The bytes are not valid groups.</exception>
    public static List<KeyGroup> ReadAll(ReadOnlySpan<byte> bytes, bool mayHaveHashes = false)
    {
        var all = new List<KeyGroup>();
        for (var fields = new Unpacker(bytes); fields.HasMore;)
        {
            var group = new KeyGroup(
                fields.Bytes(JournalLimits.IdBytesMax).ToArray(), fields.Number(Gaps.Limit), []);
            if (group.HasHashes && !(mayHaveHashes && group.Id is []))
                throw new InvalidDataException("an aggregate has the revision 0");
            for (var count = fields.Number(); count > 0; count--)
            {
                var text = fields.Bytes();
                CommandIdText.Check(text);
                group.Keys.Add(new CopiedKey(
                    Encoding.UTF8.GetString(text), KeyRecord.Read(ref fields),
                    fields.Bytes(JournalLimits.OutcomeBytesMax).ToArray()));
            }

            if (group.Keys.Exists(key => key.Record.Expiry > ExpiryClocks.TicksMax))
                throw new InvalidDataException("the expiry of a key is out of range");
            if (group.HasHashes && (group.Keys is [] || !group.Keys.TrueForAll(IsHash)))
                throw new InvalidDataException("an erased key needs 32 hexadecimal digits, and an expiry");
            all.Add(group);
        }

        return all;
    }

    public Packer WriteTo(Packer fields)
    {
        fields.Bytes(Id).Number(Revision).Number(Keys.Count);
        foreach (var key in Keys) key.Record.WriteTo(fields.Text(key.Text)).Bytes(key.Outcome);
        return fields;
    }

    private static bool IsHash(CopiedKey key) =>
        key is { Record: { Expiry: > 0, IsPermanent: false, Fingerprint: [] } }
        && key.Outcome is [] or [ErasedKeys.RefusalMark]
        && key.Text.Length == 2 * ErasedKeys.HashBytes && key.Text.All(char.IsAsciiHexDigitLower);
}
