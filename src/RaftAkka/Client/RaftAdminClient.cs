using RaftAkka.Protocol;
using RaftAkka.Protocol.Membership;
using RaftAkka.Settings;

namespace RaftAkka.Client;

/// <summary>
/// Changes the members of a running cluster: one change at a time, each through the log (§6). Every method is
/// idempotent: a change that is already made has no effect. Safe to use from many threads.
/// </summary>
/// <remarks>
/// Every method tries until its timeout, by default 10 seconds, to find a leader and get its answer. A change throws
/// <see cref="MembersNotChangedException"/> with the reason if nothing was changed, and
/// <see cref="OutcomeUnknownException"/> if no answer came in time; a query of the members throws
/// <see cref="QueryFailedException"/>. A canceled token ends the call with <see cref="CallCanceledException"/>, which tells
/// whether the change had been sent; it cannot be recalled then.
/// </remarks>
/// <param name="raft">A client of the cluster. The caller disposes of it.</param>
public sealed class RaftAdminClient(RaftClient raft)
{
    private static readonly TimeSpan DefaultTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan VerifyTimeout = TimeSpan.FromMinutes(1);

    /// <summary>
    /// Bootstraps a cluster from empty servers, once all of them answer, and waits for its leader. Never call
    /// it at each start: after the loss of all disks, it would create an empty cluster.
    /// </summary>
    /// <param name="progress">
    /// Receives messages that say what the call is waiting for. It is invoked like the handler of
    /// <see cref="CaughtUpAsync"/>.
    /// </param>
    /// <param name="timeout">How long to try. Default: one minute.</param>
    /// <param name="cancellationToken">Ends the wait, but not a bootstrap that has begun.</param>
    /// <returns>True if this call bootstrapped the cluster; false if it already existed.</returns>
    /// <exception cref="MembersNotChangedException">No bootstrap began; the message says why.</exception>
    public Task<bool> InitAsync(
        IProgress<string>? progress = null, TimeSpan? timeout = null, CancellationToken cancellationToken = default)
    {
        var call = new InitCall(timeout ?? TimeSpan.FromMinutes(1));
        if (progress is not null) call.Progress = new ThreadPoolProgress<string>(progress, call.Fail);
        return raft.AskAsync(call, cancellationToken);
    }

    /// <summary>Asks the leader for the members of the cluster, and for the progress of each.</summary>
    /// <param name="timeout">How long to try.</param>
    /// <param name="cancellationToken">Ends the call.</param>
    public Task<ClusterMembers> MembersAsync(TimeSpan? timeout = null, CancellationToken cancellationToken = default) =>
        AskAsync([], timeout, cancellationToken);

    /// <summary>
    /// Adds a server. It joins as a learner: it receives snapshot and log, and does not vote until it has caught up, when
    /// the leader promotes it to a voter (dissertation §4.2.1). Returns when the server is a learner;
    /// <see cref="CaughtUpAsync"/> waits for its promotion. Start the server with <c>raft.join = on</c>, before or after
    /// this call.
    /// </summary>
    /// <param name="server">The new server's id, which no server of this cluster had before.</param>
    /// <param name="address">The server's address, <c>host:port</c>.</param>
    /// <param name="staysReplica">Whether the server is a replica: it receives the log and answers reads, but never votes.</param>
    /// <param name="timeout">How long to try.</param>
    /// <param name="cancellationToken">Ends the call.</param>
    public Task<ClusterMembers> AddAsync(
        ServerId server, string address, bool staysReplica = false, TimeSpan? timeout = null,
        CancellationToken cancellationToken = default) =>
        ChangeAsync([Joins(server, address, staysReplica)], timeout, cancellationToken);

