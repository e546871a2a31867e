using System.CommandLine;
using System.CommandLine.Parsing;
using RaftAkka.KeyValue;
using RaftAkka.KeyValue.Data;
using RaftAkka.Tool.Cli;
using RaftAkka.Tool.Output;

namespace RaftAkka.Tool.Verbs;

/// <summary>The verb <c>store</c>: the size and the limits of the key-value store.</summary>
internal sealed class StoreVerbs(ToolConsole console, Services services)
{
    private const string Statuses =
        " Exit status 0: done; 1: a definite failure; 2: wrong usage; 3: outcome unknown, or no quorum "
        + "within the timeout; 4: not permitted.";

    private const string ShowExample = "raftakka store show --seed 127.0.0.1:4051";
    private const string SetExample = "raftakka store set --seed 127.0.0.1:4051 --history-size-max 256MiB";

    public Verb Make() => new(
        "store", "Shows the size of the key-value store, and sets its limits.", ShowExample, SetExample)
    {
        WithAction(new Verb("show", "Prints the store's size and limits." + Statuses, ShowExample), null),
        Set(),
    };

    private Verb Set()
    {
        var bytes = Parse.Bytes("size", 0, long.MaxValue);
        var size = Limit(
            "--size-max", "SIZE|auto",
            "The total size of keys and values at which the store refuses new data. The default is 'auto', "
                + "which derives the limit from the memory of the voting server that has the least memory. "
                + "If you set a fixed size instead, the limit no longer protects the servers from running "
                + "out of memory.",
            result => result.Tokens[0].Value == "auto" ? long.MaxValue : bytes(result));
        var history = Limit("--history-size-max", "SIZE", "The maximum size of the store's history, which "
            + "holds the earlier values of keys.", bytes);
        var age = Limit(
            "--history-age", "TIME",
            "How long the store keeps a change in its history. Changes are discarded sooner if the history "
                + "reaches its size limit.",
            result => result.Tokens[0].Value is "0" or "0s" ? TimeSpan.Zero : Parse.TimeToLive(result));
        var revisions = Limit(
            "--history-revisions", "N",
            "How many of the latest revisions stay in the history even if they are older than --history-age. "
                + "The store keeps fewer revisions if the history reaches its size limit.",
            Parse.Count("number of revisions", 0, int.MaxValue));
        Option[] limits = [size, history, age, revisions];

        var verb = new Verb(
            "set",
            "Changes the store's limits on all servers. Limits that you do not pass stay as they are. "
                + "Lowering a limit never deletes keys, but the store may discard part of its history, which "
                + "holds the keys' earlier values." + Statuses,
            SetExample, "raftakka store set --seed 127.0.0.1:4051 --size-max 2GiB");
        foreach (var limit in limits) verb.Add(limit);
        verb.Validators.Add(result =>
        {
            if (limits.All(limit => result.GetResult(limit) is null))
                result.AddError($"name a limit: {string.Join(", ", limits.Select(limit => limit.Name))}.");
        });
        return WithAction(verb, (result, current) => current with
        {
            StoreBytesMax = result.GetValue(size) ?? current.StoreBytesMax,
            HistoryBytesMax = result.GetValue(history) ?? current.HistoryBytesMax,
            HistoryAge = result.GetValue(age) ?? current.HistoryAge,
            HistoryRevisions = result.GetValue(revisions) ?? current.HistoryRevisions,
        });
    }

    private static Option<T> Limit<T>(string name, string form, string help, Func<ArgumentResult, T> parse) =>
        new(name) { HelpName = form, Description = help, CustomParser = parse };

    private Verb WithAction(Verb verb, Func<ParseResult, KeyValueSettings, KeyValueSettings>? change)
    {
        var options = new ClientOptions();
        options.AddTo(verb);
        verb.SetAction(async (result, stop) =>
        {
            var target = options.Target(result);
            await using var cluster = await services.Connect(target);
            return await cluster.WithStoreAsync(async store =>
            {
                var status = await store.StatusAsync(target.Timeout, stop);
                if (change is not null)
                {
                    await store.ConfigureAsync(change(result, status.Settings), target.Timeout, stop);
                    status = await store.StatusAsync(target.Timeout, stop);
                }

                var quota = await ((KeyValueClient)store).QuotaAsync(target.Timeout, stop);
                options.Results(result, console).Store(new StoreReport(status, quota));
                return ExitCode.Done;
            });
        });
        return verb;
    }
}
