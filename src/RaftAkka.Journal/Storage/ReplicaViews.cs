using RaftAkka.Persistence.Decisions;
using RaftAkka.Persistence.Formats;
using RaftAkka.Protocol.Engines;

namespace RaftAkka.Persistence.Storage;

/// <summary>
/// Reads the state of this process's server on the calling thread. An answer shows committed data, but may be
/// stale. Each read opens its own view, and closes it before it returns, because an open view would block a
/// purge. Thread-safe.
/// </summary>
internal sealed class ReplicaViews
{
    /// <summary>A hung disk blocks at most this many of the application's threads.</summary>
    public static readonly int ReadersMax = Math.Max(4, Environment.ProcessorCount);

    private volatile Func<IStateView?>? _tryOpen;
    private long _epoch;
    private int _readers;

    /// <summary>Changes when the state is replaced. Within one epoch, the state only moves forward.</summary>
    public long Epoch => Interlocked.Read(ref _epoch);

    /// <inheritdoc cref="ILocallyRead.OfferViews"/>
    public void Offer(Func<IStateView?> tryOpen) => _tryOpen = tryOpen;

    /// <summary>Call it before a view can show the new state.</summary>
    public void OnReplaced() => Interlocked.Increment(ref _epoch);

    /// <returns>Null if the replica cannot answer now, or its epoch has changed.</returns>
    public HistoryStart? TryReadStart(long epoch, byte[] id) => TryRead(epoch, id, DecisionReads.StartOf);

    /// <inheritdoc cref="TryReadStart"/>
    public byte[]? TryAnswer(long epoch, JournalRequest query) => TryRead(epoch, query, JournalReads.Answer);

    private TAnswer? TryRead<TQuery, TAnswer>(
        long epoch, TQuery query, Func<TQuery, IStateReader, TAnswer> read)
        where TAnswer : class
    {
        var isAdmitted = Interlocked.Increment(ref _readers) <= ReadersMax;
        try
        {
            using var view = isAdmitted ? _tryOpen?.Invoke() : null;
            return view is not null && Epoch == epoch ? read(query, view) : null;
        }
        catch (Exception e) when (e is IOException or InvalidDataException)
        {
            // The view has already reported a disk failure to its server. Fall back to the leader, which
            // answers or returns the error.
            return null;
        }
        finally
        {
            Interlocked.Decrement(ref _readers);
        }
    }
}
