using System.Text;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Membership;
using RaftAkka.Protocol.Messages.Clients;
using RaftAkka.Protocol.Sessions;
using static RaftAkka.Wire.ProtoWriter;

namespace RaftAkka.Wire;

/// <summary>
/// A hand-written codec for commands, queries and results. It creates no object per result, and received
/// contents refer to the message's bytes. Copy a small result before keeping it for long, because it would
/// keep the whole message in memory.
/// </summary>
internal static class BatchCodec
{
    private const int Batch = BatchHead.BatchField;
    private const int Consistency = BatchHead.ConsistencyField;
    private const int TraceParent = BatchHead.TraceParentField;
    private const int Flag = BatchHead.FlagField;
    private const int AnswerPartBytes = BatchHead.AnswerPartBytesField;
    private const int HasWitnesses = BatchHead.HasWitnessesField;
    private const int Payload = BatchHead.PayloadField;
    private const int Continues = 2;
    private const int Quorum = 3;
    private const int Results = 15;
    private const int Sequence = 1;
    private const int Status = 2;
    private const int Result = 3;
    private const int LaterStatus = 4;

    public static byte[] Encode(SendCommands message) =>
        BatchHead.Of(message).Encode(Manifests.SendCommands, message.Payload);

    public static byte[] Encode(SendQueries message) =>
        BatchHead.Of(message).Encode(Manifests.SendQueries, message.Payload);

    // The payload is not checked here. The client's session checks it, and can report mistakes.
    public static SendCommands DecodeCommands(ReadOnlyMemory<byte> bytes)
    {
        var (head, payload) = Decode(Manifests.SendCommands, bytes);
        return new SendCommands(head.Batch, payload) { TraceParent = head.TraceParent, IsUrgent = head.Flag };
    }

    public static SendQueries DecodeQueries(ReadOnlyMemory<byte> bytes)
    {
        var (head, payload) = Decode(Manifests.SendQueries, bytes);
        var consistency = Fields.Consistency(Manifests.SendQueries, "the consistency", head.Consistency);
        return new SendQueries(head.Batch, payload, consistency)
        {
            IsLongPoll = head.Flag,
            HasWitnesses = head.HasWitnesses,
            AnswerPartBytes = (int)Math.Clamp(head.AnswerPartBytes, 0, int.MaxValue),
        };
    }

    public static byte[] Encode(BatchResults message)
    {
        var bytes = Allocate(Manifests.BatchResults, SizeOf(message));
        var writer = new ProtoWriter(bytes);
        Write(ref writer, message);
        writer.Finish();
        return bytes;
    }

    public static long SizeOf(BatchResults message)
    {
        long size = NumberFieldBytes(message.Batch) + NumberFieldBytes(message.Continues ? 1 : 0)
            + BytesFieldBytes(QuorumCodec.Encode(message.Quorum).Length);
        foreach (var result in message.Results) size += SizeOf(result);
        return size;
    }

    /// <summary>The bytes that one result adds to its message.</summary>
    public static int SizeOf(in CommandResult result) => NestedFieldBytes(Bytes(result));

    public static void Write(ref ProtoWriter writer, BatchResults message)
    {
        writer.NumberField(Batch, message.Batch);
        writer.NumberField(Continues, message.Continues ? 1 : 0);
        writer.BytesField(Quorum, QuorumCodec.Encode(message.Quorum));
        foreach (var result in message.Results)
        {
            writer.StartBytes(Results, Bytes(result));
            writer.NumberField(Sequence, result.Sequence.Value);
            var (status, later) = OnTheWire(result.Status);
            writer.NumberField(Status, status);
            writer.BytesField(Result, result.Result.Span);
            writer.NumberField(LaterStatus, later);
        }
    }

    public static BatchResults DecodeResults(ReadOnlyMemory<byte> bytes)
    {
        const string manifest = Manifests.BatchResults;
        var (batch, continues) = (0L, false);
        ReadQuorum? quorum = null;
        var results = new CommandResult[CountResults(bytes)];
        var filled = 0;
        var reader = new ProtoReader(manifest, bytes);
        while (reader.Next(out var tag))
        {
            switch (tag)
            {
                case Batch << 3 | ProtoReader.Varint: batch = (long)reader.ReadVarint(); break;
                case Continues << 3 | ProtoReader.Varint: continues = reader.ReadVarint() != 0; break;
                case Quorum << 3 | ProtoReader.Bytes: quorum = QuorumCodec.Decode(reader.ReadBytes()); break;
                case Results << 3 | ProtoReader.Bytes: results[filled++] = ReadResult(reader.ReadBytes()); break;
                default: reader.Skip(tag); break;
            }
        }

        return new BatchResults(Fields.Number(manifest, "the batch", batch), results)
        {
            Continues = continues,
            Quorum = quorum,
        };
    }

