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
        " Waiting continues through an outage of the cluster. The command receives the fencing token in the "
        + $"environment variable {GuardedCommand.TokenVariable}. If the hold (the lock or the leadership) is "
        + "lost, or if raftakka is killed, the command and its child processes are killed. If you give no "
        + "command, raftakka prints the token, and keeps the hold until you stop it.\n\n"
        + "The signals HUP, INT, QUIT, TERM, USR1, USR2, ALRM and WINCH are passed on to the command, which "
        + "receives each signal once. The hold is kept until the command exits. If a signal kills the "
        + "command, or the command exits after HUP, INT, QUIT or TERM, raftakka sends TERM to its remaining "
        + "child processes. It releases the hold only when they have exited. Child processes that outlive "
        + "their parent can be found only on Linux, and only if they keep their environment variables.\n\n"
        + "If the command runs, raftakka exits with the command's status, or with 128 plus the number of the "
        + "signal that killed the command. Otherwise, or if the hold is lost, the exit status is 0: "
        + "released; 1: not acquired; 2: wrong usage, or the command cannot start; 3: the hold was lost, or "
        + "no quorum within the timeout; 4: not permitted.";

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
        Description = "The time to live of the hold. If this process dies, other candidates wait up to this "
            + "long before one takes over. The hold survives a cluster outage of up to half this time. "
            + "Default: 10s.",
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
            Description = "Become a candidate, and publish this value while leading, for example an address.",
            HelpName = "VALUE",
        };
        var follow = new Option<bool>("--follow")
        {
            Description = "Keep running, and print each new leader. Cannot be combined with --as.",
        };
        var verb = new Verb("elect", "Shows an election's leader, or takes part as a candidate. Without "
            + "--as, raftakka prints the leader's token and value, separated by a tab, and fails if there is "
            + "no leader. With --as, raftakka waits until it becomes the leader, and then runs a "
            + "command." + Holding,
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
