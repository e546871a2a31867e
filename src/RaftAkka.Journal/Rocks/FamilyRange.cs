namespace RaftAkka.Persistence.Rocks;

/// <summary>The keys from <see cref="From"/> on, without <see cref="Before"/>. Neither is empty.</summary>
internal sealed class FamilyRange(byte[] from, byte[] before)
{
    public ReadOnlySpan<byte> From => from;

    public ReadOnlySpan<byte> Before => before;

    /// <summary>Reads the text of <see cref="ToString"/>; null for any other.</summary>
    public static FamilyRange? Parse(string text) =>
        text.Split('-') is [var first, var end] && IsKey(first) && IsKey(end)
            ? new FamilyRange(Convert.FromHexString(first), Convert.FromHexString(end))
            : null;

    public bool Contains(ReadOnlySpan<byte> key) =>
        key.SequenceCompareTo(From) >= 0 && key.SequenceCompareTo(Before) < 0;

    /// <param name="first">The lowest key of another range; empty for no limit.</param>
    /// <param name="end">The key after that range; empty for no limit.</param>
    public bool Overlaps(ReadOnlySpan<byte> first, ReadOnlySpan<byte> end) =>
        first.SequenceCompareTo(Before) < 0 && (end.IsEmpty || end.SequenceCompareTo(From) > 0);

    public override string ToString() => $"{Convert.ToHexString(from)}-{Convert.ToHexString(before)}";

    private static bool IsKey(string hex) =>
        hex.Length > 0 && hex.Length % 2 == 0 && hex.All(char.IsAsciiHexDigit);
}
