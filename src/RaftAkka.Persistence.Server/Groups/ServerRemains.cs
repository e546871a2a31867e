using System.Text;
using System.Text.Json.Nodes;
using RaftAkka.Client;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Connections;
using RaftAkka.Persistence.Views;
using RaftAkka.Protocol;
using RaftAkka.Settings;
using RaftAkka.Tool.Cli;
using RaftAkka.Tool.Cluster;
using RaftAkka.Tool.Output;

namespace RaftAkka.Persistence.Server.Groups;

/// <summary>The places where a removed server may still have data, which no purge reaches.</summary>
/// <param name="server">The server.</param>
/// <param name="address">Its last address; null if an earlier command has removed it.</param>
/// <param name="cluster">The journal's cluster.</param>
internal sealed class ServerRemains(ServerId server, string? address, ClusterId cluster)
{
    private List<RemovedCopy> _removed = [];
    private List<ListedCopy> _withoutServer = [];

    /// <summary>Forgets the views' copies of all removed servers, and no copy without a server.</summary>
    /// <param name="journal">The journal.</param>
    /// <param name="members">Its members after the removal.</param>
    /// <param name="stop">Cancels the calls.</param>
    public async Task ForgetViewsAsync(JournalClient journal, ClusterMembers members, CancellationToken stop)
    {
        try
        {
            var copies = (await journal.ListViewsAsync(stop)).Copies;
            _removed = RemovedCopy.Among(copies, members);
            _withoutServer = copies.FindAll(copy => !new CopyId(copy.Id).HasServer);

            // An unfinished import refuses this. A purge does not wait for these copies in any case.
            foreach (var (copy, _) in _removed)
                await journal.ExecuteAsync(
                    new ForgetCopy(Encoding.UTF8.GetBytes(copy.View), Encoding.UTF8.GetBytes(copy.Id)), stop);
        }
        catch (RaftClientException e) when (Failures.Explain(e) is { } failure)
        {
            throw new ToolException(
                e is NotPermittedException ? ExitCode.NotPermitted : ExitCode.Unknown,
                $"{server} is removed, but the journal's views may still list its instance: "
                + $"{failure.Message}\nRepeat the command to name their folders, and to forget them.");
        }
    }

    /// <param name="onlyGroup">The group that it has left, if it may be a member of another.</param>
    public IEnumerable<string> Notes(GroupName? onlyGroup)
    {
        var advice = onlyGroup is { } group
            ? $"{server} is removed from group {group}. Keep it and its data while it is a member of another "
                + "group. After that, stop it"
            : $"{server} is removed. Stop it";
        yield return $"{advice}, and delete these folders. They may hold erased data that no purge covers:";
        yield return $"  the data directory of {server}{(address is null ? "" : $", at {address}")}";
        foreach (var copy in _removed) yield return $"  {copy}";
        if (_withoutServer.Count == 0) yield break;

        yield return "A purge still waits for these instances of views. They name no server, as those of "
            + $"clients and of release 0.4.0 do. If one was on {server}, delete its folder, and run "
            + $"'{JournalAdvice.Tool} views forget --cluster {cluster} VIEW COPY':";
        foreach (var copy in _withoutServer)
            yield return MessageText.Line($"  {copy.View} {copy.Id}, at {copy.Report.Place}");
    }

    public JsonObject ToJson() => new()
    {
        ["server"] = server.Value,
        ["address"] = address,
        ["removedCopies"] = _removed.ToJson(one => ToJson(one.Copy).With("server", one.Server.Value)),
        ["copiesWithoutServer"] = _withoutServer.ToJson(ToJson),
    };

    private static JsonObject ToJson(ListedCopy copy) =>
        new() { ["name"] = copy.View, ["copy"] = copy.Id, ["place"] = copy.Report.Place };
}
