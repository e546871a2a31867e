using System.CommandLine;
using RaftAkka.KeyValue;
using RaftAkka.KeyValue.Data;
using RaftAkka.Tool.Cli;
using RaftAkka.Tool.Cluster;
using RaftAkka.Tool.Output;

namespace RaftAkka.Tool.Verbs;

/// <summary>The verb <c>lease</c> with its commands.</summary>
internal sealed class LeaseVerbs(ToolConsole console, Services services)
{
    private const string Statuses =
        " Exit status 0: done; 1: no such lease, or another definite failure; 2: wrong usage; 3: outcome unknown, or no quorum within "
        + "the timeout; 4: not permitted.";

    public Verb Make() => new(
        "lease",
        "Grants, renews, revokes and shows leases. When a lease expires or is revoked, the store deletes the "
            + "keys that were attached to it with 'put --lease'.",
        "raftakka lease grant --seed 127.0.0.1:4051 30s",
        "raftakka lease list --seed 127.0.0.1:4051")
    {
        Grant(),
        ForLease(
            "renew", "Renews a lease, so that its full time to live starts again.",
            (commands, lease) => commands.RenewAsync(lease)),
        ForLease(
            "keep", "Keeps renewing a lease until you stop the command. When you stop the command, the lease "
                + "is not revoked, but expires after its time to live. If the lease expires or is revoked "
                + "while the command is running, the command fails.",
            (commands, lease) => commands.KeepAsync(lease)),
        ForLease(
            "revoke", "Ends a lease, and atomically deletes all keys that are attached to it.",
            (commands, lease) => commands.RevokeAsync(lease)),
        ForLease(
            "show", "Prints a lease's keys, one per line, and its remaining time to live.",
            (commands, lease) => commands.ShowAsync(lease)),
        WithAction(
            new Verb("list", "Lists all leases." + Statuses, "raftakka lease list --seed 127.0.0.1:4051 --json"),
            (commands, _) => commands.ListAsync()),
    };

    private Verb Grant()
    {
        var timeToLive = new Argument<TimeSpan?>("TTL")
        {
            Description = "The time to live, from 100ms to 365d, in seconds or with a unit, such as 30s or 2m.",
            Arity = ArgumentArity.ExactlyOne,
            CustomParser = Parse.TimeToLive,
        };
        return WithAction(
            new Verb("grant", "Creates a lease, and prints its id." + Statuses,
                "raftakka lease grant --seed 127.0.0.1:4051 30s")
            {
                timeToLive,
            },
            (commands, result) => commands.GrantAsync(result.GetValue(timeToLive)!.Value));
    }

    private Verb ForLease(string name, string description, Func<LeaseCommands, LeaseId, Task> run)
    {
        var lease = new Argument<LeaseId>("ID")
        {
            Description = "The lease's id, as printed by 'lease grant'.",
            CustomParser = Parse.Lease,
        };
        return WithAction(
            new Verb(name, description + Statuses, $"raftakka lease {name} --seed 127.0.0.1:4051 694d77aa9e38260f") { lease },
            (commands, result) => run(commands, result.GetValue(lease)));
    }

    private Verb WithAction(Verb verb, Func<LeaseCommands, ParseResult, Task> run)
    {
        var prefix = new Option<string?>("--prefix")
        {
            Description = "Work only with leases that are restricted to this key prefix. Only keys that "
                + "start with the prefix can be attached to such a lease. You need this option if your TLS "
                + "certificate gives access only to keys with that prefix. Default: all keys.",
            HelpName = "PREFIX",
        };
        var options = new ClientOptions();
        verb.Add(prefix);
        options.AddTo(verb);
        verb.SetAction(async (result, stop) =>
        {
            var target = options.Target(result);
            await using var cluster = await services.Connect(target);
            return await cluster.WithStoreAsync(async store =>
            {
                var scoped = store.WithLeasePrefix(result.GetValue(prefix) ?? "");
                await run(new LeaseCommands(scoped, options.Results(result, console), target.Timeout, stop), result);
                return ExitCode.Done;
            });
        });
        return verb;
    }
}
