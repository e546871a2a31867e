using System.Text;
using RaftAkka.Persistence.Formats;

namespace RaftAkka.Persistence.Views;

/// <summary>The events that the servers give a view, and keep for it. They know no types.</summary>
/// <param name="tag">The tag of the events; empty for any.</param>
/// <param name="idPrefixes">The beginnings of their ids; none for all ids but those of sharding.</param>
internal sealed class ViewSelection(byte[] tag, byte[][] idPrefixes)
{
    public const int BytesMax = 4096;

    public byte[] Tag => tag;

    public IReadOnlyList<byte[]> IdPrefixes => idPrefixes;

    public Source Source => tag.Length == 0 ? Source.All : Source.Tag;

    /// <exception cref="InvalidDataException">The bytes are no selection.</exception>
    public static ViewSelection Decode(ReadOnlySpan<byte> bytes)
    {
        if (bytes.Length > BytesMax)
            throw new InvalidDataException($"a view's tag and prefixes have over {BytesMax} bytes");

        var fields = new Unpacker(bytes);
        var tag = fields.Bytes(JournalLimits.TagBytesMax).ToArray();
        var prefixes = new List<byte[]>();
        while (fields.HasMore) prefixes.Add(fields.Bytes().ToArray());
        return new ViewSelection(tag, [.. prefixes]);
    }

    public byte[] Encode()
    {
        using var fields = new Packer();
        fields.Bytes(tag);
        foreach (var prefix in idPrefixes) fields.Bytes(prefix);
        return fields.ToArray();
    }

    public bool ReadsId(ReadOnlySpan<byte> id)
    {
        if (IsOfSharding(id)) return false;

        foreach (var prefix in idPrefixes)
            if (id.StartsWith(prefix)) return true;
        return idPrefixes.Length == 0;
    }

    /// <param name="id">The event's persistence id.</param>
    /// <param name="tags">Its tags, each after its length.</param>
    public bool Reads(ReadOnlySpan<byte> id, ReadOnlySpan<byte> tags) =>
        (tag.Length == 0 || new Unpacker(tags).Contains(tag)) && ReadsId(id);

    public bool Reads(ReadOnlySpan<byte> record)
    {
        var stored = EventFields.OfRecord(record, out var id);
        return Reads(id, stored.Tags);
    }

    /// <summary>Whether, of an id that both read, this selection has every event of another.</summary>
    public bool CoversTag(ViewSelection other) => tag.Length == 0 || tag.SequenceEqual(other.Tag);

    /// <summary>Whether this selection has every event of another.</summary>
    public bool Covers(ViewSelection other) =>
        CoversTag(other)
        && (idPrefixes.Length == 0
            || (other.IdPrefixes.Count > 0
                && other.IdPrefixes.All(longer => idPrefixes.Any(prefix => longer.StartsWith(prefix)))));

    /// <summary>Such as <c>order-*,cart-* tag:paid</c>, or <c>*</c> for all events.</summary>
    public override string ToString()
    {
        var ids = idPrefixes.DefaultIfEmpty([]).Select(prefix => $"{Encoding.UTF8.GetString(prefix)}*");
        return string.Join(',', ids) + (tag.Length == 0 ? "" : $" tag:{Encoding.UTF8.GetString(tag)}");
    }

    // Akka.Cluster.Sharding deletes its own events after each snapshot. An entity may use its path as its id,
    // which also begins with /system/sharding/.
    private static bool IsOfSharding(ReadOnlySpan<byte> id) =>
        id.StartsWith("/sharding/"u8)
        || (id.StartsWith("/system/sharding/"u8) && id.EndsWith("Coordinator/singleton/coordinator"u8));
}
