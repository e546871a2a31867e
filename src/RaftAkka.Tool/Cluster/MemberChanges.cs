using RaftAkka.Client;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Membership;
using RaftAkka.Tool.Cli;
using RaftAkka.Tool.Output;

namespace RaftAkka.Tool.Cluster;

/// <summary>Changes the members or the leader of one group, and returns its members afterwards.</summary>
/// <param name="cluster">The group.</param>
/// <param name="console">Gets progress and warnings.</param>
/// <param name="program">The program's name in advice.</param>
internal sealed class MemberChanges(IClusterCommands cluster, ToolConsole console, string program)
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(200);

    // The response to a change contains the members but not their progress, so a second request asks the
    // leader for it.
    public async Task<ClusterMembers> ChangeAsync(IReadOnlyList<MemberChange> changes, CancellationToken stop)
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
                + $"'{program} member list' shows the members. It is safe to repeat the command.");
        }

        foreach (var move in changes.OfType<MemberChange.SetAddress>())
            await WarnUnlessItAnswersAsync(move.Id, move.Address, stop);
        try
        {
            return await cluster.MembersAsync(stop);
        }
        catch (Exception e) when (e is RaftClientException or ToolException or OperationCanceledException)
        {
            return changed;   // The change was made, even if the second request fails.
        }
    }

    /// <summary>Shows the progress of an added server until it is a voter.</summary>
    public Task<ClusterMembers> WaitForVoterAsync(
        ServerId server, ClusterMembers members, TimeSpan timeout, CancellationToken stop) =>
        ProgressDisplay.RunAsync(console, show => WaitForVoterAsync(server, members, timeout, show, stop));

    public async Task<(ClusterMembers Members, bool WasLeader)> TransferAsync(
        ServerId? target, CancellationToken stop)
    {
        if (target is { } named && await cluster.MembersAsync(stop) is var before && Leads(named, before))
            return (before, WasLeader: true);

        var members = await cluster.TransferAsync(target, stop);
        if (target is { } wanted && !Leads(wanted, members))
            throw ToolException.Failed(
                $"{members.Leader} won the election instead of {wanted}, and is the leader now");

        return (members, WasLeader: false);
    }

    private static bool Leads(ServerId server, ClusterMembers members) =>
        members.Leader == (members.Find(server)?.Server ?? server);

    private static bool IsCancellation(Exception exception, CancellationToken stop) =>
        stop.IsCancellationRequested && exception is RaftClientException or OperationCanceledException;

    // A running server keeps replicating over its own connections, so a wrong address would only show once it
    // leads. The address may also come before the move, so this only warns.
    private async Task WarnUnlessItAnswersAsync(ServerId server, string address, CancellationToken stop)
    {
        ServerId? found = null;
        try
        {
            var status = await cluster.ObserveAsync(
                new StatusCall(RaftCommands.DefaultStatusTimeout) { OnlyAt = address, Until = _ => true },
                stop);
            found = status.Servers.Select(member => member.Status).Concat(status.Outsiders)
                .FirstOrDefault(answer => answer is not null)?.Server;
        }
        catch (Exception e) when (e is RaftClientException or OperationCanceledException)
        {
            if (stop.IsCancellationRequested) return;
        }

        if (found is { } id && Generations.AreOfOneServer(id, server)) return;

        var fact = found is null
            ? $"{server} does not answer this tool at {address}."
            : $"{found} answers at {address}, and not {server}.";
        console.Warn([
            $"{fact} The address was changed. If it is wrong, correct it now, because clients fail once "
            + $"{server} leads. If {server} leads already, pass its real address with --seed.",
        ]);
    }

    private async Task<ClusterMembers> WaitForVoterAsync(
        ServerId server, ClusterMembers members, TimeSpan timeout, ShowProgress show, CancellationToken stop)
    {
        using var timer = new PeriodicTimer(PollInterval);
        var started = TimeProvider.System.GetTimestamp();
        try
        {
            while (members.Find(server) is { } member
                && (member.Role != MemberRole.Voter || !members.IsSettled))
            {
                if (TimeProvider.System.GetElapsedTime(started) > timeout)
                    throw ToolException.Unknown(
                        $"{server} is a member of the cluster, but did not become a voter within "
                        + $"{timeout.TotalSeconds:0.###} s ({MemberTable.Progress(member)}). It keeps "
                        + "catching up, and then becomes a voter automatically. Check that it runs with "
                        + $"raft.join = on, or with raft.servers. '{program} member list' shows its "
                        + "progress.");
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
                $"Stopped. {server} is already a member of the cluster, and becomes a voter automatically "
                + $"when it has caught up. '{program} member list' shows its progress, "
                + $"'{program} member remove {server}' removes it.");
        }

        if (members.Find(server) is null)
            throw ToolException.Failed($"{server} was removed before it had caught up");
        return members;
    }
}
