using System.Text;
using Akka.Persistence;
using RaftAkka.Client;
using RaftAkka.Cluster.Aggregates.Diagnosis;
using RaftAkka.Cluster.Aggregates.Requests;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Snapshots;
using RaftAkka.Telemetry;

namespace RaftAkka.Cluster.Aggregates.Storing;

/// <summary>Saves snapshots in the background. They are a cache, so a failure only warns.</summary>
internal sealed class SnapshotWriter(
    AggregateType type, JournalClient journal, Payloads payloads, WorkScheduler scheduler, Warnings warnings)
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
        var mark = state.Snapshot;
        if (state.Highest - mark.SequenceNr < Interval || state.Highest < mark.ReplaceableFrom
            || scheduler.Now < mark.NextSave || Volatile.Read(ref _saves) >= SavesMax)
            return state;

        Interlocked.Increment(ref _saves);
        scheduler.Post(() => _ = SaveAsync(id, state));
        return state with { Snapshot = new(state.Highest, mark.ReplaceableFrom, scheduler.Now + PauseMin) };
    }

    private async Task SaveAsync(string id, CommittedState state)
    {
        try
        {
            var metadata = new SnapshotMetadata(
                type.PersistenceIdOf(id), state.Highest, scheduler.Clock.GetUtcNow().UtcDateTime);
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
            warnings.Add(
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
        var typed = payloads.TypedValues!;
        using var head = new Packer();
        head.Number(SnapshotCalls.Format).Number(type.Label.PackWith(DateTimeKind.Utc));
        head.Number(typed.Identifier).Text(typed.Manifest(state.Value));
        return [.. head.Written, .. typed.ToBinary(state.Value)];
    }
}
