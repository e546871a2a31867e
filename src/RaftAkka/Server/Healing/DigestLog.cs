using Akka.Actor;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Entries;
using RaftAkka.Protocol.Messages.Peers;
using RaftAkka.Server.Leadership;
using RaftAkka.Server.State;
using RaftAkka.Server.StateMachine;

namespace RaftAkka.Server.Healing;

/// <summary>
/// The leader appends the confirmed digests of the application's state machine to the log, with the hashes of
/// its results, for the <see cref="ReplayCheck"/>. Through the log, they reach the backups and every server
/// that could replay the commands.
/// </summary>
internal sealed class DigestLog(ServerContext server, ProposalQueue proposals, Applier applier)
{
    // Only a canonical state hash is logged. A snapshot's bytes may differ for equal states, so their hash
    // must never stop a server.
    private bool _isCanonical = true;

    // The index of the last digest entry. The next digest must not describe an earlier state: a replay pauses
    // at the state of the latest digest, and must have passed the earlier digests' entries by then.
    private LogIndex _lastAdded;

    /// <summary>Whether a digest is worth computing even if there is no peer to compare with.</summary>
    public bool IsBehind => HashesStateAlone && IsWanted(server.State.CommitIndex);

    // A single server never reads all keys of a state on disk for a digest: a damaged table would stop it at
    // each start, and no peer could repair it.
    private bool HashesStateAlone => _isCanonical && server.Parts.Features?.Value.Digest is not null;

    /// <summary>Call with the leader's own digest, if enough servers have the same digest.</summary>
    public void OnConfirmed(LogIndex index, Digest digest, bool isAlone)
    {
        _isCanonical = digest.UnorderedHash.Length == 0;
        TryAdd(index, (isAlone ? HashesStateAlone : _isCanonical) ? digest : null);
    }

    /// <summary>Logs only results, for a single voter that computes no digest of its state.</summary>
    public bool TryAddResults() => !HashesStateAlone && TryAdd(applier.AppliedIndex, state: null);

    private bool TryAdd(LogIndex index, Digest? state)
    {
        if (!IsWanted(index)) return false;

        // The entry has to fit into a message.
        List<ResultHash> results =
        [
            .. server.Parts.Features!.Value.Results.Through(index)
                .TakeLast(server.Settings.AppendBytesMax / LoggedDigest.ResultBytes),
        ];
        var previous = server.State.LatestDigest?.Of.Index ?? LogIndex.Zero;
        if (state is null && !results.Exists(hash => hash.Last > previous)) return false;

        var logged = new LoggedDigest(
            server.State.Log.IdAt(index), state?.Format ?? LoggedDigest.NoState,
            state?.Hash ?? LoggedDigest.NoState, results);
        _lastAdded = proposals.NextIndex;
        proposals.Add(new Proposal(ActorRefs.Nobody, Batch: 0, EntryKind.Digest, logged.Encode()));
        return true;
    }

    // In an idle cluster, the only entry after the latest digest's state is that digest's own entry, which
    // does not call for another digest.
    private bool IsWanted(LogIndex index) =>
        server.Kinds.Own == StateKind.Application && index > server.State.Log.Base.Index
        && (server.State.LatestDigest is not { } latest || index > latest.Of.Index.Next)
        && index >= _lastAdded;
}
