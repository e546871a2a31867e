using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Projections;
using RaftAkka.Persistence.State;
using RaftAkka.Protocol.Engines;

namespace RaftAkka.Persistence.Copying;

/// <summary>
/// Reads a page of <see cref="EraseMark"/>s, after the hash of an id. The last page is empty.
/// </summary>
internal sealed record ExportMarks(ReadOnlyMemory<byte> After) : JournalQuery<PairPage>;

/// <summary>Stores the pairs that <see cref="ExportMarks"/> has read.</summary>
internal sealed record ImportMarks(PairPage Pairs) : JournalCommand;

/// <summary>The erase marks in a journal export, as pairs of an id's hash and its stored mark.</summary>
internal static class MarkCopies
{
    /// <summary>Answers the query. It leaves out the marks that have only an offset.</summary>
    public static PairPage Read(ExportMarks query, IStateReader view, Packer items)
    {
        using var marks = EraseMarks.ScanAfter(view, query.After.Span);
        while (items.Length < Page.BytesMax && marks.MoveNext())
            if (EraseMark.Decode(marks.Value).Erases > 0) items.Bytes(marks.Key[1..]).Bytes(marks.Value);
        return new PairPage(items.WrittenMemory);
    }

    /// <exception cref="InvalidDataException">A pair is not a valid mark.</exception>
    public static void Check(PairPage page)
    {
        foreach (var (hash, value) in page.ReadPairs())
            if (hash.Length != EraseMarks.HashBytes || EraseMark.Decode(value) is not
                { Erases: > 0 and < Gaps.Limit, Revision: < Gaps.Limit, SequenceNr: < Gaps.Limit })
                throw new InvalidDataException("the mark of an erase has an invalid hash or number");
    }

    public static JournalReply Import(ImportMarks import, IStateWriter state, IdTable ids, long lastOffset)
    {
        // A mark beyond the journal's last offset would make every writer of its id look outdated.
        var pairs = import.Pairs.ReadPairs();
        if (pairs.Exists(pair => EraseMark.Decode(pair.Value).Offset > lastOffset)) return new NotImporting();

        foreach (var (hash, value) in pairs) state.Put(EraseMarks.KeyOfHash(hash), value);
        ids.ForgetErases();
        return Done.Instance;
    }
}
