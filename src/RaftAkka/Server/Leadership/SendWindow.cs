using RaftAkka.Protocol;
using RaftAkka.Protocol.Entries;

namespace RaftAkka.Server.Leadership;

/// <summary>What the leader has sent to a follower: the unacknowledged entries, and the commit index.</summary>
internal sealed class SendWindow
{
    private readonly Queue<Sent> _inFlight = new();
    private int _bytes;
    private int _entries;

    public bool IsEmpty => _inFlight.Count == 0;

    /// <summary>Whether more entries are being read from disk.</summary>
    public bool IsReading { get; set; }

    /// <summary>The highest commit index sent to the follower.</summary>
    public LogIndex CommitSent { get; private set; }

    public bool HasRoom(int entriesMax, int bytesMax) => _entries < entriesMax && _bytes < bytesMax;

    public void OnSent(LogSlice entries)
    {
        _inFlight.Enqueue(new Sent(entries.Last.Index, entries.RecordBytes, entries.Count));
        _bytes += entries.RecordBytes;
        _entries += entries.Count;
    }

    public void OnAnnounced(LogIndex commit) => CommitSent = LogIndex.Max(CommitSent, commit);

    /// <summary>Call when the follower has acknowledged all entries up to an index.</summary>
    public void OnAcknowledged(LogIndex through)
    {
        while (_inFlight.TryPeek(out var sent) && sent.Last <= through)
        {
            _inFlight.Dequeue();
            _bytes -= sent.Bytes;
            _entries -= sent.Count;
        }
    }

    /// <summary>Removes all entries from the window.</summary>
    public void Clear()
    {
        _inFlight.Clear();
        _bytes = 0;
        _entries = 0;
    }

    private readonly record struct Sent(LogIndex Last, int Bytes, int Count);
}
