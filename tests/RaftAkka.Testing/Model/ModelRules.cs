using System.Text;
using RaftAkka.KeyValue.Data;
using State = System.Collections.Immutable.ImmutableSortedDictionary<string, RaftAkka.Testing.Model.ModelEntry>;

namespace RaftAkka.Testing.Model;

internal sealed record ModelEntry(string Value, KeyVersion Version);

/// <summary>What conditions and ranges mean in one state of the <see cref="StoreModel"/>.</summary>
internal static class ModelRules
{
    public static bool Holds(Condition condition, State state)
    {
        var entries = In(condition.Keys, state).Select(entry => (ModelEntry?)entry.Value).DefaultIfEmpty(null);
        return entries.All(entry => condition.Target switch
        {
            ConditionTarget.Value => entry is not null
                && Holds(condition, string.CompareOrdinal(entry.Value, Text(condition.ExpectedValue))),
            ConditionTarget.Version => Holds(condition, (entry?.Version.Version ?? 0) - condition.ExpectedNumber),
            ConditionTarget.CreateRevision => Holds(condition, (entry?.Version.CreateRevision ?? 0) - condition.ExpectedNumber),
            ConditionTarget.Lease => Holds(condition, (entry?.Version.Lease.Value ?? 0) - condition.ExpectedNumber),
            _ => Holds(condition, (entry?.Version.ModRevision ?? 0) - condition.ExpectedNumber),
        });
    }

    private static bool Holds(Condition condition, long difference) => condition.Comparison switch
    {
        Comparison.Equal => difference == 0,
        Comparison.NotEqual => difference != 0,
        Comparison.Greater => difference > 0,
        _ => difference < 0,
    };

    // The machine counts the whole range, as etcd does. Only the .NET client counts what passes the filters.
    public static string Read(RangeQuery query, State state, bool countsFiltered = false)
    {
        var all = In(query.Keys, state).ToList();
        var found = all.Where(entry =>
            entry.Value.Version.CreateRevision >= query.MinCreateRevision && entry.Value.Version.CreateRevision <= query.MaxCreateRevision
            && entry.Value.Version.ModRevision >= query.MinModRevision && entry.Value.Version.ModRevision <= query.MaxModRevision).ToList();
        string SortKey(KeyValuePair<string, ModelEntry> entry) => query.SortBy switch
        {
            RangeSort.Key => entry.Key,
            RangeSort.Value => entry.Value.Value,
            RangeSort.Version => $"{entry.Value.Version.Version:D9}",
            RangeSort.CreateRevision => $"{entry.Value.Version.CreateRevision:D9}",
            _ => $"{entry.Value.Version.ModRevision:D9}",
        };
        var sorted = query.Descending
            ? found.OrderByDescending(SortKey, StringComparer.Ordinal) : found.OrderBy(SortKey, StringComparer.Ordinal);
        var page = sorted.Take(query.CountOnly ? 0 : query.Limit).ToList();
        return Show(
            countsFiltered && query.CountOnly ? found.Count : all.Count,
            hasMore: !query.CountOnly && page.Count < found.Count,
            page.Select(entry => (entry.Key, query.KeysOnly ? "" : entry.Value.Value, entry.Value.Version)));
    }

    public static string Show(long count, bool hasMore, IEnumerable<(string Key, string Value, KeyVersion Version)> entries) =>
        $"{count}{(hasMore ? "+" : "")}[{string.Join(' ', entries)}]";

    public static IEnumerable<KeyValuePair<string, ModelEntry>> In(KeyRange range, State state) =>
        state.Where(entry => Contains(range, entry.Key));

    public static bool Contains(KeyRange range, string key) =>
        string.CompareOrdinal(key, Text(range.First)) >= 0 && (range.End is not { } end || string.CompareOrdinal(key, Text(end)) < 0);

    // For each possible key: who puts it, and who else changes it?
    public static bool ChangesTwice(IReadOnlyList<Operation> operations) =>
        operations.OfType<Operation.NestedOperation>().Any(nested =>
            ChangesTwice(nested.Transaction.Then) || ChangesTwice(nested.Transaction.Else))
        || "abcdefgh".Any(key => operations.Any(one => Puts(one, key) && operations.Any(
            other => !ReferenceEquals(one, other) && (Puts(other, key) || Deletes(other, key)))));

    private static bool Puts(Operation operation, char key) =>
        (operation is Operation.PutOperation put && Text(put.Key) == $"{key}")
        || (operation is Operation.NestedOperation { Transaction: var nested }
            && nested.Then.Concat(nested.Else).Any(inner => Puts(inner, key)));

    private static bool Deletes(Operation operation, char key) =>
        (operation is Operation.DeleteOperation delete && Contains(delete.Keys, $"{key}"))
        || (operation is Operation.NestedOperation { Transaction: var nested }
            && nested.Then.Concat(nested.Else).Any(inner => Deletes(inner, key)));

    public static string Text(ReadOnlyMemory<byte> bytes) => Encoding.Latin1.GetString(bytes.Span);
}
