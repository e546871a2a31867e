using RaftAkka.Cluster.Aggregates.Deciding;
using RaftAkka.Cluster.Aggregates.Storing;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Formats;

namespace RaftAkka.Cluster.Aggregates.Copies;

/// <summary>
/// Computes the states of local copies, by running the application's code. Any failure returns null, so that
/// the query goes to the aggregate's home. The home may run another release, and reports its own failures.
/// </summary>
internal static class CopyStates
{
    // A state's size is measured again when its new events exceed its last measured size by this many bytes.
    private const int UnmeasuredBytesMax = 512;

    /// <returns>
    /// The state, and whether it was read from the local replica after a read round that this call started.
    /// </returns>
    public static async Task<(SizedState? Sized, bool IsAfterRound)> LoadAsync(
        EngineServices services, string id, long bytesMax)
    {
        try
        {
            var ticket = new LoadLimiter.Ticket(services.Instance.Loads);
            ticket.OnCaller();
            services.Metrics.OnLoad();
            var loaded = await services.Loader.TryLoadCopyAsync(id, ticket, bytesMax / SizedState.HeapFactor)
                .ConfigureAwait(false);
            return loaded is (var state, var isConfirmed, var isLocal)
                ? (Measure(services, services.Snapshots.SaveAfterLoad(id, state)), isConfirmed && isLocal)
                : default;
        }
        catch (Exception)
        {
            return default;
        }
    }

    /// <summary>Applies the events of writes, as a replay does.</summary>
    public static async ValueTask<SizedState?> ApplyAsync(
        EngineServices services, StateCopy copy, SizedState before, ReadOnlyMemory<byte> writes)
    {
        try
        {
            await using var scoped = await services.Type.CreateAsync().ConfigureAwait(false);
            var after = Apply(services.Instance.Events, scoped.Aggregate, copy.Name, before, writes.Span);
            services.Storing.InitialState.RequireUnchanged();
            return after?.AddedBytes > after?.MeasuredBytes + UnmeasuredBytesMax
                ? Measure(services, after.Value.State)
                : after;
        }
        catch (Exception)
        {
            return null;
        }
    }

    private static SizedState? Apply(
        EventCodec codec, Aggregate aggregate, byte[] name, SizedState before, ReadOnlySpan<byte> writes)
    {
        var (value, highest, added) = (before.State.Value, before.State.Highest, before.AddedBytes);
        var decoder = new EventDecoder(codec.Payloads);
        using var record = new Packer();
        for (var events = new Unpacker(writes); events.HasMore;)
        {
            // The load may have read from a server that was ahead of this replica.
            var next = EventFields.Read(ref events);
            if (next.SequenceNr <= highest) continue;
            if (next.SequenceNr != Math.Max(highest + 1, before.State.NextNumber)) return null;

            highest = next.SequenceNr;
            record.Clear().Bytes(name).Raw(next.Whole);
            value = codec.Apply(aggregate, value, decoder.Read(record.Written));
            added += next.Whole.Length;
        }

        return new(before.State with { Value = value, Highest = highest }, before.MeasuredBytes, added);
    }

    private static SizedState Measure(EngineServices services, CommittedState state) =>
        new(state, services.Storing.Codec.Payloads.TypedValues!.ToBinary(state.Value).Length, AddedBytes: 0);
}
