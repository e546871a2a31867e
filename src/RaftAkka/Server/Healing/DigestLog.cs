using Akka.Actor;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Entries;
using RaftAkka.Protocol.Messages.Peers;
using RaftAkka.Server.Leadership;
using RaftAkka.Server.State;

namespace RaftAkka.Server.Healing;

/// <summary>
/// The leader appends the confirmed digests of the application's state machine to the log, for the
/// <c>ReplayCheck</c>. There they reach every server that could replay the commands, and the backups.
/// </summary>
internal sealed class DigestLog(ServerContext server, ProposalQueue proposals)
{
    // The bytes of a snapshot may differ for equal states, so they must never stop a server.
    private bool _isCanonical = true;

    /// <summary>
    /// Whether a single server should compute a digest, too. It never reads all keys of a state on disk for
    /// that: a damaged table would stop it at each start, and no peer could repair it.
    /// </summary>
    public bool IsBehind =>
        server.Parts.Features?.Value.Digest is not null && IsWanted(server.State.CommitIndex);

    /// <summary>Call with the leader's own digest, if enough servers have the same.</summary>
    public void OnConfirmed(LogIndex index, Digest digest)
    {
        _isCanonical = digest.UnorderedHash.Length == 0;
        if (!IsWanted(index)) return;

        var logged = new LoggedDigest(server.State.Log.IdAt(index), digest.Format, digest.Hash);
        proposals.Add(new Proposal(ActorRefs.Nobody, Batch: 0, EntryKind.Digest, logged.Encode()));
    }

    // In an idle cluster, only the latest digest's own entry follows the state that it describes.
    private bool IsWanted(LogIndex index) =>
        _isCanonical && server.Kinds.Own == StateKind.Application && index > server.State.Log.Base.Index
        && (server.State.LatestDigest is not { } latest || index > latest.Of.Index.Next);
}
