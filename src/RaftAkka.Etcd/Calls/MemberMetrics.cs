using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using Akka.Actor;
using RaftAkka.Hosts;
using RaftAkka.Peers;
using RaftAkka.Protocol.Membership;
using RaftAkka.Settings;
using RaftAkka.Telemetry;
using RaftAkka.Wire;

namespace RaftAkka.Etcd.Calls;

/// <summary>Measures the endpoint's server and its links, under the names of etcd's metrics.</summary>
internal sealed class MemberMetrics : IDisposable
{
    private readonly RaftHost _host;
    private readonly string _directory;
    private readonly LocalMember _member;
    private readonly ConcurrentDictionary<MemberAddress, Peer> _peers = [];
    private readonly Histogram _syncs = new();
    private readonly MeterListener _listener = new();
    private readonly Timer _probes;

    public MemberMetrics(ActorSystem system, RaftNodeSettings settings, LocalMember member)
    {
        (_host, _directory, _member) = (RaftHost.Of(system), settings.DataDirectory, member);
        var own = new ServerMetrics(settings.Cluster.Value, settings.Group.Value, settings.Server.Value).Tags;
        _listener.SetMeasurementEventCallback<double>((_, seconds, tags, _) =>
        {
            if (tags.SequenceEqual(own, SameTag)) _syncs.Add(TimeSpan.FromSeconds(seconds));
        });
        _listener.EnableMeasurementEvents(Instruments.SyncDuration);
        _probes = new Timer(_ => Probe(), null, TimeSpan.Zero, PeerLinks.Interval);
    }

    private static EqualityComparer<KeyValuePair<string, object?>> SameTag { get; } =
        EqualityComparer<KeyValuePair<string, object?>>.Create((one, two) => Equals(one.Value, two.Value));

    /// <summary>The server's numbers, without waiting for it; null while its actors restart.</summary>
    private ServerSample? Sample() => ObservedServers.Sample().Select(server => server.Sample)
        .FirstOrDefault(sample => sample.DataDirectory == _directory);

    /// <summary>The store's size, by which etcdctl divides, and its limit.</summary>
    public (long Bytes, long? Limit) Size()
    {
        if (Sample() is not { Usage: { } usage, StateQuota: var (used, limit) }) return (1, null);

        // The history may fill the limit, but gives way to new data. Alone, it must not cause an alert.
        var history = Math.Min(usage.HistoryBytes, Math.Max(0, (limit ?? long.MaxValue) - used) / 2);
        return (Math.Max(1, used + history), limit);
    }

    public void WriteTo(MetricsText text, bool withSize)
    {
        text.Add("etcd_server_has_leader", _member.View.Leader is null ? 0 : 1);
        text.Add("etcd_server_is_leader", _member.IsLeader ? 1 : 0);
        text.Add("etcd_server_leader_changes_seen_total", _member.LeadersSeen);
        text.Add("process_resident_memory_bytes", Environment.WorkingSet);
        text.Add("process_cpu_seconds_total", Environment.CpuUsage.TotalTime.TotalSeconds);
        _syncs.WriteTo(text, "etcd_disk_wal_fsync_duration_seconds");

        // The store is in memory, so there never is a commit to a database file.
        new Histogram().WriteTo(text, "etcd_disk_backend_commit_duration_seconds");
        foreach (var (member, peer) in _peers)
        {
            var id = $"\"{_member.IdOf(member.Server):x}\"";
            text.Add("etcd_network_peer_sent_bytes_total", peer.Traffic.Sent, $"To={id}");
            text.Add("etcd_network_peer_received_bytes_total", peer.Traffic.Received, $"From={id}");
            text.Add("etcd_network_peer_sent_failures_total", peer.Failures.Value, $"To={id}");
            peer.RoundTrips.WriteTo(text, "etcd_network_peer_round_trip_time_seconds", $"To={id}");
        }

        if (Sample() is not { } sample) return;
        text.Add("etcd_server_proposals_committed_total", sample.CommitIndex, type: "gauge");
        text.Add("etcd_server_proposals_applied_total", sample.AppliedIndex, type: "gauge");
        text.Add("etcd_server_proposals_pending", Math.Max(0, sample.LastIndex - sample.CommitIndex));
        if (!withSize || sample.Usage is not { } usage) return;

        var (bytes, limit) = Size();
        text.Add("etcd_mvcc_db_total_size_in_bytes", bytes);
        text.Add("etcd_mvcc_db_total_size_in_use_in_bytes", bytes);
        text.Add("etcd_debugging_mvcc_db_total_size_in_bytes", bytes);
        text.Add("etcd_debugging_mvcc_keys_total", usage.Keys, type: "gauge");
        if (limit is { } quota) text.Add("etcd_server_quota_backend_bytes", quota);
    }

    public void Dispose()
    {
        _probes.Dispose();
        _listener.Dispose();
    }

    // PeerLinks asks every member once in each interval, so a silent interval is a message that failed.
    private void Probe()
    {
        var now = _host.BusyLinks.Now;
        var others = _member.View.Members.Where(one => _member.IdOf(one.Server) != _member.Id).ToList();
        foreach (var gone in _peers.Keys.Except(others)) _peers.TryRemove(gone, out _);
        foreach (var member in others)
        {
            var address = MemberAddresses.ToAkka(member.Address, _host.System.Name);
            var traffic = _host.Traffic.GetOrAdd((address.Host, address.Port), _ => new());
            var peer = _peers.GetOrAdd(member, _ => new(traffic, now, new(), new()));
            if (now - _host.PeerAnswers.GetValueOrDefault(member.Address, peer.Since) >= PeerLinks.LostAfter)
                peer.Failures.Add();
            else if (_host.BusyLinks.RoundTripTo(address) is { Ticks: > 0 } time) peer.RoundTrips.Add(time);
        }
    }

    private sealed record Peer(PeerTraffic Traffic, TimeSpan Since, Counter Failures, Histogram RoundTrips);
}
