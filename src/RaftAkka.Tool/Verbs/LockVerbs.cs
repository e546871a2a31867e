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
        " If the cluster is unavailable, raftakka keeps waiting. Your command receives a fencing token in "
        + $"the environment variable {GuardedCommand.TokenVariable}. The token is a number that grows with "
        + "each new holder, so that other systems can reject a former holder. If raftakka loses the lock or "
        + "the leadership, or is killed, your command and its child processes are killed too. If you give no "
        + "command, raftakka prints the token, and keeps the lock or the leadership until you stop "
        + "raftakka.\n\n"
        + "raftakka forwards the signals HUP, INT, QUIT, TERM, USR1, USR2, ALRM and WINCH to your command, "
        + "which receives each signal once. raftakka keeps the lock or the leadership until your command "
        + "exits.\n\n"
        + "Your command may leave child processes behind when a signal kills it, or when it exits after HUP, "
        + "INT, QUIT or TERM. In those cases, raftakka sends TERM to the child processes, and releases the "
        + "lock or the leadership only after they have exited. raftakka can find such orphaned processes "
        + "only on Linux, and only if they still have the environment variables that they inherited.\n\n"
        + "Normally, raftakka exits with your command's exit status. If a signal kills your command, the "
        + "status is 128 plus the number of the signal. If no command has run, or if raftakka has lost the "
        + "lock or the leadership, the status has one of the following meanings. 0: the lock or the "
        + "leadership was released; 1: it was not acquired; 2: wrong usage, or your command cannot start; 3: "
        + "the lock or the leadership was lost, or there was no quorum within the timeout; 4: not permitted.";

    private readonly ClientOptions _client = new();
    private readonly Argument<string> _name = new("NAME")
    {
        Description = "The name of the lock or election. It can have up to 256 bytes, "
            + "and must not contain #.",
    };

    private readonly Argument<string[]> _command = new("COMMAND")
    {
        Description = "The program to run and its arguments. Put them after --.",
        Arity = ArgumentArity.ZeroOrMore,
    };

    private readonly Option<TimeSpan?> _timeToLive = new("--ttl")
    {
        Description = "How long the lock or the leadership lasts if this process stops renewing it. If this "
            + "process dies, the other candidates wait up to this long before one of them takes over. If the "
            + "cluster is unavailable for at most half this time, this process keeps the lock or the "
            + "leadership. Default: 10s.",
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
        var candidate = new Option<string?>("--as")
        {
            Description = "Take part in the election as a candidate. While this process is the leader, "
                + "others can read the value that you give here, for example the process's address.",
            HelpName = "VALUE",
        };
        var follow = new Option<bool>("--follow")
        {
            Description = "Keep running, and print each new leader. You cannot combine this option with "
                + "--as.",
        };
        var verb = new Verb("elect", "Shows an election's leader, or takes part as a candidate. Without "
            + "--as, raftakka prints the current leader's fencing token, a tab, and the value that the "
            + "leader has published. It fails if the election has no leader. With --as, raftakka waits until "
            + "it becomes the leader, and then runs a command." + Holding,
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
