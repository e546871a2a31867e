using System.Text;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Formats;

namespace RaftAkka.Persistence.Server;

/// <summary>
/// Filters the output of <c>ids</c> and <c>events</c>. The tool reads everything, and filters on the client.
/// </summary>
/// <param name="prefix">The prefix of the persistence ids; empty for all.</param>
/// <param name="types">The types of the events; none for all.</param>
internal sealed class EventFilter(string prefix, string[] types)
{
    private readonly byte[] _prefix = Encoding.UTF8.GetBytes(prefix);

    public bool HasTypes => types is not [];

    public bool IncludesId(ReadOnlySpan<byte> id) => id.StartsWith(_prefix);

    public bool IncludesEvent(ReadOnlySpan<byte> record) =>
        IncludesId(new Unpacker(record).Bytes()) && (!HasTypes || IncludesType(StoredType.Of(record).Name));

    // Akka's serializers name a class with its assembly, as in "Shop.Order+Paid, Shop".
    private bool IncludesType(string stored)
    {
        var name = stored.Split(',', 2)[0];
        return types.ContainsAny(stored, name, name[(name.LastIndexOfAny(['.', '+']) + 1)..]);
    }
}
