using System.Text;
using System.Text.Json;
using RaftAkka.Persistence.Catalog;
using RaftAkka.Persistence.Reminders;
using RaftAkka.Persistence.State;
using RaftAkka.Protocol.Engines;

namespace RaftAkka.Persistence.Erasing;

/// <summary>
/// Answers <see cref="FindRecipients"/> from the catalog's entries of aggregates. The servers do this lookup,
/// because a role that is limited to some ids may not read the catalog.
/// </summary>
internal static class AggregateRecipients
{
    public static List<string>? Find(FindRecipients query, IStateReader view)
    {
        if (!Counters.Read(view).HasCatalog) return null;

        var id = Encoding.UTF8.GetString(query.Id.Span);
        var owners = ClassesIn(view)
            .Where(names => id.Length > names.Prefix.Length
                && id.StartsWith(names.Prefix, StringComparison.Ordinal))
            .GroupBy(names => names.Prefix.Length).MaxBy(alike => alike.Key);

        // Leave out former regions with an empty queue, so that a limited role needs no permission for them.
        var used = owners?.Where((names, at) =>
            at == 0 || ReminderTable.FindQueue(view, $"{names.Region}/") is { Count: > 0 });
        return [.. used?.Select(names => $"{names.Region}/{id[names.Prefix.Length..]}") ?? []];
    }

    /// <summary>
    /// The id prefix and shard region of each aggregate class. A class may have had several regions, and each
    /// region belongs to the class that used it last.
    /// </summary>
    public static IEnumerable<(string Prefix, string Region)> ClassesIn(IStateReader view) =>
        CatalogTable.ReadUnder("aggregate/"u8, view)
            .OrderByDescending(entry => entry.Revision).Select(NamesIn).DistinctBy(names => names.Region);

    private static (string Prefix, string Region) NamesIn(CatalogEntry entry)
    {
        try
        {
            var value = JsonElement.Parse(entry.Value.Span);
            return (value.GetProperty("IdPrefix").ToString(), value.GetProperty("Region").ToString());
        }
        catch (Exception e) when (e is JsonException or KeyNotFoundException or InvalidOperationException)
        {
            throw new InvalidDataException($"the catalog's entry {entry.Name} names no aggregate", e);
        }
    }
}
