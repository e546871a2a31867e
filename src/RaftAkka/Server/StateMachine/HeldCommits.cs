using RaftAkka.Protocol.Entries;
using RaftAkka.Server.Reads;
using RaftAkka.Server.State;

namespace RaftAkka.Server.StateMachine;

/// <summary>
/// Lets a follower apply a stream of small entries in batches while nobody waits for its state. Waking the
/// machine's thread for each entry costs more than applying it.
/// </summary>
/// <remarks>
/// This needs no timer. While entries keep arriving, each of them checks the time. After the last one, the
/// leader sends a heartbeat, or the election timer expires.
/// </remarks>
internal sealed class HeldCommits(ServerContext server, Applier applier, WaitingReads reads)
{
    private const int EntriesMax = 32;
    private const int BytesMax = 16 * 1024;

    private bool _isHolding;
    private long _receivedBytes;
    private TimeSpan _holdsUntil;

    /// <summary>Call when the commit index has grown, and then call <see cref="OnAppend"/>.</summary>
    public void OnCommitted() => _isHolding = true;

    /// <summary>Call after each message of the leader, with its entries. A heartbeat has none.</summary>
    public void OnAppend(LogSlice received)
    {
        _receivedBytes += received.RecordBytes;
        if (!_isHolding) return;

        var isFull = _receivedBytes >= BytesMax
            || server.State.CommitIndex - applier.DispatchedIndex >= EntriesMax;
        var isWanted = reads.WaitsForEntries || reads.WantsCommits;

        // A follower that gets entries which are committed already is catching up.
        var isStream = !received.IsEmpty && received.First.Index > server.State.CommitIndex;
        if (!isStream || isFull || isWanted || server.Now >= _holdsUntil) Release();
    }

    /// <summary>Passes the held entries to the machine.</summary>
    public void Release()
    {
        if (!_isHolding) return;

        (_isHolding, _receivedBytes) = (false, 0);
        _holdsUntil = server.Now + server.Settings.HeartbeatInterval;
        applier.Dispatch();
    }
}
