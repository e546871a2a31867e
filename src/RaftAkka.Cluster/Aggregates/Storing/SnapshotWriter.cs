using System.Text;
using Akka.Persistence;
using RaftAkka.Client;
using RaftAkka.Cluster.Aggregates.Requests;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Erasing;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Snapshots;
using RaftAkka.Telemetry;

namespace RaftAkka.Cluster.Aggregates.Storing;

/// <summary>Saves snapshots in the background. They are a cache, so a failure only warns.</summary>
/// <param name="services">The services of the aggregate's class.</param>
/// <param name="isShortOfMemory">While it returns true, fewer saves start, and no more are queued.</param>
internal sealed class SnapshotWriter(StoringServices services, Func<bool> isShortOfMemory)
{
    /// <summary>After a deploy, many replays finish together. Saves beyond this limit are queued.</summary>
    public const int SavesOfLoadsMax = 64;

    /// <summary>
    /// The limit of concurrent saves after writes, and also after loads while memory is short.
    /// </summary>
    public const int SavesMax = 8;

    /// <summary>Queued snapshots are already serialized, so that they keep no state object alive.</summary>
    public const int WaitingBytesMax = 4 << 20;

    // The minimum time between an id's snapshots, because a busy aggregate exceeds Interval with every write.
    private static readonly TimeSpan PauseMin = TimeSpan.FromSeconds(1);

    private readonly Queue<Encoded> _waiting = new();
    private long _waitingBytes;
    private int _savesOfLoads;
    private int _savesOfWrites;
    private volatile bool _isForbidden;

    /// <summary>The number of events between two snapshots. Only tests change it.</summary>
    public int Interval { get; set; } = 100;

    /// <summary>
    /// Saves a snapshot if one is due. If too many saves are running, the id's next write tries again.
    /// </summary>
    /// <returns>The state, with a new mark if a save has begun.</returns>
    public CommittedState SaveAfterWrite(string id, CommittedState state)
    {
        if (!IsDue(state) || Volatile.Read(ref _savesOfWrites) >= SavesMax) return state;

        Interlocked.Increment(ref _savesOfWrites);
        return Begin(id, state, onEnd: () => Interlocked.Decrement(ref _savesOfWrites));
    }

    /// <summary>
    /// Without this save, an id that is only read would never get a snapshot, and would replay at each load.
    /// </summary>
    /// <returns>The state, with a new mark if a save has begun. A queued save may be dropped.</returns>
    public CommittedState SaveAfterLoad(string id, CommittedState state)
    {
        if (!IsDue(state) || _isForbidden) return state;

        var isShort = isShortOfMemory();
        lock (_waiting)
        {
            if (_savesOfLoads < (isShort ? SavesMax : SavesOfLoadsMax))
            {
                _savesOfLoads++;
                return Begin(id, state, OnSaveOfLoadEnded);
            }

            if (!isShort && _waitingBytes < WaitingBytesMax)
                services.Scheduler.Post(() => Enqueue(id, state));
            return state;
        }
    }

    private bool IsDue(CommittedState state)
    {
        var mark = state.Snapshot;
        return state.Numbering.CountTo(state.Highest) - state.Numbering.CountTo(mark.SequenceNr) >= Interval
            && state.Highest >= mark.ReplaceableFrom && services.Scheduler.Now >= mark.NextSave;
    }

    private CommittedState Begin(string id, CommittedState state, Action onEnd)
    {
        services.Scheduler.Post(() => _ = SaveAsync(TryEncode(id, state), onEnd));
        var nextSave = services.Scheduler.Now + PauseMin;
        return state with { Snapshot = new(state.Highest, state.Snapshot.ReplaceableFrom, nextSave) };
    }

    private void Enqueue(string id, CommittedState state)
    {
        if (TryEncode(id, state) is not { } snapshot) return;

        lock (_waiting)
        {
            if (_waitingBytes >= WaitingBytesMax) return;

            _waiting.Enqueue(snapshot);
            _waitingBytes += snapshot.Size;

            // The open saves may have ended meanwhile.
            if (_savesOfLoads > 0) return;

            _savesOfLoads++;
            OnSaveOfLoadEnded();
        }
    }

