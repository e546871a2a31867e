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
            Description = $"A condition: {TransactionWords.Conditions}. May be repeated; all must hold.",
            HelpName = "CONDITION",
            Arity = ArgumentArity.OneOrMore,
            CustomParser = TransactionWords.ParseConditions,
        };
        var then = Operations("--then", "An operation if all conditions hold");
        var otherwise = Operations("--else", "An operation if one does not");
        return MakeReading(
            new Verb("txn", "Runs a transaction: if all conditions hold, the operations after --then, otherwise those after --else, "
                + "as one change. Put keys and values with spaces into quotes. Writes the keys that it reads like 'list'. Exit status "
                + "0: the conditions held; 1: they did not, and the operations after --else took effect, or a definite failure; 2: "
                + "wrong usage; 3: outcome unknown, or no quorum within the timeout.",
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
            Description = "The earliest revision that can still be read afterwards. Default: the current one.",
            Arity = ArgumentArity.ZeroOrOne,
            CustomParser = Parse.Revision,
        };
        return Make(
            new Verb("compact", "Drops the history before a revision. Servers do this automatically. "
                + "Current values remain. Old ones stay in the log, snapshots and backups until those are "
                + "replaced." + Statuses,
                "raftakka compact --seed 127.0.0.1:4051")
            {
                revision,
            },
            (commands, result, stop) => commands.CompactAsync(result.GetValue(revision), stop));
    }

    private static Option<Operation[]> Operations(string name, string when) => new(name)
    {
        Description = $"{when}: {TransactionWords.Operations}. May be repeated.",
        HelpName = "OPERATION",
        Arity = ArgumentArity.OneOrMore,
        CustomParser = TransactionWords.ParseOperations,
    };
}
