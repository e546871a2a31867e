using System.CommandLine;
using RaftAkka.KeyValue.Data;
using RaftAkka.Tool.Cli;

namespace RaftAkka.Tool.Verbs;

// The verbs for transactions and history: txn and compact.
internal sealed partial class KeyVerbs
{
    private Verb Transact()
    {
        var conditions = new Option<Condition[]>("--if")
        {
            Description = "A condition: 'exists KEY', 'absent KEY', 'lease KEY = ID' or 'value KEY = VALUE'. "
                + "You can also compare a key's version, or the revision at which the key was created or "
                + "last modified, as in 'version KEY != 1', 'created KEY < 1' and 'modified KEY > 1'. To "
                + "compare a value, a version or a revision, you can use the operators =, !=, < and >. "
                + "Repeat the option to give several conditions, all of which must hold.",
            HelpName = "CONDITION",
            Arity = ArgumentArity.OneOrMore,
            CustomParser = TransactionWords.ParseConditions,
        };
        var then = Operations("--then", "An operation to run if all conditions hold");
        var otherwise = Operations("--else", "An operation to run if any condition fails");
        return MakeReading(
            new Verb("txn", "Runs a transaction. If all conditions hold, the --then operations run. "
                + "Otherwise the --else operations run. Either way, the transaction is one atomic change. "
                + "Quote any key or value that contains spaces. Keys that the transaction reads are printed "
                + "in the same format as by 'list'. Exit status 0: the conditions held; 1: a condition "
                + "failed and the --else operations took effect, or a definite failure; 2: wrong usage; 3: "
                + "outcome unknown, or no quorum within the timeout.",
                "raftakka txn --seed 127.0.0.1:4051 --if 'value seat/12 = free' --then 'put seat/12 ann' --else 'get seat/12'",
                "raftakka txn --seed 127.0.0.1:4051 --then 'put a 1' --then 'del b' --then 'clear old/'")
            {
                conditions, then, otherwise,
            },
            (commands, result, stop) => commands.TransactAsync(
                new Transaction
                {
                    If = result.GetValue(conditions) ?? [], Then = result.GetValue(then) ?? [],
                    Else = result.GetValue(otherwise) ?? [],
                },
                stop));
    }

    private Verb Compact()
    {
        var revision = new Argument<long?>("REVISION")
        {
            Description = "The earliest revision that can still be read afterwards. Default: the current "
                + "revision.",
            Arity = ArgumentArity.ZeroOrOne,
            CustomParser = Parse.Revision,
        };
        return Make(
            new Verb("compact", "Discards the old values of keys from before a given revision. The store "
                + "keeps such values as its history, so that clients can read and watch earlier revisions. "
                + "Servers also discard old history automatically. Current values are not affected. Old "
                + "values stay in the log, in snapshots and in backups until those files are "
                + "replaced." + Statuses,
                "raftakka compact --seed 127.0.0.1:4051")
            {
                revision,
            },
            (commands, result, stop) => commands.CompactAsync(result.GetValue(revision), stop));
    }

    private static Option<Operation[]> Operations(string name, string when) => new(name)
    {
        Description = $"{when}: {TransactionWords.Operations}. Repeat the option to run several operations.",
        HelpName = "OPERATION",
        Arity = ArgumentArity.OneOrMore,
        CustomParser = TransactionWords.ParseOperations,
    };
}
