using RaftAkka.Client.Connections;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Messages.Clients;
using RaftAkka.Protocol.Sessions;
using RaftAkka.Wire;

namespace RaftAkka.Client;

/// <summary>Packs waiting calls into batches that their server accepts.</summary>
internal sealed class BatchPacker(OpenCalls calls)
{
    private readonly List<Command> _buffer = [];
    private int _resultBytes;   // The average of the latest answer to queries.
    private (long Bytes, int Count) _arrived;   // The results in the parts of the next one.

    /// <summary>Whether the waiting calls fill a batch.</summary>
    public bool HasFullBatch(Connection to, WaitingCalls waiting, ClientCallKind kind)
    {
        if (waiting.Count >= CallsMax(to, kind)) return true;

        var left = to.BatchBytes - CommandBatch.HeaderBytes;
        foreach (var call in waiting)
        {
            left -= CommandBatch.CommandHeaderBytes + call.Body.Length;
            if (left <= 0) return true;
        }

        return false;
    }

    /// <summary>Moves waiting calls into an empty batch.</summary>
    /// <returns>
    /// False if the batch stays empty, for example if all calls have ended or the session is full.
    /// </returns>
    public bool TryFill(OutgoingBatch batch, Connection to, WaitingCalls waiting)
    {
        var session = batch.Session;
        var callsMax = CallsMax(to, batch.Kind);
        var bytes = CommandBatch.HeaderBytes;
        if (waiting.TryPeek(out var first))   // A list that grows allocates its size up to four times.
            batch.Calls.Capacity = Math.Min(
                Math.Min(waiting.Count, callsMax),
                1 + (to.BatchBytes / (CommandBatch.CommandHeaderBytes + first.Body.Length)));
        while (HasNumber(batch) && batch.Calls.Count < callsMax && waiting.TryPeek(out var call))
        {
            var callBytes = CommandBatch.CommandHeaderBytes + call.Body.Length;
            if (call.IsOpen && batch.Calls.Count > 0 && bytes + callBytes > to.BatchBytes) break;
            if (call.AwaitsPermit) break;

            waiting.RemoveFirst();
            if (!call.IsOpen) continue;   // Its deadline passed while it waited.
            if (call.Order?.TryJoin(batch, call) == false) continue;
            if (CommandBatch.HeaderBytes + callBytes > to.PayloadBytesMax)
            {
                RefuseTooLarge(call, to);
                continue;
            }

            if (call.Class?.RefusalFor(to.CommandType) is { } refusal)
            {
                calls.Close(call);
                call.Refuse(refusal, FailureKind.Permanent);
                continue;
            }

            if (!call.TryBeginSending())
            {
                calls.Close(call);   // Canceled while it waited.
                continue;
            }

            call.Batch = batch;
            call.Sequence = session?.TakeNumber() ?? batch.Calls.Count + 1;
            batch.Calls.Add(call);
            bytes += callBytes;
        }

        batch.OpenCalls = batch.Calls.Count;
        return batch.OpenCalls > 0;
    }

    /// <summary>Encodes a batch's calls into the message of its next try.</summary>
    public ReadOnlyMemory<byte> Encode(OutgoingBatch batch, BatchHead head)
    {
        _buffer.Clear();
        foreach (var call in batch.Calls) _buffer.Add(new Command(new SequenceNumber(call.Sequence), call.Body));

        var session = batch.Session?.Id ?? SessionId.None;
        var payload = head.AllocatePayload(CommandBatch.SizeOf(session, _buffer));
        CommandBatch.Encode(session, batch.Session?.Acknowledged ?? default, _buffer, payload.Span);
        _buffer.Clear();
        return payload;
    }

    /// <summary>Packs one query into each batch, until an answer shows the size of the results.</summary>
    public void ExpectLargeResults() => _resultBytes = IStateMachine.ResultBytesMax;

    /// <summary>Learns from an answer to queries how large the next answers will be.</summary>
    public void OnQueryResults(BatchResults part)
    {
        foreach (var result in part.Results) _arrived.Bytes += result.Result.Length;
        _arrived.Count += part.Results.Count;
        if (part.Continues || _arrived.Count == 0) return;

        _resultBytes = (int)(_arrived.Bytes / _arrived.Count);
        _arrived = default;
    }

    private static bool HasNumber(OutgoingBatch batch) =>
        batch.Session is not { } session || (batch.IsUrgent ? session.HasReserve : session.HasRoom);

    // Expects results that are as large as the latest ones.
    private int CallsMax(Connection to, ClientCallKind kind) => kind == ClientCallKind.Query
        ? Math.Max(1, to.AnswerBytes / (_resultBytes + CommandBatch.CommandHeaderBytes))
        : int.MaxValue;

    private void RefuseTooLarge(ClientCall call, Connection to)
    {
        const int header = CommandBatch.HeaderBytes + CommandBatch.CommandHeaderBytes;
        calls.Close(call);
        call.Refuse(
            $"The {call.Noun} has {call.Body.Length} bytes; {to.Server} takes at most {to.PayloadBytesMax - header}: its batches "
            + $"have at most {to.PayloadBytesMax} bytes (batch-bytes-max, within Akka's maximum-frame-size), {header} of them for "
            + $"headers. The {call.Noun} was not sent. Split it.",
            FailureKind.Permanent);
    }
}
