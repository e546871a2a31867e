using System.Collections.Concurrent;
using Grpc.Core;

namespace RaftAkka.Etcd.Calls;

/// <summary>Counts the endpoint's calls, under the names of etcd's metrics. Thread-safe.</summary>
internal sealed class CallMetrics
{
    private readonly ConcurrentDictionary<(string Service, string Name), MethodMetrics> _methods = [];
    private readonly Counter _failedProposals = new();

    public Counter ReceivedBytes { get; } = new();

    public Counter SentBytes { get; } = new();

    public Counter HealthSuccesses { get; } = new();

    public Counter HealthFailures { get; } = new();

    public MethodMetrics this[string service, string name] => _methods[(service, name)];

    public MethodMetrics Add(string service, string name, string type) => _methods[(service, name)] =
        new($"grpc_method=\"{name}\",grpc_service=\"{service}\",grpc_type=\"{type}\"");

    /// <summary>Counts a command if it gets no result, also if its caller gives up, as etcd does.</summary>
    public async Task<T> CountFailureAsync<T>(Task<T> command)
    {
        await ((Task)command).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!command.IsCompletedSuccessfully) _failedProposals.Add();
        return await command;
    }

    public void WriteTo(MetricsText text)
    {
        text.Add("etcd_network_client_grpc_received_bytes_total", ReceivedBytes.Value);
        text.Add("etcd_network_client_grpc_sent_bytes_total", SentBytes.Value);
        text.Add("etcd_server_proposals_failed_total", _failedProposals.Value);
        text.Add("etcd_server_health_success", HealthSuccesses.Value, type: "counter");
        text.Add("etcd_server_health_failures", HealthFailures.Value, type: "counter");
        foreach (var (_, method) in _methods)
        {
            text.Add("grpc_server_started_total", method.Started.Value, method.Labels);

            // Also the zeros, because Prometheus sees no increase in the first value of a series.
            foreach (var code in Enum.GetValues<StatusCode>())
                text.Add(
                    "grpc_server_handled_total", method.Handled[(int)code].Value,
                    $"grpc_code=\"{(code == StatusCode.Cancelled ? "Canceled" : code)}\",{method.Labels}");
            if (method.Durations.Count > 0)
                method.Durations.WriteTo(text, "grpc_server_handling_seconds", method.Labels);
        }
    }
}

/// <summary>The calls of one method.</summary>
internal sealed record MethodMetrics(string Labels)
{
    public Counter Started { get; } = new();

    /// <summary>The ended calls, by their status code.</summary>
    public Counter[] Handled { get; } = [.. Enum.GetValues<StatusCode>().Select(_ => new Counter())];

    public Histogram Durations { get; } = new();

    /// <param name="code">How a call has ended.</param>
    /// <param name="duration">Its time; null for a call that may last for any time.</param>
    public void OnEnded(StatusCode code, TimeSpan? duration)
    {
        Handled[(int)code].Add();
        if (duration is { } time) Durations.Add(time);
    }
}
