using RaftAkka.Protocol;
using RaftAkka.Protocol.Rules;
using static RaftAkka.Wire.ProtoWriter;

namespace RaftAkka.Wire;

/// <summary>The repeated field of an append that has the <see cref="LogTerms.Outline"/>.</summary>
internal static class OutlineCodec
{
    private const int TermField = 1;
    private const int IndexField = 2;

    public static int Bytes(IReadOnlyList<EntryId> outline)
    {
        var bytes = 0;
        for (var i = 0; i < outline.Count; i++) bytes += NestedFieldBytes(BytesOf(outline[i]));
        return bytes;
    }

    public static void Write(ref ProtoWriter writer, int field, IReadOnlyList<EntryId> outline)
    {
        for (var i = 0; i < outline.Count; i++)
        {
            writer.StartBytes(field, BytesOf(outline[i]));
            writer.NumberField(TermField, outline[i].Term.Value);
            writer.NumberField(IndexField, outline[i].Index.Value);
        }
    }

    /// <summary>Adds the next element. Only the latest ones are kept, which are an outline, too.</summary>
    public static EntryId[] Extend(EntryId[] outline, ReadOnlyMemory<byte> element)
    {
        const string manifest = Manifests.AppendEntries;
        long term = 0, index = 0;
        var reader = new ProtoReader(manifest, element);
        while (reader.Next(out var tag))
        {
            switch (tag)
            {
                case TermField << 3 | ProtoReader.Varint: term = (long)reader.ReadVarint(); break;
                case IndexField << 3 | ProtoReader.Varint: index = (long)reader.ReadVarint(); break;
                default: reader.Skip(tag); break;
            }
        }

        var first = new EntryId(
            Fields.Term(manifest, "a term of the outline", term),
            Fields.Index(manifest, "an index of the outline", index));
        return [.. outline.TakeLast(LogTerms.OutlineMax - 1), first];
    }

    private static int BytesOf(EntryId id) =>
        NumberFieldBytes(id.Term.Value) + NumberFieldBytes(id.Index.Value);
}
