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

    // A busy aggregate passes the interval with each write.
    private static readonly TimeSpan PauseMin = TimeSpan.FromSeconds(1);

    private int _saves;

    /// <summary>The number of events between two snapshots. Only tests change it.</summary>
    public int Interval { get; set; } = 100;

    /// <returns>The state, with a new mark if a save has begun.</returns>
    public CommittedState SaveIfDue(string id, CommittedState state)
    {
        // A snapshot of such a state would take the place of the one that its replay is compared with.
        if (state.Check?.Result is Pending or Replaced) return state;

        var (mark, scheduler) = (state.Snapshot, services.Scheduler);
        if (state.Highest - mark.SequenceNr < Interval || state.Highest < mark.ReplaceableFrom
            || scheduler.Now < mark.NextSave || Volatile.Read(ref _saves) >= SavesMax)
            return state;

        Interlocked.Increment(ref _saves);
        scheduler.Post(() => _ = SaveAsync(id, state));
        return state with { Snapshot = new(state.Highest, mark.ReplaceableFrom, scheduler.Now + PauseMin) };
    }

    /// <summary>Saves the result of a background replay, which is too costly to drop.</summary>
    public async Task SaveNowAsync(string id, CommittedState state)
    {
        await services.Scheduler.Switch();
        Interlocked.Increment(ref _saves);
        await SaveAsync(id, state).ConfigureAwait(false);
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
        // A state that this build could not replay is not its own, so later loads try the replay again.
        var isOwn = state.Check is null && !services.InitialState.HasVaried;
        var stamp = isOwn ? services.Stamp : services.Stamp with { Build = default };
        var typed = services.Codec.Payloads.TypedValues!;
        using var head = new Packer();
        stamp.WriteTo(head, typed.Identifier).Text(typed.Manifest(state.Value));
        return [.. head.Written, .. typed.ToBinary(state.Value)];
    }
}