    private void OnSaveOfLoadEnded()
    {
        lock (_waiting)
        {
            if (_waiting.TryDequeue(out var next))
            {
                _waitingBytes -= next.Size;
                services.Scheduler.Post(() => _ = SaveAsync(next, OnSaveOfLoadEnded));
            }
            else
            {
                _savesOfLoads--;
            }
        }
    }

    private async Task SaveAsync(Encoded? snapshot, Action onEnd)
    {
        try
        {
            if (snapshot is not null) await SendAsync(snapshot).ConfigureAwait(false);
        }
        catch (Exception e) when (e is RaftClientException or TimeoutException or EventsLostException
            or { InnerException: IdErasedException })
        {
            // The journal is unavailable, or the id is erased. The next interval produces another snapshot.
            if (e is NotPermittedException) _isForbidden = true;
        }
        catch (Exception e)
        {
            Warn(snapshot!.Id, e);
        }
        finally
        {
            onEnd();
        }
    }

    private async Task SendAsync(Encoded snapshot)
    {
        var (id, number, knownOffset, replaceableFrom, bytes) = snapshot;

        // Mark a snapshot at an actor's event as superseded: an export drops labels, so it would be mistaken
        // for the actor's own. The read also fails if the id was erased while the snapshot waited, which
        // keeps the state out of the log.
        var time = await services.HasAggregateWrittenAsync(id, number, knownOffset).ConfigureAwait(false)
            ? services.Scheduler.Clock.GetUtcNow().UtcDateTime
            : new DateTime((long)SnapshotVerdict.Superseded, DateTimeKind.Utc);
        var metadata = new SnapshotMetadata(services.Type.PersistenceIdOf(id), number, time);
        await SnapshotCalls.SaveBytesAsync(services.Journal, metadata, bytes, default, knownOffset)
            .ConfigureAwait(false);
        var older = new SnapshotRange(replaceableFrom, number - 1);
        var removal = new RemoveSnapshots(Encoding.UTF8.GetBytes(metadata.PersistenceId), older);
        await services.Journal.SendAsync(removal with { KnownOffset = knownOffset }, actor: null, default)
            .ConfigureAwait(false);
        _isForbidden = false;
    }

    private void Warn(string id, Exception failure) => services.Warnings.Add(
        LogId.AggregateSnapshotProblem,
        $"The {services.Type.Describe(id)} has saved no snapshot, so its loads replay more events: "
        + Outcome.ReasonOf(failure));

    private Encoded? TryEncode(string id, CommittedState state)
    {
        try
        {
            return new(id, state.Highest, state.KnownOffset, state.Snapshot.ReplaceableFrom, Encode(state));
        }
        catch (Exception e)
        {
            // Skip the warning when out of memory: it would throw too, and crash the process.
            if (e is not OutOfMemoryException) Warn(id, e);
            return null;
        }
    }

    // Always uses typed values, which round-trip exactly, whichever serializer the application has bound to
    // the state.
    private byte[] Encode(CommittedState state)
    {
        // Omit the code hash if this release could not replay the events, or if the initial state has
        // changed. Later loads then try the replay again.
        var isOwn = !state.IsUnconfirmed && !services.InitialState.HasVaried;
        var stamp = isOwn ? services.Stamp : services.Stamp with { Code = CodeId.None };
        var typed = services.Codec.Payloads.TypedValues!;
        using var head = new Packer();
        stamp.WriteTo(head, typed.Identifier).Text(typed.Manifest(state.Value));
        return [.. head.Written, .. typed.ToBinary(state.Value)];
    }

    private sealed record Encoded(
        string Id, long Number, long KnownOffset, long ReplaceableFrom, byte[] Bytes)
    {
        public int Size => Bytes.Length + (2 * Id.Length) + 128;
    }
}
