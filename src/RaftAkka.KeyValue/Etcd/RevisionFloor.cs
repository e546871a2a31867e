using RaftAkka.KeyValue.Wire;

namespace RaftAkka.KeyValue.Etcd;

/// <summary>
/// The latest revision that an endpoint has reported or seen. No answer may be older. Thread-safe.
/// </summary>
internal sealed class RevisionFloor
{
    private long _revision;

    public long Revision => Volatile.Read(ref _revision);

    /// <summary>Whether the answer to a stale query is as good as one from a state with a revision.</summary>
    public static bool IsRecent(ReadOnlyMemory<byte> query, ReadOnlyMemory<byte> reply, long revision)
    {
        // A later state would repeat all other refusals.
        if (ReplyReader.Status(reply) is not ReplyStatus.Done and var status)
            return status != ReplyStatus.FutureRevision;

        var bytes = query.Span;
        Guard.Remove(ref bytes);
        var kind = Request.KindOf(bytes);
        if (ReplyReader.RevisionOf(kind, reply) >= revision) return true;

        // All servers have the same changes, so any next part of them will do.
        return kind == RequestKind.Watch && Request.TryDecode(bytes, out var request)
            && request.Watch.Cursor is { After: >= 0 } cursor && ReplyReader.NextCursor(reply) != cursor;
    }

    public void Raise(long revision)
    {
        for (var known = Revision; known < revision; known = Revision)
            Interlocked.CompareExchange(ref _revision, revision, known);
    }
}
