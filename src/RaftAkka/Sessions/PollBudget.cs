using RaftAkka.Memory;

namespace RaftAkka.Sessions;

/// <summary>
/// The unanswered long polls of all clients of one server. They count before they enter the server's mailbox,
/// because those that a busy server has yet to refuse would otherwise fill the heap there. Thread-safe.
/// </summary>
/// <param name="memory">The server's share of the heap for polls.</param>
internal sealed class PollBudget(MemoryShare memory)
{
    private long _bytes;

    public long Bytes => Interlocked.Read(ref _bytes);

    public long BytesMax => memory.Bytes;

    public bool HasRoom => Bytes < BytesMax;

    public void Take(int bytes) => Interlocked.Add(ref _bytes, bytes);

    public void Return(int bytes) => Interlocked.Add(ref _bytes, -bytes);
}
