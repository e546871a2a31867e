using Akka.Actor;
using RaftAkka.Protocol.Sessions;
using RaftAkka.Wire;

namespace RaftAkka.Machine;

/// <summary>
/// Limits the total size of answers to queries that Akka.Remote has not serialized yet. The state machine produces
/// large answers faster than Akka.Remote serializes them, and Akka.Remote's mailboxes have no limit of their own.
/// While the limit is reached, the machine answers no queries. Thread-safe.
/// </summary>
/// <param name="bytesMax">The number of bytes at which the limit is reached.</param>
internal sealed class AnswerQuota(long bytesMax)
{
    /// <summary>The default limit.</summary>
    public const long DefaultBytesMax = 16 * 1024 * 1024;

    /// <summary>The maximum size of the results that share a message, in bytes. A larger result travels alone.</summary>
    public const int SharedMessageBytesMax = 1088 * 1024;

    // Smaller answers are not counted: the number of unanswered batches per client limits them, and counting would
    // cost more than it saves.
    private const int CountedBytesMin = 4 * 1024;

    private readonly Lock _gate = new();
    private IActorRef? _waiting;
    private long _bytes;

    /// <summary>The size of the answers that count at the moment.</summary>
    public long Bytes
    {
        get
        {
            lock (_gate) return _bytes;
        }
    }

    /// <summary>
    /// Whether the limit is reached. In this case <paramref name="machine"/> gets one <see cref="AnswersSent"/> when
    /// it no longer is.
    /// </summary>
    public bool IsExhausted(IActorRef machine)
    {
        lock (_gate)
        {
            if (_bytes < bytesMax) return false;

            _waiting = machine;
            return true;
        }
    }

    /// <summary>
    /// Counts the results of an answer, from now until they are serialized or released.
    /// </summary>
    /// <param name="results">The results.</param>
    /// <param name="bytes">Their size.</param>
    /// <returns>The results to send; null if they are too small to count.</returns>
    public CountedResults? TryCount(IReadOnlyList<CommandResult> results, int bytes)
    {
        if (bytes < CountedBytesMin) return null;

        lock (_gate) _bytes += bytes;
        return new CountedResults(results, bytes, Return);
    }

    private void Return(int bytes)
    {
        IActorRef? machine;
        lock (_gate)
        {
            _bytes -= bytes;
            if (_bytes >= bytesMax) return;
            (machine, _waiting) = (_waiting, null);
        }

        machine?.Tell(AnswersSent.Instance, ActorRefs.NoSender);
    }
}
