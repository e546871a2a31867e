using RaftAkka.Protocol.Entries;
using RaftAkka.Protocol.Messages.Peers;

namespace RaftAkka.Wire;

/// <summary>
/// Caches the bytes of the last message with entries, because a leader usually sends the same message to all
/// followers. The reference is weak, so the cache keeps no memory. Thread-safe.
/// </summary>
internal sealed class AppendCache
{
    // Below this size, the comparison costs as much as the copy.
    private const int RecordBytesMin = 1024;

    private readonly WeakReference<Encoded?> _last = new(null);

    /// <summary>Encodes a message. Several callers may get the same array, so none may change it.</summary>
    public byte[] Encode(AppendEntries message)
    {
        if (message.Entries.RecordBytes < RecordBytesMin) return AppendCodec.Encode(message);
        if (_last.TryGetTarget(out var last) && AreEqual(last.Message, message)) return last.Bytes;

        var bytes = AppendCodec.Encode(message);
        _last.SetTarget(new Encoded(message, bytes));
        return bytes;
    }

    // The record's own equality includes fields that are added later, but compares slices by reference.
    private static bool AreEqual(AppendEntries first, AppendEntries second) =>
        HaveSameEntries(first.Entries, second.Entries) && first with { Entries = second.Entries } == second;

    private static bool HaveSameEntries(LogSlice first, LogSlice second)
    {
        if (first.Count != second.Count) return false;

        for (var i = 0; i < first.Count; i++)
            if (!ReferenceEquals(first[i], second[i])) return false;
        return true;
    }

    private sealed record Encoded(AppendEntries Message, byte[] Bytes);
}
