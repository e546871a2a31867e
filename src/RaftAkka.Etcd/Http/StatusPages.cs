using Microsoft.AspNetCore.Http;
using RaftAkka.Etcd.Calls;
using RaftAkka.KeyValue;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Membership;

namespace RaftAkka.Etcd.Http;

/// <summary>etcd's pages for probes. They need no role, and tell nothing about the data.</summary>
internal sealed class StatusPages(Backend backend)
{
    private const string LocalRead = "serializable_read";
    private const string LinearizableRead = "linearizable_read";
    private const string Corruption = "data_corruption";
    private const string NonLearner = "non_learner";

    private static readonly TimeSpan HealthTimeout = TimeSpan.FromSeconds(2);

    // The checks of etcd 3.6. A server that finds damage stops its reads, so it needs no alarm for that.
    private static readonly Dictionary<string, string[]> Checks = new(StringComparer.Ordinal)
    {
        ["/livez"] = [LocalRead],
        [$"/livez/{LocalRead}"] = [LocalRead],
        ["/readyz"] = [Corruption, LocalRead, LinearizableRead],
        [$"/readyz/{Corruption}"] = [Corruption],
        [$"/readyz/{LocalRead}"] = [LocalRead],
        [$"/readyz/{LinearizableRead}"] = [LinearizableRead],
        [$"/readyz/{NonLearner}"] = [NonLearner],
    };

    public static bool Has(string path) => path is "/version" or "/health" || Checks.ContainsKey(path);

    public async Task AnswerAsync(string path, HttpContext context)
    {
        if (path == "/version")
        {
            var version = backend.Options.Version;
            var ofCluster = $"{version[..version.LastIndexOf('.')]}.0";
            Answer(context, true, ("etcdserver", version), ("etcdcluster", ofCluster));
            return;
        }

        var isLocal = context.Request.Query["serializable"] == "true";
        if (path != "/health") await AnswerChecksAsync(Checks[path], context);
        else if (await FindObstacleAsync(isLocal, context.RequestAborted) is { } obstacle)
            Answer(context, false, ("health", "false"), ("reason", obstacle));
        else Answer(context, true, ("health", "true"));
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

    private async Task AnswerChecksAsync(string[] checks, HttpContext context)
    {
        var (query, member, report, isGood) = (context.Request.Query, backend.Member, "", true);
        var voters = member.View.Members.Where(one => one.Role == MemberRole.Voter);
        foreach (var check in checks.Where(check => !query["exclude"].Contains(check)))
        {
            var obstacle = check != NonLearner
                ? await FindObstacleAsync(check != LinearizableRead, context.RequestAborted)
                : voters.Any(one => member.IdOf(one.Server) == member.Id) ? null : "this server is no voter";
            report += obstacle is null ? $"[+]{check} ok\n" : $"[-]{check} failed: {obstacle}\n";
            isGood &= obstacle is null;
        }

        if (isGood) report = query.ContainsKey("verbose") ? $"{report}ok\n" : "ok\n";
        context.Response.StatusCode = StatusOf(isGood);
        context.Response.ContentType = "text/plain; charset=utf-8";
        await context.Response.WriteAsync(report, context.RequestAborted);
    }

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
