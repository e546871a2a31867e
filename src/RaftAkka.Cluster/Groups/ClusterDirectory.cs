using RaftAkka.Persistence;
using RaftAkka.Persistence.Connections;

namespace RaftAkka.Cluster.Groups;

/// <summary>The data directory of a node, and whether its servers may start with what it has.</summary>
internal sealed class ClusterDirectory
{
    private readonly JournalDirectory _root;
    private readonly JournalDirectory _journal;
    private readonly JournalDirectory _store;

    public ClusterDirectory(string path)
    {
        _root = new JournalDirectory(path);
        _journal = _root.Below(JournalDirectory.JournalFolder);
        _store = _root.Below(JournalDirectory.StoreFolder);
    }

    /// <summary>Whether its journal has the default cluster id of an import or of the plugin alone.</summary>
    public bool HasDefaultClusterId =>
        _journal.Identity?.Cluster.Value == JournalDefaults.ClusterId
        && StoreMayHave(JournalDefaults.ClusterId);

    /// <summary>The server whose journal it has, in its folder or directly; null if there is none.</summary>
    public string? Server => (_journal.Identity ?? (_root.IsJournal ? _root.Identity : null))?.Server.Value;

    /// <summary>Says why the servers would miss the user's journal; null if they would not.</summary>
    /// <param name="intended">The directories of the application's other journals.</param>
    public string? MistakeOfPlace(IEnumerable<JournalDirectory> intended)
    {
        if (NearbyJournals.FindMissed(_journal, _root, OtherJournals(intended)) is not { } meant) return null;

        var cure = meant.IsJournalFolder
            ? $"To use that journal, set data-directory to {meant.Parent!.FullPath}."
            : $"To use that journal, move its files and folders into {_journal.FullPath}."
                + (_journal.HasLog ? $" First move {_journal.FullPath} and {_store.FullPath} away." : "");
        return $"{NearbyJournals.Facts(_journal, meant)} {cure} {NearbyJournals.BeginElsewhere}";
    }

    /// <summary>Names the journals beside a new one. Its server names those above and inside it.</summary>
    /// <param name="intended">The directories of the application's other journals.</param>
    public IReadOnlyList<string> Warnings(IEnumerable<JournalDirectory> intended) => NearbyJournals.Warnings(
        _journal, OtherJournals(intended.Concat(_journal.JournalsAround())).Where(_journal.IsEmptierThan));

    /// <summary>Says why the stored journal is not that of this server; null if it is.</summary>
    /// <param name="clusterId">The cluster id in the journal's settings.</param>
    /// <param name="isEmbedded">Whether the node is alone.</param>
    public string? MistakeOfIdentity(string clusterId, bool isEmbedded)
    {
        if (_journal.Identity is not { } stored) return null;

        if (isEmbedded && stored.Server.WithoutGeneration().Value != GroupPlan.EmbeddedId)
            return $"{_journal.FullPath} has the journal of server {stored.Server}, and a node that is alone "
                + $"is {GroupPlan.EmbeddedId}. Set raft.servers to the addresses of its cluster's servers.";
        if (stored.Cluster.Value == clusterId) return null;

        var section =
            StoreMayHave(stored.Cluster.Value) ? ClusterPlan.Section : RaftPersistence.JournalPluginId;
        return $"{_journal.FullPath} has the journal of cluster {stored.Cluster}, but this node's cluster is "
            + $"{clusterId}. To use that journal, set {section}.cluster-id = {stored.Cluster} on every node. "
            + $"To get the journal of {clusterId} from the other servers, give this node an empty directory.";
    }

    private List<JournalDirectory> OtherJournals(IEnumerable<JournalDirectory> except)
    {
        List<JournalDirectory> around = [_root, .. _root.JournalsAround()];
        if (_root.Parent is { } above && above.Below(JournalDirectory.StoreFolder).HasLog)
            around.Add(above.Below(JournalDirectory.JournalFolder));
        return NearbyJournals.Except(around.Where(one => one.IsJournal), except);
    }

    private bool StoreMayHave(string clusterId) => (_store.Identity?.Cluster.Value ?? clusterId) == clusterId;
}
