using System.Text;
using System.Text.Json;
using RaftAkka.Persistence.Copying;
using RaftAkka.Persistence.Decisions;
using RaftAkka.Persistence.Formats;

namespace RaftAkka.Persistence.Moving;

/// <summary>A caller's key. Once its outcome has expired, that is empty, and the time is 0.</summary>
internal sealed record RawKey(
    string Key, byte[] Fingerprint, bool IsPermanent, TimeSpan ExpiresIn, byte[] Outcome);

/// <summary>An aggregate's revision with some of its keys: see <see cref="KeyGroup"/>.</summary>
internal sealed record RawAggregate(string PersistenceId, long Revision, RawKey[] Keys) : RawRecord
{
    public static RawAggregate Of(KeyGroup group) => new(
        Encoding.UTF8.GetString(group.Id), group.Revision,
        [
            .. group.Keys.Select(key => new RawKey(
                key.Text, key.Record.Fingerprint, key.Record.IsPermanent, new TimeSpan(key.Record.Expiry),
                key.Outcome)),
        ]);

    /// <exception cref="InvalidDataException">The journal cannot keep it.</exception>
    public void WriteTo(Packer item)
    {
        var keys = Keys.Select(key => new CopiedKey(
            key.Key, new KeyRecord(key.ExpiresIn.Ticks, key.IsPermanent, key.Fingerprint), key.Outcome));
        var id = Packer.Name(PersistenceId, "persistence id", JournalLimits.IdBytesMax);
        KeyGroup.ReadAll(new KeyGroup(id, Revision, [.. keys]).WriteTo(item).Written);
    }

    // A copy tells records apart by this text, so the quotes in the key are escaped.
    public override string ToString() =>
        $"the list of the keys of \"{PersistenceId}\" from "
        + $"\"{JsonEncodedText.Encode(Keys.FirstOrDefault()?.Key ?? "").Value}\" on";
}