    /// <summary>
    /// Waits until an added server has caught up. A learner has caught up when it is a voter and no
    /// membership change is in progress; a replica, when it has the leader's whole log.
    /// </summary>
    /// <param name="server">The server.</param>
    /// <param name="progress">
    /// Gets the server's progress about every 200 ms, on a thread of .NET's pool, one report at a time; a slow handler
    /// misses some. If the handler throws, the call ends with its exception inside <see cref="QueryFailedException"/>.
    /// </param>
    /// <param name="cancellationToken">Ends the call, which otherwise lasts until the server has caught up.</param>
    /// <exception cref="MembersNotChangedException">The server is not a member.</exception>
    /// <exception cref="QueryFailedException">No leader answered for 10 seconds.</exception>
    public Task<ClusterMembers> CaughtUpAsync(
        ServerId server, IProgress<ClusterMember>? progress = null, CancellationToken cancellationToken = default)
    {
        var call = new MembersCall([], DefaultTimeout) { Awaited = server };
        if (progress is not null) call.Progress = new ThreadPoolProgress<ClusterMember>(progress, call.Fail);
        return raft.AskAsync(call, cancellationToken);
    }

    /// <summary>
    /// Removes a server permanently. If it is the leader, it then transfers leadership. The server learns of
    /// its removal, and no longer takes part in the cluster. Has no effect if the server is already removed.
    /// </summary>
    /// <param name="server">The server.</param>
    /// <param name="timeout">How long to try.</param>
    /// <param name="cancellationToken">Ends the call.</param>
    public Task<ClusterMembers> RemoveAsync(
        ServerId server, TimeSpan? timeout = null, CancellationToken cancellationToken = default) =>
        ChangeAsync([new MemberChange.Remove(server)], timeout, cancellationToken);

    /// <summary>
    /// Promotes a learner or replica to a voter now, even if it lags. Refused if the leader has never heard from it.
    /// </summary>
    /// <param name="server">The server.</param>
    /// <param name="timeout">How long to try.</param>
    /// <param name="cancellationToken">Ends the call.</param>
    public Task<ClusterMembers> PromoteAsync(
        ServerId server, TimeSpan? timeout = null, CancellationToken cancellationToken = default) =>
        ChangeAsync([new MemberChange.SetRole(server, MemberRole.Voter)], timeout, cancellationToken);

    /// <summary>Sets the new address of a server that has moved with its data. Clients learn it from the cluster.</summary>
    /// <param name="server">The server.</param>
    /// <param name="address">The server's new address, <c>host:port</c>.</param>
    /// <param name="timeout">How long to try.</param>
    /// <param name="cancellationToken">Ends the call.</param>
    public Task<ClusterMembers> UpdateAsync(
        ServerId server, string address, TimeSpan? timeout = null, CancellationToken cancellationToken = default) =>
        ChangeAsync([new MemberChange.SetAddress(server, address)], timeout, cancellationToken);

    /// <summary>
    /// Sets a server's priority. The leader transfers leadership to a member with a higher priority as soon
    /// as that member is up to date.
    /// </summary>
    /// <param name="server">The server.</param>
    /// <param name="priority">Any number. Default 0.</param>
    /// <param name="timeout">How long to try.</param>
    /// <param name="cancellationToken">Ends the call.</param>
    public Task<ClusterMembers> SetPriorityAsync(
        ServerId server, int priority, TimeSpan? timeout = null, CancellationToken cancellationToken = default) =>
        ChangeAsync([new MemberChange.SetPriority(server, priority)], timeout, cancellationToken);

    /// <summary>
    /// Makes several changes atomically, for example to replace several servers at once. Add the new servers
    /// as learners first: a server that the cluster has never heard from cannot vote, and a voter that lags
    /// delays the others.
    /// </summary>
    /// <param name="changes">One or more changes.</param>
    /// <param name="timeout">How long to try.</param>
    /// <param name="cancellationToken">Ends the call.</param>
    public Task<ClusterMembers> ChangeAsync(
        IReadOnlyList<MemberChange> changes, TimeSpan? timeout = null, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(changes);
        if (changes.Count == 0) throw new ArgumentException("The list of changes is empty.", nameof(changes));
        foreach (var change in changes)
        {
            if (change is MemberChange.SetDisk)
                throw new ArgumentException("A disk cannot be set: the cluster learns disks from the servers.", nameof(changes));
            if (AddressIn(change) is { } address && AddressRules.Mistake(address) is { } mistake)
                throw new ArgumentException($"The address \"{address}\" of '{change.Id}' {mistake}", nameof(changes));
        }

        return AskAsync(changes, timeout, cancellationToken);
    }

