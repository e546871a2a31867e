using System.Text;
using Akka.Actor;
using RaftAkka.Hosting.Plans;
using RaftAkka.Hosting.Runtime;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Erasing;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Reminders;

namespace RaftAkka.Persistence.Connections;

/// <summary>
/// The empty journal that an application gets during an <see cref="Inspection"/>. It ignores the
/// application's journal section, so it cannot touch a real directory, server or backup target. It serves
/// reads, and rejects the application's writes.
/// </summary>
internal static class TemporaryJournal
{
    /// <summary>The plan's server starts only if no other node can reach the actor system.</summary>
    public static GroupPlan Plan(ActorSystem application, string plugin)
    {
        var directory = Directory.CreateTempSubdirectory("raftakka-inspection-").FullName;

        // A tool may end its process without stopping the actor system.
        _ = application.WhenTerminated.ContinueWith(_ => Delete(directory), TaskScheduler.Default);
        AppDomain.CurrentDomain.ProcessExit += (_, _) => Delete(directory);

        var isIsolated = Inspection.IsIsolated(application);
        if (!isIsolated)
            SettingWarnings.Log(application, [
                $"A tool has only loaded this application. It gets no temporary journal for {plugin}, "
                + "because Akka.Remote can reach other nodes, so calls of that journal time out. Call "
                + "WithRaftPersistence, or make RaftPersistence.DefaultConfiguration() the fallback of your "
                + "HOCON, and set no transport-class or enabled-transports.",
            ]);

        // Turn the read-back check off, because the application's own section may have done so.
        var section = SettingValues.OfTexts(("data-directory", directory), (ReadBackCheck.Setting, "off"));
        return GroupPlan.Create(plugin, [section], application.Settings.Config, new ConfigFiles()) with
        {
            RunsInInspection = isIsolated,
        };
    }

    /// <summary>Why a request is refused; null if it writes nothing that would be lost.</summary>
    public static string? RefusalOf(JournalRequest request) =>
        request is ActorCommand or ChangeReminders or EraseId or EraseWithRecipients && !IsOfSharding(request)
            ? $"The tool {Inspection.EntryName} has only loaded this application, so the journal is "
                + "temporary, and refuses a write that it would lose. Skip your writes and the consumers of "
                + $"queues if Assembly.GetEntryAssembly()?.GetName().Name is \"{Inspection.EntryName}\"."
            : null;

    // Allow sharding's own writes: an entity answers a query only after its coordinator and its shard have
    // stored where it runs.
    private static bool IsOfSharding(JournalRequest request) =>
        Encoding.UTF8.GetString(request.Scope.Span) is var id
        && (id.StartsWith("/sharding/", StringComparison.Ordinal)
            || id.EndsWith("Coordinator/singleton/coordinator", StringComparison.Ordinal));

    private static void Delete(string directory)
    {
        try
        {
            Directory.Delete(directory, recursive: true);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The directory is already gone, or Windows still has its files open. That must not fail the
            // tool.
        }
    }
}
