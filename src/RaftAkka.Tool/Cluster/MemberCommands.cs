using RaftAkka.Client;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Membership;
using RaftAkka.Tool.Cli;
using RaftAkka.Tool.Output;

namespace RaftAkka.Tool.Cluster;

/// <summary>The member commands of the verbs and the shell.</summary>
internal sealed class MemberCommands(IClusterCommands cluster, Results results, ToolConsole console)
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(200);

    public async Task<int> ListAsync(CancellationToken stop)
    {
        results.Members(await cluster.MembersAsync(stop));
        return ExitCode.Done;
    }

    /// <summary>Adds a server. Unless it is a replica, shows its progress until it is a voter.</summary>
    /// <param name="server">The server's id.</param>
    /// <param name="address">The server's address.</param>
    /// <param name="staysReplica">Whether the server is a replica, which never becomes a voter.</param>
    /// <param name="timeout">How long to wait until the server is a voter; zero does not wait.</param>
    /// <param name="stop">Cancels the wait.</param>
    public async Task<int> AddAsync(
        ServerId server, string address, bool staysReplica, TimeSpan timeout, CancellationToken stop)
    {
        var members = await ChangedAsync([RaftAdminClient.Joins(server, address, staysReplica)], stop);
        if (!staysReplica && timeout > TimeSpan.Zero)
            members = await ProgressDisplay.RunAsync(console, show => WaitForVoterAsync(server, members, timeout, show, stop));
        results.Members(members);
        return ExitCode.Done;
    }

    public async Task<int> ChangeAsync(IReadOnlyList<MemberChange> changes, CancellationToken stop)
    {
        results.Members(await ChangedAsync(changes, stop));
        return ExitCode.Done;
    }

    /// <summary>Transfers leadership, and reports the new leader.</summary>
    public async Task<int> TransferAsync(ServerId? target, CancellationToken stop)
    {
        if (target is { } named && await cluster.MembersAsync(stop) is var before && Leads(named, before))
        {
            results.Transferred(before.Leader, wasLeader: true);
            return ExitCode.Done;
        }

        var members = await cluster.TransferAsync(target, stop);
        if (target is { } wanted && !Leads(wanted, members))
            throw ToolException.Failed($"{members.Leader} won the election instead of {wanted}, and is the leader now");

        results.Transferred(members.Leader, wasLeader: false);
        return ExitCode.Done;
    }

    private static bool Leads(ServerId server, ClusterMembers members) =>
        members.Leader == (members.Find(server)?.Server ?? server);

    // The response to a change contains the members but not their progress, so a second request asks the
    // leader for it.
    private async Task<ClusterMembers> ChangedAsync(IReadOnlyList<MemberChange> changes, CancellationToken stop)
    {
        ClusterMembers changed;
        try
        {
            changed = await cluster.ChangeMembersAsync(changes, stop);
        }
        catch (Exception exception) when (IsCancellation(exception, stop))
        {
            throw ToolException.Unknown(
                "Stopped before the leader answered: the change may have been made, or may still be made. "
                    + "'raftakka member list' shows the members. It is safe to repeat the command.");
        }

        try
        {
            return await cluster.MembersAsync(stop);
        }
        catch (Exception exception) when (exception is RaftClientException or ToolException or OperationCanceledException)
        {
            return changed;   // The change was made, even if the second request fails.
        }
    }

    private static bool IsCancellation(Exception exception, CancellationToken stop) =>
        stop.IsCancellationRequested && exception is RaftClientException or OperationCanceledException;

    private async Task<ClusterMembers> WaitForVoterAsync(
        ServerId server, ClusterMembers members, TimeSpan timeout, ShowProgress show, CancellationToken stop)
    {
        using var timer = new PeriodicTimer(PollInterval);
        var started = TimeProvider.System.GetTimestamp();
        try
        {
            while (members.Find(server) is { } member && (member.Role != MemberRole.Voter || !members.IsSettled))
            {
                if (TimeProvider.System.GetElapsedTime(started) > timeout)
                    throw ToolException.Unknown(
                        $"{server} is a member of the cluster, but did not become a voter within "
                            + $"{timeout.TotalSeconds:0.###} s ({MemberTable.Progress(member)}). It keeps "
                            + "catching up, and then becomes a voter automatically. Check that it runs with "
                            + "raft.join = on. 'raftakka member list' shows its progress.");
                show($"{server}: {MemberTable.Progress(member)}", member.SnapshotPercent / 100.0);
                await timer.WaitForNextTickAsync(stop);
                try
                {
                    members = await cluster.MembersAsync(stop);
                }
                catch (ToolException silence) when (silence.ExitCode == ExitCode.Unknown)
                {
                    console.Warn([silence.Message]);   // The wait lasts longer than one request.
                }
            }
        }
        catch (Exception exception) when (IsCancellation(exception, stop))
        {
            throw ToolException.Unknown(
                $"Stopped. {server} is already a member of the cluster, and becomes a voter automatically when it "
                    + $"has caught up. 'raftakka member list' shows its progress, 'raftakka member remove {server}' "
                    + "removes it.");
        }

        if (members.Find(server) is null)
            throw ToolException.Failed($"{server} was removed before it had caught up");
        return members;
    }
}
