using RaftAkka.Log;
using RaftAkka.Protocol;
using RaftAkka.Snapshots;

namespace RaftAkka.TestKit.Checks;

/// <summary>The rules for snapshots: they contain only committed entries, survive once acknowledged, and never go back.</summary>
internal sealed partial class ProtocolChecks
{
    /// <summary>How often a log was compacted.</summary>
    public int Compactions { get; private set; }

    /// <summary>How often a machine continued from another server's snapshot.</summary>
    public int Installations { get; private set; }

    /// <summary>Call when a server compacts its log.</summary>
    public void OnCompact(ServerId server, CompactLog compact)
    {
        var shadow = _servers[server];
        Compactions++;
        CheckCommitted(server, compact.Base, "lets go of");
        _violations.Require(compact.Base.Index <= shadow.Snapshot.Index, "only what is in a durable snapshot goes",
            $"{server} lets its log begin behind {compact.Base}, and its newest snapshot is of {shadow.Snapshot}");
        shadow.Submit(compact);
    }

    // Call when a snapshot is reported as durable.
    private void OnSnapshot(ServerId server, StoredSnapshot snapshot)
    {
        CheckCommitted(server, snapshot.Last, "has a snapshot of");
        CheckConfiguration(server, snapshot);
        _servers[server].Store(snapshot.Last);
    }

    /// <summary>Call when a server learns which snapshot it has.</summary>
    /// <param name="server">The server.</param>
    /// <param name="opened">The report of the snapshot store.</param>
    /// <param name="readsFailed">
    /// Whether reads failed during the start. Then an older snapshot is correct, and the newest one stays on the disk.
    /// </param>
    public void OnSnapshotsOpened(ServerId server, SnapshotsOpened opened, bool readsFailed)
    {
        var (shadow, newest) = (_servers[server], opened.Newest?.Last ?? EntryId.Zero);
        _violations.Require(newest.Index >= shadow.Snapshot.Index || readsFailed, "durability of snapshots",
            $"{server} was promised a snapshot of {shadow.Snapshot}, and found {newest}");
        shadow.StartsFrom = newest;
        if (newest == EntryId.Zero) return;

        _snapshots.Add((newest, opened.Newest!.Bytes, opened.Newest.Checksum));

        // The snapshot may be newer, if the crash came before its acknowledgement.
        CheckCommitted(server, newest, "found a snapshot of");
        CheckConfiguration(server, opened.Newest!);
        shadow.Store(newest);
    }

    /// <summary>Call when a machine is about to restore a snapshot.</summary>
    public void OnRestore(ServerId server, StoredSnapshot snapshot)
    {
        var shadow = _servers[server];
        if (snapshot.Last != shadow.StartsFrom) Installations++;
        _violations.Require(snapshot.Last.Index > shadow.Fed, "a machine never goes back",
            $"{server} continues from a snapshot of {snapshot.Last}, and its machine was given all up to {shadow.Fed}");
        shadow.Fed = snapshot.Last.Index;
    }

    private void CheckCommitted(ServerId server, EntryId last, string what) =>
        _violations.Require(last.Index <= CommittedIndex && StampOf(last.Index).Term == last.Term,
            "a snapshot holds what is committed", $"{server} {what} {last}; committed is {CommittedIndex}");
}
