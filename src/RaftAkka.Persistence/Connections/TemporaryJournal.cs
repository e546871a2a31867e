using Akka.Actor;
using RaftAkka.Hosting.Plans;
using RaftAkka.Hosting.Runtime;
using RaftAkka.Persistence.Calls;

namespace RaftAkka.Persistence.Connections;

/// <summary>
/// The empty journal of an application during an <see cref="Inspection"/>. Its plan takes nothing from the
/// application's section, so it knows no real directory, server or backup target.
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

        // The application may have turned the check off.
        var section = SettingValues.OfTexts(("data-directory", directory), (ReadBackCheck.Setting, "off"));
        return GroupPlan.Create(plugin, [section], application.Settings.Config, new ConfigFiles()) with
        {
            RunsInInspection = isIsolated,
        };
    }

    private static void Delete(string directory)
    {
        try
        {
            Directory.Delete(directory, recursive: true);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // It is gone already, or Windows keeps its open files. A leftover must not fail the tool.
        }
    }
}
