using Microsoft.AspNetCore.Http;
using RaftAkka.Etcd.Calls;
using RaftAkka.KeyValue;
using RaftAkka.Protocol;

namespace RaftAkka.Etcd.Http;

/// <summary>etcd's pages for probes. They need no role, and tell nothing about the data.</summary>
internal sealed class StatusPages(Backend backend)
{
    private static readonly TimeSpan HealthTimeout = TimeSpan.FromSeconds(2);

    public static bool Has(string path) => path is "/version" or "/health" or "/livez" or "/readyz";

    public async Task AnswerAsync(string path, HttpContext context)
    {
        if (path == "/version")
        {
            var version = backend.Options.Version;
            var ofCluster = $"{version[..version.LastIndexOf('.')]}.0";
            Answer(context, true, ("etcdserver", version), ("etcdcluster", ofCluster));
            return;
        }

        var isLocal = path == "/livez" || context.Request.Query["serializable"] == "true";
        var obstacle = await FindObstacleAsync(isLocal, context.RequestAborted);
        if (path != "/health")
        {
            context.Response.StatusCode = StatusOf(obstacle is null);
            context.Response.ContentType = "text/plain; charset=utf-8";
            await context.Response.WriteAsync($"{obstacle ?? "ok"}\n", context.RequestAborted);
        }
        else if (obstacle is null) Answer(context, true, ("health", "true"));
        else Answer(context, false, ("health", "false"), ("reason", obstacle));
    }

    private static int StatusOf(bool isGood) =>
        isGood ? StatusCodes.Status200OK : StatusCodes.Status503ServiceUnavailable;

    private static void Answer(
        HttpContext context, bool isGood, params (string Name, string Value)[] fields) =>
        JsonGateway.Answer(context.Response, StatusOf(isGood), json =>
        {
            json.WriteStartObject();
            foreach (var (name, value) in fields) json.WriteString(name, value);
            json.WriteEndObject();
        });

    private async Task<string?> FindObstacleAsync(bool isLocal, CancellationToken aborted)
    {
        if (!isLocal && backend.Member.View.Leader is null) return "RAFT NO LEADER";
        try
        {
            if (!isLocal) await backend.Opened.WaitAsync(HealthTimeout, aborted);
            await new KeyValueClient(backend.Member)
                .WithReads(isLocal ? ReadConsistency.Stale : ReadConsistency.Linearizable)
                .StatusAsync(HealthTimeout, aborted);
            return null;
        }
        catch (Exception failure) when (!aborted.IsCancellationRequested)
        {
            return $"RANGE ERROR:{(EtcdErrors.From(failure)?.Status.Detail ?? failure.Message)}";
        }
    }
}
