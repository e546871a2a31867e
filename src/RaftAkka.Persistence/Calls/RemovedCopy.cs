using RaftAkka.Client;
using RaftAkka.Persistence.Views;
using RaftAkka.Protocol;
using RaftAkka.Settings;

namespace RaftAkka.Persistence.Calls;

/// <summary>
/// A view's copy whose server was removed from the journal. Once it has stopped, no purge covers it.
/// </summary>
internal sealed record RemovedCopy(ListedCopy Copy, ServerId Server)
{
    public static async Task<List<RemovedCopy>> FindAsync(
        RaftClient raft, JournalClient journal, CancellationToken token)
    {
        var copies = (await journal.ListViewsAsync(token).ConfigureAwait(false)).Copies;
        if (!copies.Exists(copy => new CopyId(copy.Id).HasServer)) return [];

        var timeout = ((IOrderingClient)raft).Timeout;
        var members = await new RaftAdminClient(raft).MembersAsync(timeout, token).ConfigureAwait(false);
        return Among(copies, members);
    }

    /// <summary>
    /// A repair also removes an id, but leaves its next generation. A server that is neither a member nor
    /// removed proves nothing: a restore or an import has brought the copy from another cluster.
    /// </summary>
    public static List<RemovedCopy> Among(IEnumerable<ListedCopy> copies, ClusterMembers members) =>
    [
        .. from copy in copies
           let id = new CopyId(copy.Id)
           where !members.Members.Any(member => id.IsOf(member.Server))
           from server in members.Removed.Where(id.IsOf).Take(1)
           select new RemovedCopy(copy, server.WithoutGeneration()),
    ];

    public override string ToString() => MessageText.Line(
        $"the view '{Copy.View}' of the removed server {Server}, at {Copy.Report.Place}");
}
