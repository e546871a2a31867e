using System.CommandLine;
using RaftAkka.KeyValue.Data;
using RaftAkka.Tool.Cli;

namespace RaftAkka.Tool.Verbs;

/// <summary>The options of <c>list</c>.</summary>
internal sealed class RangeOptions
{
    private readonly Option<int?> _limit = new("--limit")
    {
        Description = "The maximum number of keys. Default: no limit.",
        HelpName = "COUNT",
        CustomParser = Parse.Count("limit", 1, int.MaxValue),
    };

    private readonly Option<RangeSort> _sort = new("--sort")
    {
        Description = "What to sort by: key, version, created, modified or value. Unless you sort by key, "
            + "the whole list has to fit into the memory of this process. Default: key.",
        HelpName = "WHAT",
        CustomParser = result => Parse.OneOf(
            result, ("key", RangeSort.Key), ("version", RangeSort.Version), ("created", RangeSort.CreateRevision),
            ("modified", RangeSort.ModRevision), ("value", RangeSort.Value)),
    };

    private readonly Option<bool> _descending = new("--descending")
    {
        Description = "Sort in descending order.",
    };
    private readonly Option<bool> _keysOnly = new("--keys-only") { Description = "Leave out the values." };
    private readonly Option<bool> _countOnly = new("--count") { Description = "Write only the number of keys." };

    public static Option<long?> Revision() => new("--revision")
    {
        Description = "Read the store as it was at this revision. The command fails if the store has already "
            + "discarded that revision from its history. Default: the current revision.",
        HelpName = "REVISION",
        CustomParser = Parse.Revision,
    };

    private readonly Option<long?> _revision = Revision();

    public void AddTo(Verb verb)
    {
        verb.Add(_revision);
        verb.Add(_limit);
        verb.Add(_sort);
        verb.Add(_descending);
        verb.Add(_keysOnly);
        verb.Add(_countOnly);
    }

    /// <summary>The query for a range, and the maximum number of entries; null without any of the options.</summary>
    public (RangeQuery Query, int Limit)? Query(ParseResult result, KeyRange keys)
    {
        var query = new RangeQuery(keys)
        {
            Revision = result.GetValue(_revision) ?? 0, SortBy = result.GetValue(_sort), Descending = result.GetValue(_descending),
            KeysOnly = result.GetValue(_keysOnly), CountOnly = result.GetValue(_countOnly),
        };
        var limit = result.GetValue(_limit);
        return limit is null && query == new RangeQuery(keys) ? null : (query, limit ?? int.MaxValue);
    }
}
