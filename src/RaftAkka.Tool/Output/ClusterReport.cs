using System.Text.Json;
using RaftAkka.Backups;
using RaftAkka.Client;
#pragma warning disable IDE0005 // The simulator also compiles this file, and has a global using.
using RaftAkka.Protocol;
#pragma warning restore IDE0005
using RaftAkka.Protocol.Messages.Clients;
using RaftAkka.Settings;
using RaftAkka.Wire;

namespace RaftAkka.Tool.Output;

/// <summary>The state of a cluster, combined from the reports of its servers.</summary>
/// <param name="Leader">The leader, even if only its followers answer; null if none is known.</param>
/// <param name="Term">The term of the leader that serves, or else the highest one in the reports.</param>
/// <param name="Quorum">Whether a majority is known to follow a leader, so that the cluster serves clients.</param>
/// <param name="Servers">All known servers, reachable or not.</param>
internal sealed record ClusterReport(
    string? Leader, long Term, bool Quorum, IReadOnlyList<ServerReport> Servers)
{
    /// <inheritdoc cref="ClusterStatus.FailuresTolerated"/>
    public int? FailuresTolerated { get; init; }

    public string? FoundingId { get; init; }

    /// <inheritdoc cref="ClusterStatus.AreMembersKnown"/>
    public bool AreMembersKnown { get; init; } = true;

    /// <inheritdoc cref="ClusterStatus.Outsiders"/>
    public IReadOnlyList<ServerReport> Outsiders { get; init; } = [];

    /// <summary>Whether the cluster is known to serve clients.</summary>
    public bool Serves => Quorum && !IsStateLost && !IsSuspended;

    public int Reachable => Servers.Count(server => server.State is not null);

    public int Majority => (Servers.Count(server => server.IsVoter) / 2) + 1;

    public bool MajorityAnswers => Servers.Count(server => server is { IsVoter: true, State: not null }) >= Majority;

    /// <summary>Whether no voter that could lead has a usable state, so that not even a quorum serves.</summary>
    public bool IsStateLost => AllRunningVoters(state => state.IsStateUnusable);

    /// <summary>Whether running voters have a state, but none of them can apply the log to it.</summary>
    public bool IsSuspended =>
        !IsStateLost && AllRunningVoters(state => state.IsSuspended || state.IsStateUnusable);

    /// <summary>Whether there may be a quorum that cannot be seen from here.</summary>
    public bool IsUnknown => !Quorum && (Reachable == 0 || !AreMembersKnown
        || Servers.Any(server => server.State is null && server.Id == Leader)
        || Servers.Count(server => server is { IsVoter: true, State: null, IsRefused: false }) >= Majority);

    public static ClusterReport Of(ClusterStatus status) => new(
        (status.UnreachableLeader ?? status.Leader)?.Value, status.Term.Value, status.IsServing,
        [.. status.Servers.Select(server => new ServerReport(
            server.Server?.Value, server.Address, server.Status is { } state ? State(state) : null,
            server.Problem is { } problem ? MessageText.Line(problem) : null)
        {
            IsVoter = server.IsVoter,
            IsAsked = server.IsAsked,
            IsRefused = server.DialFailure == DialFailure.Refused,
            HasTimedOut = server.HasTimedOut,
            Note = server.Note,
            SnapshotPercent = status.Servers.SelectMany(other => other.Status?.Progress ?? [])
                .FirstOrDefault(progress => progress.Server == server.Server).SnapshotPercent,
        })])
    {
        FailuresTolerated = status.FailuresTolerated,
        FoundingId = status.FoundingId,
        AreMembersKnown = status.AreMembersKnown,
        Outsiders = [.. status.Outsiders.Select(
            other => new ServerReport(other.Server.Value, MessageText.Line(other.Address), State(other)))],
    };

    /// <summary>A step's name, such as <c>catching-up</c>; null for none.</summary>
    public static string? NameOf(HealingStep step) =>
        step == HealingStep.None ? null : JsonNamingPolicy.KebabCaseLower.ConvertName(step.ToString());

    /// <summary>The latest restorable point in time according to the leader; null if it knows none.</summary>
    public string? LastRestorable => LeadersState?.LastRestorable;

    /// <summary>The last restorable position according to the leader; null for none.</summary>
    public BackupPosition? Position => LeadersState?.Position;

    /// <summary>The time of the last verified full backup according to the leader; null for none.</summary>
    public string? LastFullBackup => LeadersState?.LastFullBackup;

    /// <summary>A journal's feature level according to the leader; null if it tells none.</summary>
    public LevelStatus? Level => LeadersState?.Level;

    /// <summary>
    /// Whether the leader has a backup target, but knows of no restorable backup of this cluster.
    /// </summary>
    public bool LacksBackup => LeadersState is { HasBackupTarget: true, LastRestorable: null };

    private ServerState? LeadersState => Servers.FirstOrDefault(server => server.Id == Leader)?.State;

    /// <summary>
    /// How many entries of the leader's log a server does not have, or how many committed ones it has not
    /// applied, whichever is more.
    /// </summary>
    public static long Lag((long Last, long Commit) leader, (long Last, long Applied) server) =>
        long.Max(0, long.Max(leader.Last - server.Last, leader.Commit - server.Applied));

    /// <summary>A server's <see cref="Lag"/>; null if there is no leader.</summary>
    public long? LagOf(ServerReport server) =>
        server.State is { } state && Servers.FirstOrDefault(other => other.Id == Leader && Leader is not null)?.State is { } leader
            ? Lag((leader.LastIndex, leader.CommitIndex), (state.LastIndex, state.AppliedIndex))
            : null;

    // A voter that does not answer may be running, unless its host refuses connections.
    private bool AllRunningVoters(Func<ServerState, bool> holds) => Reachable > 0 && AreMembersKnown
        && Servers.Where(server => server.IsVoter)
            .All(voter => voter.State is { } state ? holds(state) : voter.IsRefused && Quorum);

    private static string[] IsOld => [$"It runs a release before 0.8.0. {OldReleases.Advice}"];

    private static ServerState State(ServerStatus status) => new(
        Role(status.Role), status.View.Term.Value, status.View.Leader?.Value,
        status.LastIndex.Value, status.CommitIndex.Value, status.AppliedIndex.Value,
        status.SnapshotIndex.Value, status.FirstIndex.Value)
    {
        Disk = Disk(status.Disk),
        Healing = NameOf(status.Healing),
        IsSpare = status.IsSpare,
        IsContradicted = status.IsContradicted,
        HasBackupTarget = status.Clock is not null,
        LastRestorable = status.LastRestorable is { } moment ? BackupCatalogue.Text(moment) : null,
        Position = BackupPosition.Parse(status.BackupPosition),
        LastFullBackup = status.LastFullBackup is { } full ? BackupCatalogue.Text(full) : null,
        Level = status.Level is { } level ? level with { Obstacle = MessageText.Line(level.Obstacle) } : null,
        IsStateUnusable = status.Replica == ReplicaState.Outvoted,
        IsSuspended = status.IsSuspended,
        Version = status.Version is { Length: > 0 } version ? MessageText.Line(version) : null,
        Problems = [.. status.Problems.Select(MessageText.Line), .. status.IsOfOldRelease ? IsOld : []],
    };

    private static string? Disk(DiskState disk) => disk switch
    {
        DiskState.Healthy => "healthy",
        DiskState.Full => "full",
        DiskState.Slow => "slow",
        _ => null,
    };

    private static string Role(ServerRole role) => role switch
    {
        ServerRole.Recovering => "recovering",
        ServerRole.Follower => "follower",
        ServerRole.PreCandidate => "pre-candidate",
        ServerRole.Candidate => "candidate",
        ServerRole.Leader => "leader",
        _ => "unknown",
    };
}

