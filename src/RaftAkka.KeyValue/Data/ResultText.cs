using System.Text;

namespace RaftAkka.KeyValue.Data;

/// <summary>Prints the members of results for which a record would print only the name of the type.</summary>
internal static class ResultText
{
    private const int ItemsMax = 10;

    public static string Key(ReadOnlyMemory<byte> key) => Encoding.UTF8.GetString(key.Span);

    public static string List<T>(IReadOnlyList<T> items) =>
        $"[{string.Join("; ", items.Take(ItemsMax))}{(items.Count > ItemsMax ? $"; {items.Count - ItemsMax} more" : "")}]";
}
