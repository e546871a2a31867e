using System.Text.Json;
using Akka.Actor;
using Akka.Configuration;
using RaftAkka.Client;
using RaftAkka.Operations;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Connections;
using RaftAkka.Platform;
using RaftAkka.Protocol;
using RaftAkka.Tool.Cli;
using RaftAkka.Tool.Output;

namespace RaftAkka.Persistence.Server;

/// <summary>Runs the embedded server of a stopped application in this process, for one verb.</summary>
internal static class StoppedJournal
{
    /// <param name="directory">The data directory.</param>
    /// <param name="mayCreate">Whether a directory without data becomes a new journal.</param>
    /// <param name="console">Gets the warnings.</param>
    /// <param name="use">Does the work, with the server's client and the journal's calls.</param>
    public static async Task<int> UseAsync(
        string directory, bool mayCreate, ToolConsole console, Func<RaftClient, JournalClient, Task<int>> use)
    {
        var own = new JournalDirectory(directory);
        var others = own.JournalsAround().ToList();
        var hasNothingToOpen = !mayCreate && !own.HasLog;
        var meant = hasNothingToOpen ? others.FirstOrDefault() : NearbyJournals.FindMissed(own, own, others);
        if (meant is not null)
            throw ToolException.Usage(
                $"{NearbyJournals.Facts(own, meant)} Nothing was done. To use that journal, give it to "
                + $"--data.{(mayCreate ? $" {NearbyJournals.BeginElsewhere}" : "")}");

        var data = DataDirectory.Inspect(directory);
        if (Refusal(own, data, mayCreate) is { } refusal)
            throw ToolException.Usage($"The directory {directory} {refusal}");

        console.Warn(NearbyJournals.Warnings(own, others));
        if (!RestoredBackup.IsIn(data)) return await RunAsync(own, raft => use(raft, new(raft)));

        using var restored = new RestoredBackup();
        restored.CopyFrom(data);
        return await RunAsync(
            new(restored.CopyPath), raft => use(raft, new(RestoredBackup.ReadOnly(raft, directory))));
    }

    // A start changes the directory, which must not happen to the data of any other kind of server.
    private static string? Refusal(JournalDirectory own, DataReport data, bool mayCreate) => data switch
    {
        { Verdict: DataVerdict.InUse } => "is in use. Stop its application, or give that server a port "
            + "(id and members) and use --seed.",
        { Verdict: DataVerdict.NotData } => mayCreate ? null : "has no data of a server.",
        { IsUsable: false } => $"is unusable: {data.Damages[0]}",
        _ when RestoredBackup.IsIn(data) => null,
        _ when IsAnotherUsers(own.FullPath) => "belongs to another user, who could not open the files that "
            + "root creates. Run the command as that user.",
        { Members.Servers: [{ Address: EmbeddedAddress.Placeholder }] } when own.IsJournal => null,
        _ => "has not been used by an embedded journal. Start its server, and use --seed.",
    };

    private static async Task<int> RunAsync(JournalDirectory directory, Func<RaftClient, Task<int>> use)
    {
        var stored = directory.Identity;
        var config = ConfigurationFactory.ParseString($$"""
            akka { loglevel = OFF, stdout-loglevel = OFF }
            {{JournalDefaults.Journal}} {
              data-directory = {{JsonSerializer.Serialize(directory.FullPath)}}
              cluster-id = "{{stored?.Cluster ?? ClusterOfNew(directory)}}"
              group = "{{stored?.Group}}"
            }
            """);
        var setup = BootstrapSetup.Create().WithConfig(config).And(new OfflineToolSetup());
        using var system = ActorSystem.Create(JournalProgram.Name, setup);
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

    // The groups of WithRaftCluster share their cluster id.
    private static ClusterId ClusterOfNew(JournalDirectory own) =>
        (own.IsJournalFolder ? own.Parent?.Below(JournalDirectory.StoreFolder).Identity?.Cluster : null)
        ?? ClientVerb.Cluster;

    private static bool IsAnotherUsers(string directory) => Environment.IsPrivilegedProcess
        && FileSystems.Current.GetStatus(new FilePath(directory), out var status) is null
        && status.Owner != 0;
}
