using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.WebUtilities;
using Microsoft.Extensions.Primitives;
using RaftAkka.Access;
using RaftAkka.Etcd.Auth;
using RaftAkka.Etcd.Calls;
using RaftAkka.KeyValue;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Membership;

namespace RaftAkka.Etcd.Http;

/// <summary>etcd's pages for probes and metrics. They need no role, and tell no key or value.</summary>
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

    public static bool Has(string path) =>
        path is "/version" or "/health" or "/metrics" || Checks.ContainsKey(path);

    public async Task AnswerAsync(string path, HttpContext context)
    {
        var options = backend.Options;
        if (path == "/version")
            Answer(context, true, ("etcdserver", options.Version), ("etcdcluster", options.MinorVersion));
        else if (path == "/metrics") await AnswerMetricsAsync(context);
        else if (path == "/health") await AnswerHealthAsync(context);
        else await AnswerChecksAsync(Checks[path], context);
    }

    private static int StatusOf(bool isGood) =>
        isGood ? StatusCodes.Status200OK : StatusCodes.Status503ServiceUnavailable;

    // Request.Query would stay with the stream, and can take twenty times the size of its text.
    private static StringValues Parameter(HttpContext context, string name) =>
        QueryHelpers.ParseNullableQuery(context.Request.QueryString.Value)?.GetValueOrDefault(name)
        ?? StringValues.Empty;

    private static bool Excludes(HttpContext context, string check) =>
        Parameter(context, "exclude").Contains(check);

    private static void Answer(
        HttpContext context, bool isGood, params (string Name, string Value)[] fields) =>
        JsonGateway.Answer(context.Response, StatusOf(isGood), json =>
        {
            json.WriteStartObject();
            foreach (var (name, value) in fields) json.WriteString(name, value);
            json.WriteEndObject();
        });

    private Task AnswerMetricsAsync(HttpContext context)
    {
        var (text, grant) = (new MetricsText(), context.Features.Get<CallOrigin>()!.Grant);
        backend.CallMetrics.WriteTo(text);
        backend.MemberMetrics.WriteTo(
            text, withSize: grant is null || grant.Has(Roles.Admin) || !grant.DependsOnRequest(Roles.Read));
        text.Add("etcd_debugging_mvcc_watcher_total", backend.Feed.Count, type: "gauge");
        context.Response.ContentType = "text/plain; version=0.0.4; charset=utf-8";
        return context.Response.WriteAsync(text.ToString(), context.RequestAborted);
    }

    // Deviation: a full store stays healthy, or probes would keep away the deletes that cure it.
    private async Task AnswerHealthAsync(HttpContext context)
    {
        var (isLocal, alarms) = (Parameter(context, "serializable") == "true", backend.Alarms);
        var obstacle = await FindObstacleAsync(isLocal, context.RequestAborted);
        var alarm = alarms.Members.Any() && !Excludes(context, "NOSPACE") ? "ALARM NOSPACE" : null;
        var isGood = obstacle is null && (alarm is null || !alarms.IsRaised);
        (isGood ? backend.CallMetrics.HealthSuccesses : backend.CallMetrics.HealthFailures).Add();
        var health = ("health", isGood ? "true" : "false");
        Answer(context, isGood, (obstacle ?? alarm) is { } reason ? [health, ("reason", reason)] : [health]);
    }

    private async Task AnswerChecksAsync(string[] checks, HttpContext context)
    {
        var (member, report, isGood) = (backend.Member, "", true);
        var voters = member.View.Roster.Where(one => one.Role == MemberRole.Voter);
        foreach (var check in checks.Where(check => !Excludes(context, check)))
        {
            var obstacle = check != NonLearner
                ? await FindObstacleAsync(check != LinearizableRead, context.RequestAborted)
                : voters.Any(one => member.IdOf(one.Server) == member.Id) ? null : "this server is no voter";
            report += obstacle is null ? $"[+]{check} ok\n" : $"[-]{check} failed: {obstacle}\n";
            isGood &= obstacle is null;
        }

        if (isGood) report = Parameter(context, "verbose").Count > 0 ? $"{report}ok\n" : "ok\n";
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

            // A member that has passed a check keeps its URL in the list, even if it dies right afterwards.
            // It also answers its first client quickly.
            if (!isLocal)
                await Task.WhenAll(backend.Urls.Tried, backend.WarmedUp).WaitAsync(HealthTimeout / 2, aborted)
                    .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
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
