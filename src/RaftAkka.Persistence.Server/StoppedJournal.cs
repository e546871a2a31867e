using System.Text.Json;
using Akka.Actor;
using RaftAkka.Client;
using RaftAkka.Operations;
using RaftAkka.Persistence.Connections;
using RaftAkka.Platform;
using RaftAkka.Tool.Cli;

namespace RaftAkka.Persistence.Server;

/// <summary>Runs the embedded server of a stopped application in this process, for one verb.</summary>
internal static class StoppedJournal
{
    /// <param name="directory">The data directory.</param>
    /// <param name="mayCreate">Whether a directory without data becomes a new journal.</param>
    /// <param name="use">Does the work.</param>
    public static async Task<int> UseAsync(string directory, bool mayCreate, Func<RaftClient, Task<int>> use)
    {
        // A start changes the directory, which must not happen to the data of any other kind of server.
        var data = DataDirectory.Inspect(directory);
        var refusal = data switch
        {
            { Verdict: DataVerdict.InUse } => "is in use. Stop its application, or give that server a port "
                + "(id and members) and use --seed.",
            { Verdict: DataVerdict.NotData } => mayCreate ? null : "has no data of a server.",
            { IsUsable: false } => $"is unusable: {data.Damages[0]}",
            _ when IsAnotherUsers(directory) => "belongs to another user, who could not open the files that "
                + "root creates. Run the command as that user.",
            { Members.Servers: [{ Address: EmbeddedAddress.Placeholder }] } => null,
            _ => "has not been used by an embedded journal. Start its server, and use --seed.",
        };
        if (refusal is not null) throw ToolException.Usage($"The directory {directory} {refusal}");

        using var system = ActorSystem.Create(JournalProgram.Name, $$"""
            akka { loglevel = OFF, stdout-loglevel = OFF }
            {{JournalDefaults.Journal}} {
              data-directory = {{JsonSerializer.Serialize(Path.GetFullPath(directory))}}
              cluster-id = "{{data.Identity?.Cluster ?? ClientVerb.Cluster}}"
            }
            """);
        try
        {
            return await use(RaftPersistence.Get(system).GetClient());
        }
        catch (InvalidOperationException e) when (e.InnerException is not null)
        {
            throw ToolException.Failed(e.Message);
        }
        finally
        {
            await system.Terminate();
        }
    }

    private static bool IsAnotherUsers(string directory) => Environment.IsPrivilegedProcess
        && FileSystems.Current.GetStatus(new FilePath(directory), out var status) is null
        && status.Owner != 0;
}
