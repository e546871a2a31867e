using RaftAkka.Persistence.Copying;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Projections;
using RaftAkka.Persistence.State;

namespace RaftAkka.Persistence.Moving;

/// <summary>
/// The marker that remains of an erased id, keyed by the id's hash: see <see cref="EraseMark"/>.
/// </summary>
internal sealed record RawErase(byte[] IdHash, long Offset, long Erases, long Revision, long SequenceNr)
    : RawRecord
{
    public static RawErase Of(byte[] idHash, EraseMark mark) =>
        new(idHash, mark.Offset, mark.Erases, mark.Revision, mark.SequenceNr);

    /// <exception cref="InvalidDataException">The record is invalid.</exception>
    public void WriteTo(Packer item)
    {
        using var value = new Packer();
        new EraseMark(Offset, Erases, Revision, SequenceNr).WriteTo(value);
        MarkCopies.Check(new PairPage(item.Bytes(IdHash).Bytes(value.Written).WrittenMemory));
    }

    public override string ToString() =>
        $"the erase of the id with the hash {Convert.ToBase64String(IdHash)}";
}
