using RaftAkka.Client;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Membership;
using RaftAkka.Protocol.Messages.Clients;
using RaftAkka.Tool.Output;

namespace RaftAkka.Tool.Live;

/// <summary>
/// Turns the servers' reports into pictures, and keeps what a single report does not have: the last known state of silent
/// servers, the load of the last minutes, and the last changes.
/// </summary>
/// <param name="name">The cluster.</param>
/// <param name="observer">The server that asks the others; null for a client.</param>
internal sealed class ClusterHistory(ClusterId name, ServerId? observer)
{
    /// <summary>The number of points that the lines of the page have at most: ten minutes.</summary>
    public const int SamplesMax = 600;

    private const int ChangesMax = 50;
    private const double SampleSecondsMin = 0.5;
    private static readonly TimeSpan SilentAfter = TimeSpan.FromSeconds(2);

    private readonly Dictionary<ServerId, (ServerStatus Status, DateTimeOffset At)> _known = [];
    private readonly Dictionary<string, DateTimeOffset> _since = [];   // When each address was first asked.
    private readonly Queue<LoadSample> _load = [];
    private readonly Queue<ClusterChange> _changes = [];
    private ClusterPicture? _last;
    private (DateTimeOffset At, long Commit) _measured;
    private DateTimeOffset _hadQuorum;

    /// <summary>Changes the sentences of problems, as to name another tool in their advice.</summary>
    public Func<string, string> Reword { get; init; } = text => text;

    public IReadOnlyCollection<LoadSample> Load => _load;

    public IReadOnlyCollection<ClusterChange> Changes => _changes;

    /// <summary>Adds the servers' reports.</summary>
    /// <returns>The picture of this moment.</returns>
    public ClusterPicture Add(ClusterStatus status, DateTimeOffset now)
    {
        foreach (var server in status.Servers.Where(server => server.IsAsked)) _since.TryAdd(server.Address, now);
        foreach (var server in status.Servers)
            if (server is { Server: { } member, Status: { } report }) _known[member] = (report, now);
        foreach (var gone in _since.Keys.Except(status.Servers.Select(server => server.Address)).ToList()) _since.Remove(gone);
        foreach (var gone in _known.Keys.Except(status.Servers.Select(server => server.Server ?? default)).ToList()) _known.Remove(gone);

        var roles = RolesIn(status);
        var leader = FindLeader(status, now);
        if (status.IsServing) _hadQuorum = now;
        var servers = status.Servers.Select(server => Picture(server, roles, leader, status.Term, now))
            .Select(server => server with { Problems = [.. server.Problems.Select(Reword)] }).ToList();
        var picture = new ClusterPicture(
            name.Value, observer?.Value, now, (leader?.Server ?? status.UnreachableLeader)?.Value, status.Term.Value,
            IsRecent(_hadQuorum, now), servers, Measure(servers, leader, now), Changes: [])
        {
            FailuresTolerated = status.FailuresTolerated,
            Findings = [.. ServerFindings.Of(servers)],
            Backup = leader is null ? null : BackupOf(leader),
        };

        // The first leader may have been elected long ago.
        var changes = _last is not null ? ClusterChanges.Between(_last, picture)
            : ClusterChanges.Between(picture with { Leader = null }, picture)
                .Select(change => change with { Text = $"First look: {change.Text}" });
        picture = picture with { Changes = [.. changes] };
        foreach (var change in picture.Changes) AddTo(_changes, change, ChangesMax);
        return _last = picture;
    }

    // Only a server with a backup target tells its clock.
    private static BackupPicture BackupOf(ServerStatus leader)
    {
        return new(leader.Clock is not null, AgeOf(leader.LastRestorable), AgeOf(leader.LastFullBackup));

        long? AgeOf(DateTimeOffset? moment) =>
            leader.Clock - moment is { } age ? long.Max(0, (long)age.TotalSeconds) : null;
    }

