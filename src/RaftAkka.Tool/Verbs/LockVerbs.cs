using System.CommandLine;
using RaftAkka.KeyValue;
using RaftAkka.KeyValue.Data;
using RaftAkka.KeyValue.Recipes;
using RaftAkka.Tool.Cli;
using RaftAkka.Tool.Guarding;
using RaftAkka.Tool.Output;

namespace RaftAkka.Tool.Verbs;

/// <summary>The verbs <c>lock</c> and <c>elect</c>.</summary>
internal sealed class LockVerbs(ToolConsole console, Services services)
{
    private const string Holding =
        $" The command gets the fencing token in {GuardedCommand.TokenVariable}, and the signals for raftakka. It is killed with its "
        + "children if the hold is lost, or raftakka is killed. A wait outlasts an outage. "
        + "HUP, INT, QUIT, TERM, USR1, USR2, ALRM and WINCH reach the command once, and it keeps the hold "
        + "until it ends. If it ends of a signal, or after one of the first four, its children get TERM, "
        + "and keep the hold until they end. Children that outlive their parent are only found on Linux, "
        + "and only if they keep their environment. "
        + "Without a command, raftakka writes the token, and holds until it is stopped. Exit status: that "
        + "of the command, or 128 plus its signal; or 0: released; 1: not acquired; 2: wrong usage, or the "
        + "command cannot start; 3: lost, or no quorum within the timeout; 4: not permitted.";

    private readonly ClientOptions _client = new();
    private readonly Argument<string> _name = new("NAME") { Description = "The name: up to 256 bytes, without #." };

    private readonly Argument<string[]> _command = new("COMMAND")
    {
        Description = "A program and its arguments, after --.", Arity = ArgumentArity.ZeroOrMore,
    };

    private readonly Option<TimeSpan?> _timeToLive = new("--ttl")
    {
        Description = "How long others wait if this process dies. The hold outlasts an outage of half this time. Default: 10s.",
        HelpName = "TIME",
        CustomParser = Parse.TimeToLive,
    };

    public Verb Lock()
    {
        var noWait = new Option<bool>("--no-wait") { Description = "Fail if the lock is taken. Default: wait without a time limit." };
        var verb = new Verb("lock", "Waits for a lock, and runs a command while it holds the lock." + Holding,
            "raftakka lock --seed 127.0.0.1:4051 migration -- ./migrate.sh")
        {
            noWait,
        };
        return Make(verb, async (coordinator, name, result, watchdog, stop) =>
        {
            var wanted = coordinator.Lock(name);
            var hold = result.GetValue(noWait) ? await wanted.TryAcquireAsync(stop) : await wanted.AcquireAsync(stop);
            return await HoldAsync(
                hold ?? throw ToolException.Failed($"The lock '{name}' is taken. Nothing was run."), result, watchdog, stop);
        });
    }

    public Verb Elect()
    {
        var candidate = new Option<string?>("--as") { Description = "Campaign with this value, such as an address.", HelpName = "VALUE" };
        var follow = new Option<bool>("--follow") { Description = "Without --as: also write each later leader, until stopped." };
        var verb = new Verb("elect", "Shows an election's leader, or campaigns. Writes the leader's token and value, with a tab between "
            + "them, and fails if there is none. With --as, it waits until it leads, and then runs a command." + Holding,
            "raftakka elect --seed 127.0.0.1:4051 scheduler --as host-1 -- ./scheduler.sh",
            "raftakka elect --seed 127.0.0.1:4051 scheduler --follow")
        {
            candidate, follow,
        };
        return Make(verb, async (coordinator, name, result, watchdog, stop) =>
            (result.GetValue(candidate), result.GetValue(follow), result.GetValue(_command)) switch
            {
                (null, _, [_, ..]) => throw ToolException.Usage("Only a candidate runs a command. Add --as VALUE."),
                (null, var follows, _) => await ObserveAsync(coordinator.Election(name), follows, _client.Results(result, console), stop),
                (_, true, _) => throw ToolException.Usage("A candidate cannot also follow. Remove --as or --follow."),
                (var value, _, _) => await HoldAsync(await coordinator.Election(name).CampaignAsync(value, stop), result, watchdog, stop),
            });
    }

    private static async Task<int> ObserveAsync(DistributedElection election, bool follow, Results results, CancellationToken stop)
    {
        try
        {
            await foreach (var leader in election.ObserveAsync(stop))
            {
                results.Elected(leader);
                if (!follow) return leader is null ? ExitCode.Failed : ExitCode.Done;
            }
        }
        catch (OperationCanceledException) when (follow)
        {
            // A signal is the normal end.
        }

        return ExitCode.Done;
    }

    private async Task<int> HoldAsync(Hold hold, ParseResult result, Watchdog? watchdog, CancellationToken stop)
    {
        if (watchdog is not null) return await GuardedCommand.RunAsync(result.GetValue(_command)!, hold, watchdog, stop);

        _client.Results(result, console).Acquired(hold);
        await Task.WhenAny(Task.Delay(Timeout.Infinite, hold.Lost), Task.Delay(Timeout.Infinite, stop));
        return hold.IsHeld ? ExitCode.Done : throw GuardedCommand.Lost(hold, "Stop the work that it protected.");
    }

    private Verb Make(Verb verb, Func<Coordinator, string, ParseResult, Watchdog?, CancellationToken, Task<int>> run)
    {
        verb.Add(_name);
        verb.Add(_command);
        verb.Add(_timeToLive);
        _client.AddTo(verb);
        verb.SetAction(async (result, stop) =>
        {
            var (name, timeToLive) = (result.GetRequiredValue(_name), result.GetValue(_timeToLive));
            if (timeToLive < KeyValueLimits.TimeToLiveMin || timeToLive > KeyValueLimits.TimeToLiveMax)
                throw ToolException.Usage("Invalid --ttl: expected 100ms to 365 days.");

            using var watchdog = result.GetValue(_command) is [_, ..] ? new Watchdog() : null;
            await using var cluster = await services.Connect(_client.Target(result));
            return await cluster.WithStoreAsync(async store =>
            {
                // The prefix makes it work with a certificate that is limited to some keys.
                await using var coordinator = new Coordinator(store.WithLeasePrefix(name), timeToLive);
                return await run(coordinator, name, result, watchdog, stop);
            });
        });
        return verb;
    }
}
