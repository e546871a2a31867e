using System.CommandLine;
using RaftAkka.Tool.Cli;
using RaftAkka.Tool.Http;
using RaftAkka.Tool.Output;

namespace RaftAkka.Tool.Verbs;

/// <summary><c>raftakka page</c>: the live page of any cluster, also of servers in applications.</summary>
internal static class PageVerb
{
    public static Option<string?> HttpOption() => new("--http")
    {
        Description = "The address at which to serve the live status page. Anyone who can connect can read "
            + "the page. Default: a free port of 127.0.0.1.",
        HelpName = "HOST:PORT",
        CustomParser = Parse.ListenAddress,
    };

    public static Verb Make(ToolConsole console, Services services)
    {
        var (client, http) = (new ClientOptions(), HttpOption());
        var verb = new Verb(
            "page",
            "Serves a live status page for a running cluster. The command prints the page's address, and "
                + "runs until you stop it.",
            "raftakka page --config hocon/client.conf",
            "raftakka page --seed 127.0.0.1:4061 --cluster seats --http 127.0.0.1:9100");
        client.AddClusterTo(verb);
        verb.Add(http);
        verb.SetAction(async (result, stop) =>
        {
            await using var cluster = await services.Connect(client.Target(result));

            // Fails if the servers refuse this client.
            await cluster.ObserveAsync(new(TimeSpan.FromSeconds(2)) { Until = _ => true }, stop);
            await using var page = await HttpEndpoint.StartPageAsync(result.GetValue(http), cluster);
            return await ServeAsync(page, console, stop);
        });
        return verb;
    }

    /// <summary>Prints the page's address, and waits for the stop.</summary>
    public static async Task<int> ServeAsync(HttpEndpoint page, ToolConsole console, CancellationToken stop)
    {
        console.Out.WriteLine(page.Url);
        console.Out.Flush();
        await Task.Delay(Timeout.Infinite, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return ExitCode.Done;
    }
}