/// <summary>One server.</summary>
/// <param name="Id">Its id, or null if only its address is known.</param>
/// <param name="Address">Its address.</param>
/// <param name="State">Its own report; null if it did not answer.</param>
/// <param name="Problem">Why there is no report; null if there is one.</param>
internal sealed record ServerReport(string? Id, string Address, ServerState? State, string? Problem = null)
{
    public bool IsVoter { get; init; } = true;

    /// <inheritdoc cref="MemberStatus.IsAsked"/>
    public bool IsAsked { get; init; } = true;

    /// <summary>Whether its host refuses connections, as it does if the server is down.</summary>
    public bool IsRefused { get; init; }

    /// <inheritdoc cref="MemberStatus.HasTimedOut"/>
    public bool HasTimedOut { get; init; }

    /// <summary>A problem that only a comparison with the other servers' reports shows.</summary>
    public string? Note { get; init; }

    /// <summary>
    /// How much of the leader's snapshot it has received; null if no snapshot is being sent.
    /// </summary>
    public int? SnapshotPercent { get; init; }

    public IEnumerable<string> Problems => (State?.Problems ?? []).Append(Note).OfType<string>();
}

/// <summary>A server's report about itself.</summary>
internal sealed record ServerState(
    string Role, long Term, string? Leader, long LastIndex, long CommitIndex, long AppliedIndex,
    long SnapshotIndex = 0, long FirstIndex = 1)
{
    /// <summary>The state of its disk; null if its release does not report it.</summary>
    public string? Disk { get; init; }

    /// <summary>The step of its joining or repair; null if there is none.</summary>
    public string? Healing { get; init; }

    public bool IsSpare { get; init; }

    /// <inheritdoc cref="ServerStatus.IsContradicted"/>
    public bool IsContradicted { get; init; }

    public bool HasBackupTarget { get; init; }

    /// <inheritdoc cref="ServerStatus.LastRestorable"/>
    public string? LastRestorable { get; init; }

    /// <inheritdoc cref="ServerStatus.BackupPosition"/>
    public BackupPosition? Position { get; init; }

    /// <inheritdoc cref="ServerStatus.LastFullBackup"/>
    public string? LastFullBackup { get; init; }

    /// <inheritdoc cref="ServerStatus.Level"/>
    public LevelStatus? Level { get; init; }

    /// <summary>Whether its state is lost or outvoted.</summary>
    public bool IsStateUnusable { get; init; }

    /// <inheritdoc cref="ServerStatus.IsSuspended"/>
    public bool IsSuspended { get; init; }

    /// <summary>The version of RaftAkka that it runs; null if its release does not report it.</summary>
    public string? Version { get; init; }

    /// <summary>The problems that the server reports, as sentences.</summary>
    public IReadOnlyList<string> Problems { get; init; } = [];
}
