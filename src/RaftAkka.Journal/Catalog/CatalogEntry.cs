using System.Text;
using System.Text.Unicode;
using RaftAkka.Persistence.Formats;

namespace RaftAkka.Persistence.Catalog;

/// <summary>A value that the application records about itself. No journal command interprets it.</summary>
/// <param name="Name">The entry's kind and subject, as <c>kind/subject</c>.</param>
/// <param name="Value">JSON.</param>
internal sealed record CatalogEntry(string Name, ReadOnlyMemory<byte> Value)
{
    public const int NameBytesMax = 2048;
    public const int ValueBytesMax = 512 * 1024;

    /// <summary>The catalog's revision after the entry's last put. The servers set it.</summary>
    public long Revision { get; init; }

    /// <summary>The journal's last offset at that put. The servers set it.</summary>
    public long Offset { get; init; }

    public bool IsWithinLimits =>
        Encoding.UTF8.GetByteCount(Name) <= NameBytesMax && Value.Length <= ValueBytesMax;

    public static byte[] Encode(IEnumerable<CatalogEntry> entries)
    {
        using var fields = new Packer();
        foreach (var entry in entries) entry.WriteTo(fields);
        return fields.ToArray();
    }

    /// <summary>The returned entries point into the buffer; they do not copy it.</summary>
    /// <exception cref="InvalidDataException">The bytes are not valid entries.</exception>
    public static List<CatalogEntry> ReadAll(ReadOnlyMemory<byte> bytes)
    {
        var all = new List<CatalogEntry>();
        for (var fields = new Unpacker(bytes.Span); fields.HasMore;)
        {
            var name = fields.Bytes(NameBytesMax);
            if (name.IsEmpty || !Utf8.IsValid(name))
                throw new InvalidDataException("the name of a catalog's entry is empty, or no valid UTF-8");

            all.Add(new CatalogEntry(Encoding.UTF8.GetString(name), fields.BytesOf(bytes, ValueBytesMax))
            {
                Revision = fields.Number(Gaps.OffsetMax),
                Offset = fields.Number(),
            });
        }

        return all;
    }

    public Packer WriteTo(Packer fields) =>
        fields.Text(Name).Bytes(Value.Span).Number(Revision).Number(Offset);
}
