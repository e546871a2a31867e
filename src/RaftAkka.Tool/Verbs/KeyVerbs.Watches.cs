using System.CommandLine;
using RaftAkka.KeyValue.Data;
using RaftAkka.Tool.Cli;

namespace RaftAkka.Tool.Verbs;

// The verb watch.
internal sealed partial class KeyVerbs
{
    private Verb Watch()
    {
        var prefix = new Argument<string>("PREFIX")
        {
            Description = "The prefix of the keys. Default: all keys.",
            Arity = ArgumentArity.ZeroOrOne,
            DefaultValueFactory = static _ => "",
        };
        var exact = new Option<bool>("--exact")
        {
            Description = "Treat PREFIX as a complete key, and watch only that key.",
        };
        var from = new Option<long?>("--from-revision")
        {
            Description = "Start with the changes of this revision. The command fails if the store has "
                + "already discarded that revision from its history. Default: the next revision.",
            HelpName = "REVISION",
            CustomParser = Parse.Revision,
        };
        var only = new Option<ChangeKind?>("--only")
        {
            Description = "Print only this kind of change. Default: both kinds.",
            HelpName = "put|del",
            CustomParser = result => Parse.OneOf<ChangeKind?>(result, ("put", ChangeKind.Put), ("del", ChangeKind.Delete)),
        };
        var previous = new Option<bool>("--previous")
        {
            Description = "For each change, also print the key's previous entry. The previous entry appears "
                + "only in the output of --json.",
        };
        var limit = new Option<int?>("--limit")
        {
            Description = "Stop after this many changes. If the last of those changes was part of a revision "
                + "with further changes, the command prints the rest of that revision too. Default: no "
                + "limit.",
            HelpName = "COUNT",
            CustomParser = Parse.Count("limit", 1, int.MaxValue),
        };
        return MakeReading(
            new Verb("watch", "Prints changes to keys as they happen. Stop the command with Ctrl+C. Each "
                + "change is one line with these tab-separated fields: the revision, 'put' or 'del', the "
                + "key, and the new value. With --json, each revision is one line of JSON. The watch "
                + "continues when the leader changes, and misses no change. If the watch falls so far behind "
                + "that the store has already discarded the next change from its history, the command "
                + "fails." + Statuses,
                "raftakka watch --seed 127.0.0.1:4051 config/",
                "raftakka watch --seed 127.0.0.1:4051 --exact colour --limit 1")
            {
                prefix, exact, from, only, previous, limit,
            },
            (commands, result, stop) =>
            {
                var key = Bytes(result.GetValue(prefix) ?? "");
                return commands.WatchAsync(
                    new WatchQuery(result.GetValue(exact) ? KeyRange.Key(key) : KeyRange.Prefix(key))
                    {
                        From = result.GetValue(from) ?? 0, Only = result.GetValue(only), WithPrevious = result.GetValue(previous),
                    },
                    result.GetValue(limit) ?? int.MaxValue, stop);
            });
    }
}
