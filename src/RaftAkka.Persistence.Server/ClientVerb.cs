using System.CommandLine;
using System.Text;
using RaftAkka.Client;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Connections;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Server.Groups;
using RaftAkka.Protocol;
using RaftAkka.Tool.Cli;
using RaftAkka.Tool.Cluster;
using RaftAkka.Tool.Output;
using RaftAkka.Tool.Verbs;

namespace RaftAkka.Persistence.Server;

/// <summary>One run of a verb, connected to a journal.</summary>
/// <param name="Line">The command line.</param>
/// <param name="Raft">The cluster's client.</param>
/// <param name="Journal">The journal's calls.</param>
/// <param name="IsJson">Whether the command line has <c>--json</c>.</param>
/// <param name="Stop">A signal cancels it, and also ends the open calls.</param>
internal sealed record VerbRun(
    ParseResult Line, RaftClient Raft, JournalClient Journal, bool IsJson, CancellationToken Stop)
{
    /// <summary>Whether <c>--data</c> has opened the journal, so that no application can reach it.</summary>
    public bool IsOffline { get; init; }
}

/// <summary>Gives a verb the options that name a journal, and the exit statuses of raftakka.</summary>
internal static class ClientVerb
{
    public static readonly ClusterId Cluster = new(JournalDefaults.ClusterId);

    /// <param name="verb">The verb, with its own arguments and options.</param>
    /// <param name="console">The streams.</param>
    /// <param name="run">Does the work, and returns the exit status.</param>
    /// <param name="mayCreate">Whether <c>--data</c> may name a new directory.</param>
    public static Verb WithJournal(
        this Verb verb, ToolConsole console, Func<VerbRun, Task<int>> run, bool mayCreate = false)
    {
        var options = new ClientOptions(Cluster);
        var data = new Option<string?>("--data")
        {
            Description = "Instead of a cluster, the directory of an embedded journal whose application is "
                + "stopped, or of a restored backup.",
            HelpName = "DIR",
        };
        options.AddTo(verb);
        verb.Add(data);
        verb.SetAction(async (line, stop) =>
        {
            var isOffline = line.GetValue(data) is not null;
            Task<int> UseAsync(RaftClient raft, JournalClient journal) =>
                RunAsync(new(line, raft, journal, options.IsJson(line), stop) { IsOffline = isOffline }, run);

            if (line.GetValue(data) is { } directory)
                return options.NamesCluster(line)
                    ? throw ToolException.Usage("--data excludes --seed, --config and --cluster.")
                    : await StoppedJournal.UseAsync(directory, mayCreate, console, UseAsync);

            await using var cluster = RaftCommands.Connect(options.Target(line), console.Warn);
            return await UseAsync(cluster.Client, new JournalClient(cluster.Client));
        });
        return verb;
    }

    /// <summary>The bytes of a persistence id or a tag from the command line.</summary>
    public static byte[] Name(string text, string what = "id", int bytesMax = JournalLimits.IdBytesMax) =>
        Encoding.UTF8.GetByteCount(text) <= bytesMax
            ? Encoding.UTF8.GetBytes(text)
            : throw ToolException.Usage($"invalid {what}: expected at most {bytesMax} bytes of UTF-8.");

    private static async Task<int> RunAsync(VerbRun call, Func<VerbRun, Task<int>> run)
    {
        using var stopping = call.Stop.Register(call.Raft.Dispose);
        try
        {
            await JournalCheck.RequireJournalAsync(call.Journal, call.Stop);
            return await run(call);
        }
        catch (RaftClientException e) when (call.Stop.IsCancellationRequested)
        {
            throw new CallCanceledException(e.Message, e is OutcomeUnknownException, call.Stop);
        }
        catch (RaftClientException e) when (
            e is CommandNotAppliedException or QueryFailedException { IsFinal: false }
            && e.Kind == FailureKind.Unavailable)
        {
            throw ToolException.Unknown(e.Message);
        }
        catch (PurgeFailedException e)
        {
            throw e.LacksAnswer ? ToolException.Unknown(e.Message) : ToolException.Failed(e.Message);
        }
        catch (Exception e) when (e is InvalidDataException or EventsLostException)
        {
            throw ToolException.Failed(e.Message);
        }
    }
}