    /// <summary>
    /// Transfers leadership without an outage: the leader brings the target up to date, and tells it to campaign
    /// (dissertation §3.10). Commands wait meanwhile. Before that, the target has to apply the committed
    /// entries. If it makes no progress for 5 s or is dead, the leader gives up, and keeps leading.
    /// </summary>
    /// <param name="target">The next leader; null for the most up-to-date member with the greatest priority.</param>
    /// <param name="timeout">How long to try.</param>
    /// <param name="cancellationToken">Ends the call.</param>
    /// <returns>The members and the new leader: the target, unless another server won the election.</returns>
    /// <exception cref="LeadershipNotTransferredException">Leadership was not transferred; the message says why.</exception>
    /// <exception cref="OutcomeUnknownException">No leader answered in time: another server may lead now, or soon.</exception>
    public Task<ClusterMembers> TransferAsync(
        ServerId? target = null, TimeSpan? timeout = null, CancellationToken cancellationToken = default) =>
        raft.AskAsync(
            new MembersCall([], timeout ?? DefaultTimeout) { IsTransfer = true, Target = target }, cancellationToken);

    /// <summary>
    /// Compares the states of all servers at one index. As in the regular comparisons, a server that a
    /// majority outvotes stops answering.
    /// </summary>
    /// <param name="timeout">How long to try. Default: one minute.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <exception cref="VerificationFailedException">
    /// The leader's release does not support comparisons.
    /// </exception>
    /// <exception cref="OutcomeUnknownException">No leader finished the comparison in time.</exception>
    public Task<ReplicaComparison> VerifyAsync(
        TimeSpan? timeout = null, CancellationToken cancellationToken = default) =>
        raft.AskAsync(new VerifyCall(null, force: false, timeout ?? VerifyTimeout), cancellationToken);

    /// <summary>
    /// Replaces the state of an outvoted server with a snapshot from the leader. Has no effect if the
    /// server's state already matches.
    /// </summary>
    /// <param name="server">The server.</param>
    /// <param name="force">Whether to use the leader's state even if no majority confirms it.</param>
    /// <param name="timeout">How long to try. Default: one minute.</param>
    /// <param name="cancellationToken">Ends the wait, but not a repair that has begun.</param>
    /// <returns>The comparison after the repair.</returns>
    /// <exception cref="VerificationFailedException">The repair failed; the message says why.</exception>
    /// <exception cref="OutcomeUnknownException">The repair did not end in time, and may continue.</exception>
    public Task<ReplicaComparison> RepairAsync(
        ServerId server, bool force = false, TimeSpan? timeout = null,
        CancellationToken cancellationToken = default) =>
        raft.AskAsync(new VerifyCall(server, force, timeout ?? VerifyTimeout), cancellationToken);

    /// <summary>Creates the change that adds a server, for <see cref="ChangeAsync"/>.</summary>
    /// <param name="server">The new server's id.</param>
    /// <param name="address">The server's address, <c>host:port</c>.</param>
    /// <param name="staysReplica">Whether the server is a replica, which never votes.</param>
    public static MemberChange Joins(ServerId server, string address, bool staysReplica = false)
    {
        ArgumentException.ThrowIfNullOrEmpty(address);
        return new MemberChange.Add(new Member(server, address, staysReplica ? MemberRole.Replica : MemberRole.Learner));
    }

    private Task<ClusterMembers> AskAsync(
        IReadOnlyList<MemberChange> changes, TimeSpan? timeout, CancellationToken cancellationToken) =>
        raft.AskAsync(new MembersCall(changes, timeout ?? DefaultTimeout), cancellationToken);

    private static string? AddressIn(MemberChange change) => change switch
    {
        MemberChange.Add add => add.Member.Address,
        MemberChange.SetAddress set => set.Address,
        _ => null,
    };
}
