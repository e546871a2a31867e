using RaftAkka.Hosting.Health;
using RaftAkka.Protocol;
using RaftAkka.Server.Archiving;
using RaftAkka.Server.State;

namespace RaftAkka.Tool.Live;

/// <summary>Lists a group's problems, with one entry for each server and one for the backups.</summary>
internal static class ServerFindings
{
    /// <summary>The leader's advice about an unresponsive server is listed under that server.</summary>
    public static IEnumerable<Finding> Of(IReadOnlyList<ServerPicture> servers)
    {
        var silent = servers.Where(server => server is { IsAsked: true, SilentSeconds: not null }).ToList();
        foreach (var (id, server) in silent.Select(server => (server.Id, server)))
        {
            var advice = servers.SelectMany(other => other.Problems)
                .Where(text => ServerProblems.AdvisesRemovalOf(id, text)).Take(1);
            var instance = Names.IsValid(id) ? new ServerId(id).WithoutGeneration().Value : id;
            yield return new Finding(
                $"silent/{instance}", $"The server {id} does not answer",
                Join(server.Problems.Concat(advice)));
        }

        if (OfBackups(servers.Except(silent)) is { } backups) yield return backups;

        foreach (var server in servers.Except(silent))
            if (Join(server.Problems.Where(IsOwn)) is not "" and var text)
                yield return new Finding(
                    $"server/{server.Id}", $"The server {server.Id} has a problem", text);

        bool IsOwn(string text) =>
            !BackupProblems.Includes(text) && !silent.Exists(one => IsAbout(one.Id, text));
    }

    // Merges all backup problems into one finding, because a failure of the shared target affects every
    // server. The leader's problem comes first, because the leader writes the backups.
    private static Finding? OfBackups(IEnumerable<ServerPicture> servers)
    {
        var problems = servers.OrderByDescending(server => server.Role == ServerRole.Leader)
            .SelectMany(server => server.Problems.Select(text => (server.Id, Text: text)))
            .Where(one => BackupProblems.Includes(one.Text)).ToList();
        return problems is [] ? null : new Finding("backup", "The backups have a problem", problems[0].Text)
        {
            Details = string.Join('\n', problems.Select(one => $"{one.Id}: {one.Text}")),
        };
    }

    private static bool IsAbout(string silent, string text) =>
        ServerProblems.ReportsSilenceOf(silent, text) || ServerProblems.AdvisesRemovalOf(silent, text);

    private static string Join(IEnumerable<string> sentences) => string.Join(' ', sentences).Trim();
}
