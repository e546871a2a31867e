using RaftAkka.Hosting.Health;
using RaftAkka.Server.State;

namespace RaftAkka.Tool.Live;

/// <summary>Lists the problems of a group's servers, with one entry for each server.</summary>
internal static class ServerFindings
{
    /// <summary>What the leader says about a silent server belongs to the entry of that server.</summary>
    public static IEnumerable<Finding> Of(IReadOnlyList<ServerPicture> servers)
    {
        var silent = servers.Where(server => server is { IsAsked: true, SilentSeconds: not null }).ToList();
        foreach (var (id, server) in silent.Select(server => (server.Id, server)))
        {
            var advice = servers.SelectMany(other => other.Problems)
                .Where(text => ServerProblems.AdvisesRemovalOf(id, text)).Take(1);
            yield return new Finding(
                $"silent/{id}", $"The server {id} does not answer", Join(server.Problems.Concat(advice)));
        }

        foreach (var server in servers.Except(silent))
            if (Join(server.Problems.Where(text => !silent.Exists(one => IsAbout(one.Id, text))))
                is not "" and var text)
                yield return new Finding(
                    $"server/{server.Id}", $"The server {server.Id} has a problem", text);
    }

    private static bool IsAbout(string silent, string text) =>
        ServerProblems.ReportsSilenceOf(silent, text) || ServerProblems.AdvisesRemovalOf(silent, text);

    private static string Join(IEnumerable<string> sentences) => string.Join(' ', sentences).Trim();
}