    // Null after an event: the time since the last sample is too short for a rate.
    private LoadSample? Measure(List<ServerPicture> servers, ServerStatus? leader, DateTimeOffset now)
    {
        // The highest one that was ever reported: a server that answers alone may know less, and the rate is never negative.
        var commit = _known.Values.Select(server => server.Status.CommitIndex.Value).DefaultIfEmpty().Max();
        var (seconds, commits) = ((now - _measured.At).TotalSeconds, long.Max(0, commit - _measured.Commit));
        if (seconds is >= 0 and < SampleSecondsMin) return null;

        var isFirst = _measured == default || seconds < 0;   // The clock may have been set back.
        _measured = (now, commit);
        if (isFirst) return null;

        var duration = leader?.CommitDuration;
        var load = new LoadSample(
            now, Math.Round(commits / seconds, 1),
            commits > 0 && duration > TimeSpan.Zero ? Math.Round(duration.Value.TotalMilliseconds, 3) : null,
            servers.Sum(server => server.Clients));
        AddTo(_load, load, SamplesMax);
        return load;
    }

    private ServerPicture Picture(
        MemberStatus server, Dictionary<ServerId, MemberRole> roles, ServerStatus? leader, Term term,
        DateTimeOffset now)
    {
        var id = server.Server ?? default;
        var picture = new ServerPicture(
            server.Server?.Value ?? server.Address, server.Address, roles.GetValueOrDefault(id, MemberRole.Voter));
        string[] ofSilent = [server.Problem ?? "", .. server.Problems];
        var isKnown = _known.TryGetValue(id, out var known);
        if (!server.IsAsked && !(isKnown && IsRecent(known.At, now)))
            return picture with { IsAsked = false, SilentSeconds = 0, Problems = ofSilent };
        if (!isKnown)
            return picture with { SilentSeconds = (long)(now - _since[server.Address]).TotalSeconds, Problems = ofSilent };

        var (status, at) = known;

        // The last report of a dead leader may still be recent when the others have elected the next one.
        var isReplaced = server.Status is null && status.Role == ServerRole.Leader && status.View.Term < term;
        var answers = IsRecent(at, now) && !isReplaced;
        return picture with
        {
            SilentSeconds = answers ? null : (long)(now - at).TotalSeconds,
            Role = status.Role,
            Term = status.View.Term.Value,
            LastIndex = status.LastIndex.Value,
            CommitIndex = status.CommitIndex.Value,
            AppliedIndex = status.AppliedIndex.Value,
            SnapshotIndex = status.SnapshotIndex.Value,
            Lag = leader is null ? null : ClusterReport.Lag(
                (leader.LastIndex.Value, leader.CommitIndex.Value),
                (status.LastIndex.Value, status.AppliedIndex.Value)),
            SnapshotPercent = leader?.Progress.FirstOrDefault(progress => progress.Server == id).SnapshotPercent,
            Disk = status.Disk,
            Healing = ClusterReport.NameOf(status.Healing),
            IsSpare = status.IsSpare,
            Clients = answers ? status.Clients : 0,
            Version = status.Version,
            Problems = server.IsReachable ? server.Problems : answers ? status.Problems : ofSilent,
        };
    }

    // A leader that is too busy to answer is still known to its followers. A leader of an earlier term does not count.
    private ServerStatus? FindLeader(ClusterStatus status, DateTimeOffset now)
    {
        var id = status.Servers.Select(server => server.Status?.View).OfType<ClusterView>()
            .Where(view => view.Term == status.Term).Select(view => view.Leader).FirstOrDefault(leader => leader is not null);
        return id is { } leader && _known.TryGetValue(leader, out var known) && IsRecent(known.At, now) ? known.Status : null;
    }

    // A single missing answer is normal on a busy machine.
    private static bool IsRecent(DateTimeOffset at, DateTimeOffset now) => now - at < SilentAfter;

    // The leader knows the members best, and otherwise the server with the latest configuration.
    private static Dictionary<ServerId, MemberRole> RolesIn(ClusterStatus status)
    {
        var views = status.Servers.Where(server => server.Status is not null).Select(server => server.Status!);
        var latest = views.OrderByDescending(server => server.Server == status.Leader)
            .ThenByDescending(server => server.View.MembersIndex).FirstOrDefault();
        var roles = new Dictionary<ServerId, MemberRole>();
        foreach (var member in latest?.View.Roster ?? []) roles[member.Server] = member.Role;
        return roles;
    }

    private static void AddTo<T>(Queue<T> queue, T item, int max)
    {
        queue.Enqueue(item);
        if (queue.Count > max) queue.Dequeue();
    }
}
