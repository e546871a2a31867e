using RaftAkka.Protocol;

namespace RaftAkka.Server.StateMachine;

/// <summary>What followers need of a leader's log if the state is on disk.</summary>
/// <param name="Matches">The last entries of the followers that get no snapshot, even of silent ones.</param>
/// <param name="IsSending">Whether the transfer of a checkpoint is making progress.</param>
internal readonly record struct CheckpointNeeds(IReadOnlyList<LogIndex>? Matches, bool IsSending);

/// <summary>
/// Decides how much log a leader keeps beside a state on disk. Checkpoints are frequent and a transfer takes
/// long, so the usual amount would let a restart cost a transfer, and no transfer could ever suffice.
/// </summary>
internal sealed class CheckpointRetention
{
    // A server that is silent may never return, and must not fill the leader's disk.
    private const int SilentShare = 4;

    private long _transferBytes;

    /// <summary>Call with the length of a transfer, which an engine may store in far less.</summary>
    public void OnMeasured(long bytes) => _transferBytes = bytes;

    /// <inheritdoc cref="SnapshotPolicy.BaseFor" path="/summary"/>
    public LogIndex BaseFor(
        SnapshotPolicy policy, LogIndex current, IReadOnlyList<LogIndex> needed, CheckpointNeeds more,
        long checkpointBytes)
    {
        // The receiver needs the log of the whole transfer, and then time to catch up with it.
        var behind = more.IsSending ? policy.BytesAfter(LogIndex.Max(current, needed.Min())) : 0;
        _transferBytes = Math.Max(_transferBytes, 2 * behind);

        var silent = (more.Matches ?? [])
            .Where(match => policy.BytesAfter(match) <= checkpointBytes / SilentShare);
        return policy.BaseFor(current, needed.Concat(silent), Math.Max(checkpointBytes, _transferBytes));
    }
}
