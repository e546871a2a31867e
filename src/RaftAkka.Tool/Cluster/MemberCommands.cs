using RaftAkka.Client;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Membership;
using RaftAkka.Tool.Cli;
using RaftAkka.Tool.Output;

namespace RaftAkka.Tool.Cluster;

/// <summary>The member commands of the verbs and the shell, for one group.</summary>
internal sealed class MemberCommands(IClusterCommands cluster, Results results, ToolConsole console)
    : IMemberCommands
{
    private readonly MemberChanges _changes = new(cluster, console, "raftakka");

    public async Task<int> ListAsync(CancellationToken stop)
    {
        results.Members(await cluster.MembersAsync(stop));
        return ExitCode.Done;
    }

    public async Task<int> AddAsync(
        ServerId server, string address, bool staysReplica, TimeSpan timeout, CancellationToken stop)
    {
        var joins = RaftAdminClient.Joins(server, address, staysReplica);
        var members = await _changes.ChangeAsync([joins], stop);
        if (!staysReplica && timeout > TimeSpan.Zero)
            members = await _changes.WaitForVoterAsync(server, members, timeout, stop);
        results.Members(members);
        return ExitCode.Done;
    }

    public async Task<int> ChangeAsync(IReadOnlyList<MemberChange> changes, CancellationToken stop)
    {
        results.Members(await _changes.ChangeAsync(changes, stop));
        return ExitCode.Done;
    }

    public async Task<int> TransferAsync(ServerId? target, CancellationToken stop)
    {
        var (members, wasLeader) = await _changes.TransferAsync(target, stop);
        results.Transferred(members.Leader, wasLeader);
        return ExitCode.Done;
    }
}
