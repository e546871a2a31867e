using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using RaftAkka.Hocon;
using RaftAkka.Settings;
using RaftAkka.Telemetry;

namespace RaftAkka.Hosting.Plans;

/// <summary>Finds settings that are valid, but probably unintended.</summary>
internal static class SettingWarnings
{
    /// <param name="config">The HOCON of all sources.</param>
    /// <param name="server">The settings of the server.</param>
    public static IEnumerable<string> Of(Config config, RaftNodeSettings server) =>
        OfServer(config, server).Select(MessageText.Line);

    public static void Log(ActorSystem system, IEnumerable<string> warnings)
    {
        foreach (var warning in warnings.Select(SecretMask.Apply))
            Logging.GetLogger(system, typeof(SettingWarnings)).Warning(LogId.SettingDoubtful, "{0}", warning);
    }

    private static IEnumerable<string> OfServer(Config config, RaftNodeSettings server)
    {
        if (config.GetString("raft.data-directory") is { } path && PathRules.Doubt(path) is { } doubt)
            yield return $"The data directory \"{path}\" {doubt} Move its data before you change it.";

        if (new SettingReader(config).Text("backup.target") is { } target
            && server.BackupTarget?.EndsWith(target, StringComparison.Ordinal) is true
            && TargetRules.Doubt(target) is { } odd)
            yield return $"Backups go to the folder {Path.GetFullPath(server.BackupTarget)}, only because it "
                + $"already has files. Its setting {odd}";

        var ids = server.Members.Select(member => member.Server.Value);
        foreach (var same in ids.GroupBy(id => id, StringComparer.OrdinalIgnoreCase))
            if (same.Count() > 1)
                yield return $"The server ids {string.Join(" and ", same)} differ only in case. "
                    + "If they mean one server, remove one.";
    }
}