    private static (BatchHead Head, ReadOnlyMemory<byte> Payload) Decode(
        string manifest, ReadOnlyMemory<byte> bytes)
    {
        long batch = 0, consistency = 0, flag = 0, partBytes = 0, witnesses = 0;
        var payload = ReadOnlyMemory<byte>.Empty;
        var trace = "";
        var reader = new ProtoReader(manifest, bytes);
        while (reader.Next(out var tag))
        {
            switch (tag)
            {
                case Batch << 3 | ProtoReader.Varint: batch = (long)reader.ReadVarint(); break;
                case Consistency << 3 | ProtoReader.Varint: consistency = (long)reader.ReadVarint(); break;
                case TraceParent << 3 | ProtoReader.Bytes: trace = ReadText(manifest, reader.ReadBytes()); break;
                case Flag << 3 | ProtoReader.Varint: flag = (long)reader.ReadVarint(); break;
                case AnswerPartBytes << 3 | ProtoReader.Varint: partBytes = (long)reader.ReadVarint(); break;
                case HasWitnesses << 3 | ProtoReader.Varint: witnesses = (long)reader.ReadVarint(); break;
                case Payload << 3 | ProtoReader.Bytes: payload = reader.ReadBytes(); break;
                default: reader.Skip(tag); break;
            }
        }

        var number = Fields.Number(manifest, "the batch", batch);
        return (new BatchHead(number, consistency, trace, flag != 0, partBytes, witnesses != 0), payload);
    }

    private static string ReadText(string manifest, ReadOnlyMemory<byte> bytes) =>
        Fields.Text(manifest, "the trace", Encoding.UTF8.GetString(bytes.Span));

    private static int CountResults(ReadOnlyMemory<byte> bytes)
    {
        var count = 0;
        var reader = new ProtoReader(Manifests.BatchResults, bytes);
        while (reader.Next(out var tag))
        {
            if (tag == (Results << 3 | ProtoReader.Bytes)) count++;
            reader.Skip(tag);
        }

        return count <= WireLimits.ResultsMax
            ? count
            : throw new WireFormatException(Manifests.BatchResults, $"it has {count} results, more than a batch can have");
    }

    private static CommandResult ReadResult(ReadOnlyMemory<byte> bytes)
    {
        const string manifest = Manifests.BatchResults;
        long sequence = 0, status = 0, later = 0;
        var result = ReadOnlyMemory<byte>.Empty;
        var reader = new ProtoReader(manifest, bytes);
        while (reader.Next(out var tag))
        {
            switch (tag)
            {
                case Sequence << 3 | ProtoReader.Varint: sequence = (long)reader.ReadVarint(); break;
                case Status << 3 | ProtoReader.Varint: status = (long)reader.ReadVarint(); break;
                case Result << 3 | ProtoReader.Bytes: result = reader.ReadBytes(); break;
                case LaterStatus << 3 | ProtoReader.Varint: later = (long)reader.ReadVarint(); break;
                default: reader.Skip(tag); break;
            }
        }

        return new CommandResult(
            new SequenceNumber(Fields.Number(manifest, "a sequence number", sequence)),
            Fields.Status(IsKnown(later) ? later : status), result);
    }

    // A newer status is sent twice: exactly, and as the most similar older status. The exact one is used if
    // this release knows it.
    private static bool IsKnown(long later) =>
        later is > 0 and <= byte.MaxValue && Enum.IsDefined((CommandStatus)later);

    // Earlier releases do not know QueryFailed, and would drop the whole message. So they see Malformed,
    // which also fails the query without a retry.
    private static (long Status, long Later) OnTheWire(CommandStatus status) => status == CommandStatus.QueryFailed
        ? ((long)CommandStatus.Malformed, (long)status)
        : ((long)status, 0);

    private static int Bytes(in CommandResult result)
    {
        var (status, later) = OnTheWire(result.Status);
        return NumberFieldBytes(result.Sequence.Value) + NumberFieldBytes(status)
            + BytesFieldBytes(result.Result.Length) + NumberFieldBytes(later);
    }
}
