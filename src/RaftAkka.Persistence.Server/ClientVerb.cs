using System.CommandLine;
using System.Text;
using System.Text.Json;
using RaftAkka.Client;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Connections;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Server.Groups;
using RaftAkka.Protocol;
using RaftAkka.Tool.Cli;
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

    /// <summary>One line of output: a JSON document, or tab-separated fields.</summary>
    public string Format(object json, params object[] fields) =>
        IsJson ? JsonSerializer.Serialize(json, JsonSerializerOptions.Web) : ReadVerbs.Columns(fields);
}

/// <summary>Gives a verb the options that name a journal, and the exit statuses of raftakka.</summary>
internal static class ClientVerb
{
    public const string AnyCluster =
        "The name that the cluster must have. If neither this option nor the --config file gives a name, a "
            + "cluster of any name is accepted.";

    public static readonly ClusterId Cluster = new(JournalDefaults.ClusterId);

    /// <summary>For a verb that changes nothing, and so accepts a cluster of any name.</summary>
    public static Verb ReadingJournal(this Verb verb, ToolConsole console, Func<VerbRun, Task<int>> run)
    {
        verb.WithJournal(console, run, onlyReads: _ => true);
        verb.Options.Single(option => option.Name == "--cluster").Description = AnyCluster;
        return verb;
    }

    /// <param name="verb">The verb, with its own arguments and options.</param>
    /// <param name="console">The streams.</param>
    /// <param name="run">Does the work, and returns the exit status.</param>
    /// <param name="mayCreate">Whether <c>--data</c> may name a new directory.</param>
    /// <param name="onlyReads">Whether a command line changes nothing; null if each does.</param>
    public static Verb WithJournal(
        this Verb verb, ToolConsole console, Func<VerbRun, Task<int>> run, bool mayCreate = false,
        Predicate<ParseResult>? onlyReads = null)
    {
        var options = new ClientOptions(Cluster);
        var data = new Option<string?>("--data")
        {
            Description = "Work on this data directory instead of a running cluster. The directory can hold "
                + "a restored backup, or an embedded journal whose application is stopped.",
            HelpName = "DIR",
        };
        options.AddTo(verb);
        verb.Add(data);
        verb.SetAction(async (line, stop) =>
        {
            if (line.GetValue(data) is { } directory)
                return options.NamesCluster(line)
                    ? throw ToolException.Usage("--data excludes --seed, --config and --cluster.")
                    : await StoppedJournal.UseAsync(
                        directory, mayCreate, console,
                        (raft, journal) => MapErrorsAsync(() => UseStoppedAsync(raft, journal), stop));

            return await MapErrorsAsync(UseRunningAsync, stop);

            async Task<int> UseStoppedAsync(RaftClient raft, JournalClient journal)
            {
                using var stopping = stop.Register(raft.Dispose);
                await JournalCheck.RequireJournalAsync(journal, stop);
                return await run(new(line, raft, journal, options.IsJson(line), stop) { IsOffline = true });
            }

            async Task<int> UseRunningAsync()
            {
                await using var finder = new GroupFinder(options.Target(line), console)
                {
                    RequiresName = onlyReads?.Invoke(line) != true,
                };
                var raft = await finder.FindJournalAsync(stop);
                using var stopping = stop.Register(raft.Dispose);
                return await run(new(line, raft, new JournalClient(raft), options.IsJson(line), stop));
            }
        });
        return verb;
    }

    /// <summary>The bytes of a persistence id or a tag from the command line.</summary>
    public static byte[] Name(string text, string what = "id", int bytesMax = JournalLimits.IdBytesMax) =>
        Encoding.UTF8.GetByteCount(text) <= bytesMax
            ? Encoding.UTF8.GetBytes(text)
            : throw ToolException.Usage($"invalid {what}: expected at most {bytesMax} bytes of UTF-8.");

    private static async Task<int> MapErrorsAsync(Func<Task<int>> run, CancellationToken stop)
    {
        try
        {
            return await run();
        }
        catch (RaftClientException e) when (stop.IsCancellationRequested)
        {
            throw new CallCanceledException(e.Message, e is OutcomeUnknownException, stop);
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
