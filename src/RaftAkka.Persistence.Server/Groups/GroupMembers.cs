using System.Text.Json.Nodes;
using RaftAkka.Client;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Connections;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Membership;
using RaftAkka.Tool.Cli;
using RaftAkka.Tool.Cluster;
using RaftAkka.Tool.Output;

namespace RaftAkka.Persistence.Server.Groups;

/// <summary>
/// The member commands for all groups of an application. A change begins only if each group has a leader, and
/// ends at its first failure. One instance runs one command.
/// </summary>
/// <param name="groups">The groups, the journal first.</param>
/// <param name="journal">The journal's calls; null if only the leases are meant.</param>
/// <param name="isJson">Whether to write JSON.</param>
/// <param name="console">The streams.</param>
internal sealed class GroupMembers(
    IReadOnlyList<ServerGroup> groups, JournalClient? journal, bool isJson, ToolConsole console)
    : IMemberCommands
{
    private readonly GroupOutcomes _outcomes = new(groups, isJson, console);

    /// <inheritdoc cref="FoundGroups.MayLackGroup"/>
    public bool MayLackGroup { get; init; }

    public async Task<int> ListAsync(CancellationToken stop)
    {
        var (rosters, failure) = await AskAllAsync(stop);
        foreach (var roster in rosters) _outcomes.Add(roster.Group, Table(roster.Members));
        if (rosters.Count > 0) _outcomes.Write(notes: GroupRoster.Differences(rosters));
        return failure is null ? ExitCode.Done : throw failure;
    }

    public async Task<int> AddAsync(
        ServerId server, string address, bool staysReplica, TimeSpan timeout, CancellationToken stop)
    {
        var rosters = await RequireAllAsync(stop);
        var added = new List<(ServerGroup Group, ClusterMembers Members)>();
        foreach (var (group, _) in rosters)
            await _outcomes.ChangeAsync(group, async () =>
            {
                var joins = RaftAdminClient.Joins(server, address, staysReplica);
                added.Add((group, await ChangesOf(group).ChangeAsync([joins], stop)));
                return Table(added[^1].Members);
            });

        // It catches up in all groups at once, so the wait begins when each has the server.
        if (!staysReplica && timeout > TimeSpan.Zero)
            foreach (var (group, members) in added)
                await _outcomes.ChangeAsync(group, async () =>
                    Table(await ChangesOf(group).WaitForVoterAsync(server, members, timeout, stop)));
        _outcomes.Write();
        return ExitCode.Done;
    }

    public async Task<int> ChangeAsync(IReadOnlyList<MemberChange> changes, CancellationToken stop)
    {
        if (changes is [MemberChange.Remove removal]) return await RemoveAsync(removal.Id, stop);

        var (id, address) = (changes[0].Id, changes.OfType<MemberChange.SetAddress>().FirstOrDefault());
        var seats = GroupSeat.Find(await RequireAllAsync(stop), id, address?.Address);
        foreach (var ((group, _), member) in seats)
        {
            MemberChange[] own = [.. changes.Select(change => change with { Id = member?.Server ?? id })];
            await _outcomes.ChangeAsync(
                group, async () => Table(await ChangesOf(group).ChangeAsync(own, stop)));
        }

        _outcomes.Write();
        return ExitCode.Done;
    }

    public async Task<int> TransferAsync(ServerId? target, CancellationToken stop)
    {
        var rosters = await RequireAllAsync(stop);
        var seats = target is { } id
            ? GroupSeat.Find(rosters, id)
            : rosters.ConvertAll(roster => new GroupSeat(roster, Member: null));
        foreach (var ((group, _), member) in seats)
            await _outcomes.ChangeAsync(group, async () =>
            {
                var (members, wasLeader) =
                    await ChangesOf(group).TransferAsync(member?.Server ?? target, stop);
                var text = $"{members.Leader} is {(wasLeader ? "already " : "")}the leader";
                return new GroupOutcome(
                    () => console.Out.WriteLine(text),
                    new JsonObject { ["leader"] = members.Leader.Value, ["transferred"] = !wasLeader });
            });
        _outcomes.Write();
        return ExitCode.Done;
    }

    private async Task<int> RemoveAsync(ServerId id, CancellationToken stop)
    {
        var rosters = await RequireAllAsync(stop);
        var seats = GroupSeat.Find(rosters, id);
        var address = seats.Select(seat => seat.Member?.Address).LastOrDefault(known => known is not null);
        var isKnown = address is not null || rosters.Exists(roster => roster.Members.Removed.Contains(id));
        var ofJournal = rosters[0].Members;
        foreach (var ((group, before), member) in seats)
            await _outcomes.ChangeAsync(group, async () =>
            {
                // Only a leader can tell that an earlier removal is committed, or refuse an unknown id.
                var asks = member is not null || !isKnown || before.Removed.Contains(id);
                var removal = new MemberChange.Remove(member?.Server ?? id);
                var after = asks ? await ChangesOf(group).ChangeAsync([removal], stop) : before;
                if (group == groups[0]) ofJournal = after;
                return Table(after);
            });

        var remains = new ServerRemains(id, address, groups[0].Commands.Name);
        try
        {
            if (journal is not null) await remains.ForgetViewsAsync(journal, ofJournal, stop);
        }
        finally
        {
            _outcomes.Write(remains.ToJson(), remains.Notes(MayLackGroup ? groups[0].Name : null));
        }

        return ExitCode.Done;
    }

    /// <summary>The members of each group. It fails unless each has a leader.</summary>
    public async Task<List<GroupRoster>> RequireAllAsync(CancellationToken stop)
    {
        var (rosters, failure) = await AskAllAsync(stop);
        if (failure is not null)
            throw new ToolException(
                failure.ExitCode,
                $"{failure.Message}\nNothing was changed." + (rosters is [var other]
                    ? $" To change only the group that answers, add --group {other.Group.Name}."
                    : ""));

        if (journal is not null) await JournalCheck.RefuseOtherMachineAsync(journal, stop);
        return rosters;
    }

    private async Task<(List<GroupRoster> Rosters, ToolException? Failure)> AskAllAsync(
        CancellationToken stop)
    {
        var asked = groups.Select(async group => await group.Commands.MembersAsync(stop)).ToList();
        var (rosters, status, reasons) = (new List<GroupRoster>(), ExitCode.Done, new List<string>());
        foreach (var (group, members) in groups.Zip(asked))
        {
            try
            {
                rosters.Add(new GroupRoster(group, await members));
            }
            catch (Exception e) when (Failures.Explain(e) is { } failure)
            {
                status = Math.Max(status, failure.ExitCode);
                reasons.Add($"group {group.Name}: {failure.Message}");
            }
        }

        return (rosters, reasons is [] ? null : new ToolException(status, string.Join('\n', reasons)));
    }

    private MemberChanges ChangesOf(ServerGroup group) => new(group.Commands, console, JournalAdvice.Tool);

    private GroupOutcome Table(ClusterMembers members) => new(
        () => MemberTable.Write(members, console.Out, console.UsesColour), MemberTable.ToJson(members));
}
