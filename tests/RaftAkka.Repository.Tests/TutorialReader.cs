using RaftAkka.Testing.Harness;

namespace RaftAkka.Repository.Tests;

/// <summary>Runs the steps of a tutorial in one shell, as its reader does.</summary>
internal static class TutorialReader
{
    public static void RequireCurl() =>
        Skip.IfNot(SearchPath.Has("curl"), "curl is missing; the tutorial uses it");

    /// <summary>Returns the shell after its last step. A failed step shows the logs' ends.</summary>
    public static async Task<ChildProcess> FollowAsync(
        SdkFolder sdk, string folder, IReadOnlyList<string> steps)
    {
        // Outside the reader's folder, so that it holds only what the tutorial writes.
        var script = Path.Combine(folder, "../tutorial.sh");
        File.WriteAllText(script, $"""
            exec 2>&1
            trap 'set +e; kill -9 $(jobs -p) 2>/dev/null; tail -n 40 *.log' EXIT
            export no_proxy=$no_proxy,127.0.0.1
            set -ex
            {string.Join('\n', steps.Select((step, number) => $"{step}\necho 'step {number} is done'"))}
            """);

        var shell = sdk.Launch(folder, "/bin/bash", script);
        try
        {
            for (var number = 0; number < steps.Count; number++)
                await shell.RestOfLineAsync($"step {number} is done", SdkFolder.LineTimeout);
            return shell;
        }
        catch
        {
            shell.Dispose();
            throw;
        }
    }
}
