using RaftAkka.Persistence.Copying;
using RaftAkka.Persistence.Decisions;
using RaftAkka.Persistence.Formats;

namespace RaftAkka.Persistence.Moving;

/// <summary>A hash of an erased id combined with one of its idempotency keys.</summary>
internal sealed record RawErasedKey(string Hash, bool WasRefused, TimeSpan ExpiresIn);

/// <summary>Some of the <see cref="ErasedKeys"/>.</summary>
internal sealed record RawErasedKeys(RawErasedKey[] Keys) : RawRecord
{
    public static RawErasedKeys Of(KeyGroup group) => new(
    [
        .. group.Keys.Select(
            key => new RawErasedKey(key.Text, key.Outcome is not [], new TimeSpan(key.Record.Expiry))),
    ]);

    /// <exception cref="InvalidDataException">The record is invalid.</exception>
    public void WriteTo(Packer item)
    {
        var keys = Keys.Select(key => new CopiedKey(
            key.Hash, ErasedKeys.RecordOf(key.ExpiresIn.Ticks),
            key.WasRefused ? [ErasedKeys.RefusalMark] : []));
        KeyGroup.ReadAll(KeyGroup.OfHashes([.. keys]).WriteTo(item).Written, mayHaveHashes: true);
    }

    public override string ToString() =>
        $"the list of the erased keys from {Keys.FirstOrDefault()?.Hash} on";
}
