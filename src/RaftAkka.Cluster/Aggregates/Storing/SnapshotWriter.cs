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
/// <param name="services">Those of the class.</param>
/// <param name="isShortOfMemory">While it returns true, no state waits for its save.</param>
internal sealed class SnapshotWriter(StoringServices services, Func<bool> isShortOfMemory)
{
    /// <summary>After a deploy, many replays end together. The snapshots of further ones wait.</summary>
    public const int SavesOfLoadsMax = 64;

    private const int SavesOfWritesMax = 8, WaitingMax = 10_000;

    // A busy aggregate passes the interval with each write.
    private static readonly TimeSpan PauseMin = TimeSpan.FromSeconds(1);

    private readonly Queue<(string Id, CommittedState State)> _waiting = new();
    private int _savesOfLoads;
    private int _savesOfWrites;

    /// <summary>The number of events between two snapshots. Only tests change it.</summary>
    public int Interval { get; set; } = 100;

    /// <summary>If too many saves are open, the id's next write tries again.</summary>
    /// <returns>The state, with a new mark if a save has begun.</returns>
    public CommittedState SaveAfterWrite(string id, CommittedState state)
    {
        if (!IsDue(state) || Volatile.Read(ref _savesOfWrites) >= SavesOfWritesMax) return state;

        Interlocked.Increment(ref _savesOfWrites);
        Start(id, state, onEnd: () => Interlocked.Decrement(ref _savesOfWrites));
        return Marked(state);
    }

    /// <summary>An id that is only read gets no other chance, and would replay at each load.</summary>
    /// <returns>The state, with a new mark if a save has begun or waits.</returns>
    public CommittedState SaveAfterLoad(string id, CommittedState state)
    {
        if (!IsDue(state)) return state;

        var mayWait = !isShortOfMemory();
        lock (_waiting)
        {
            if (!mayWait) _waiting.Clear();
            if (_savesOfLoads < SavesOfLoadsMax)
            {
                _savesOfLoads++;
                Start(id, state, StartNext);
            }
            else if (mayWait && _waiting.Count < WaitingMax)
            {
                _waiting.Enqueue((id, state));
            }
            else
            {
                return state;
            }
        }

        return Marked(state);
    }

    private bool IsDue(CommittedState state)
    {
        var mark = state.Snapshot;
        return state.Numbering.CountTo(state.Highest) - state.Numbering.CountTo(mark.SequenceNr) >= Interval
            && state.Highest >= mark.ReplaceableFrom && services.Scheduler.Now >= mark.NextSave;
    }

    private CommittedState Marked(CommittedState state) => state with
    {
        Snapshot = new(state.Highest, state.Snapshot.ReplaceableFrom, services.Scheduler.Now + PauseMin),
    };

    private void StartNext()
    {
        var mayWait = !isShortOfMemory();
        lock (_waiting)
        {
            if (!mayWait) _waiting.Clear();
            if (_waiting.TryDequeue(out var next)) Start(next.Id, next.State, StartNext);
            else _savesOfLoads--;
        }
    }

    private void Start(string id, CommittedState state, Action onEnd) =>
        services.Scheduler.Post(() => _ = SaveAsync(id, state, onEnd));

    private async Task SaveAsync(string id, CommittedState state, Action onEnd)
    {
        var (type, journal) = (services.Type, services.Journal);
        try
        {
            // An export drops labels, and a snapshot at an actor's event would then pass for the actor's.
            // The read also keeps a state out of the log if its id was erased while it waited.
            var isAtOwnEvent = await services.HasAggregateWrittenAsync(id, state.Highest, state.KnownOffset)
                .ConfigureAwait(false);
            var time = isAtOwnEvent
                ? services.Scheduler.Clock.GetUtcNow().UtcDateTime
                : new DateTime((long)SnapshotVerdict.Superseded, DateTimeKind.Utc);
            await services.Scheduler.Switch();
            var metadata = new SnapshotMetadata(type.PersistenceIdOf(id), state.Highest, time);
            await SnapshotCalls.SaveBytesAsync(journal, metadata, Encode(state), default, state.KnownOffset)
                .ConfigureAwait(false);
            var older = new SnapshotRange(state.Snapshot.ReplaceableFrom, state.Highest - 1);
            var removal = new RemoveSnapshots(Encoding.UTF8.GetBytes(metadata.PersistenceId), older);
            await journal.SendAsync(removal with { KnownOffset = state.KnownOffset }, actor: null, default)
                .ConfigureAwait(false);
        }
        catch (Exception e) when (e is RaftClientException or TimeoutException or EventsLostException
            or { InnerException: IdErasedException })
        {
            // The journal is away, or the id is erased. The next interval brings another snapshot.
        }
        catch (Exception e)
        {
            services.Warnings.Add(
                LogId.AggregateSnapshotProblem,
                $"The {type.Describe(id)} has saved no snapshot, so its loads replay more events: "
                + Outcome.ReasonOf(e));
        }
        finally
        {
            onEnd();
        }
    }

    // Typed values come back exactly, whichever serializer the application has bound to the state.
    private byte[] Encode(CommittedState state)
    {
        // A state that this code could not replay is not its own, so later loads try the replay again.
        var isOwn = !state.IsUnconfirmed && !services.InitialState.HasVaried;
        var stamp = isOwn ? services.Stamp : services.Stamp with { Code = CodeId.None };
        var typed = services.Codec.Payloads.TypedValues!;
        using var head = new Packer();
        stamp.WriteTo(head, typed.Identifier).Text(typed.Manifest(state.Value));
        return [.. head.Written, .. typed.ToBinary(state.Value)];
    }
}
