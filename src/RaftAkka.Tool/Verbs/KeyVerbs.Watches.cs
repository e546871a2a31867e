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
        var exact = new Option<bool>("--exact") { Description = "Watch only the key PREFIX itself." };
        var from = new Option<long?>("--from-revision")
        {
            Description = "The first revision whose changes are written. It must still be in the history. Default: the next one.",
            HelpName = "REVISION",
            CustomParser = Parse.Revision,
        };
        var only = new Option<ChangeKind?>("--only")
        {
            Description = "The only kind of changes to write. Default: both kinds.",
            HelpName = "put|del",
            CustomParser = result => Parse.OneOf<ChangeKind?>(result, ("put", ChangeKind.Put), ("del", ChangeKind.Delete)),
        };
        var previous = new Option<bool>("--previous") { Description = "With --json, also write the entry before each change." };
        var limit = new Option<int?>("--limit")
        {
            Description = "End after this number of changes, and the others of the same revision. Default: no end.",
            HelpName = "COUNT",
            CustomParser = Parse.Count("limit", 1, int.MaxValue),
        };
        return MakeReading(
            new Verb("watch", "Writes the changes of keys as they happen. Stop it with Ctrl+C. Each change is a "
                + "line with the revision, 'put' or 'del', the key, and the new value, with tabs between them; with --json, each "
                + "revision is a document on a line. It continues after changes of leader, and misses nothing. If the history no longer "
                + "has the next revision, it fails." + Statuses,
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
