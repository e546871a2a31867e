using System.Text;
using Akka.Persistence;
using RaftAkka.Client;
using RaftAkka.Cluster.Aggregates.Requests;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Snapshots;
using RaftAkka.Telemetry;

namespace RaftAkka.Cluster.Aggregates.Storing;

/// <summary>Saves snapshots in the background. They are a cache, so a failure only warns.</summary>
internal sealed class SnapshotWriter(StoringServices services)
{
    private const int SavesMax = 8;

    // After a deploy, many long replays end together. Each one without a snapshot would run again.
    private const int CostlyIntervals = 5, CostlySavesMax = 64;

    // A busy aggregate passes the interval with each write.
    private static readonly TimeSpan PauseMin = TimeSpan.FromSeconds(1);

    private int _saves;

    /// <summary>The number of events between two snapshots. Only tests change it.</summary>
    public int Interval { get; set; } = 100;

    /// <returns>The state, with a new mark if a save has begun.</returns>
    public CommittedState SaveIfDue(string id, CommittedState state)
    {
        var (mark, scheduler) = (state.Snapshot, services.Scheduler);
        var unsaved = state.Numbering.CountTo(state.Highest) - state.Numbering.CountTo(mark.SequenceNr);
        var savesMax = unsaved >= CostlyIntervals * Interval ? CostlySavesMax : SavesMax;
        if (unsaved < Interval || state.Highest < mark.ReplaceableFrom
            || scheduler.Now < mark.NextSave || Volatile.Read(ref _saves) >= savesMax)
            return state;

        Interlocked.Increment(ref _saves);
        scheduler.Post(() => _ = SaveAsync(id, state));
        return state with { Snapshot = new(state.Highest, mark.ReplaceableFrom, scheduler.Now + PauseMin) };
    }

    private async Task SaveAsync(string id, CommittedState state)
    {
        var (type, journal) = (services.Type, services.Journal);
        try
        {
            // An export drops labels, and a snapshot at an actor's event would then pass for the actor's.
            var time = await services.HasAggregateWrittenAsync(id, state.Highest).ConfigureAwait(false)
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
        catch (Exception e) when (e is RaftClientException or TimeoutException)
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
            Interlocked.Decrement(ref _saves);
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
