using System.Buffers;
using System.IO.Pipelines;
using System.Text;
using System.Text.Json;
using Google.Protobuf;
using RaftAkka.Etcd.Calls;

namespace RaftAkka.Etcd.Http;

/// <summary>Reads the JSON objects of a request's body, each as soon as it is complete.</summary>
/// <param name="body">The body.</param>
/// <param name="bytesMax">The maximum size of one object.</param>
/// <param name="call">The call whose memory they use.</param>
internal sealed class JsonRequests(PipeReader body, int bytesMax, EndpointCall call)
{
    // Each nested transaction takes three levels.
    private const int DepthMax = 128;

    // The bytes, and their text in UTF-16, in addition to the copies of any message.
    private const int Copies = EndpointCall.Copies + 2;

    private static readonly JsonReaderOptions Options = new() { MaxDepth = DepthMax };

    private readonly RequestMemory _memory = new(call);
    private long _counted;

    /// <summary>Reads the next object; null at the end of the body.</summary>
    public async Task<TRequest?> ReadAsync<TRequest>(CancellationToken stop)
        where TRequest : class, IMessage, new()
    {
        _memory.Release();
        _counted = 0;
        var (state, scanned) = (new JsonReaderState(Options), 0L);
        while (true)
        {
            var read = await body.ReadAsync(stop);
            var (consumed, examined) = (read.Buffer.Start, read.Buffer.End);
            try
            {
                var isComplete = Scan(read.Buffer, ref scanned, ref state);
                Reserve(isComplete ? scanned : read.Buffer.Length);
                if (isComplete)
                {
                    consumed = examined = read.Buffer.GetPosition(scanned);
                    return Parse<TRequest>(read.Buffer.Slice(0, scanned));
                }

                if (!read.IsCompleted) continue;

                consumed = examined;
                return Encoding.UTF8.GetString(read.Buffer).AsSpan().IsWhiteSpace()
                    ? null
                    : throw EtcdErrors.Invalid("raftakka: the body ends before its JSON object does.");
            }
            catch (Exception invalid) when (invalid is JsonException or InvalidOperationException)
            {
                // The reader throws the latter for text that is not Unicode.
                throw EtcdErrors.Invalid($"raftakka: the body is not a valid request: {invalid.Message}");
            }
            finally
            {
                body.AdvanceTo(consumed, examined);
            }
        }
    }

    private static bool Scan(ReadOnlySequence<byte> bytes, ref long scanned, ref JsonReaderState state)
    {
        var reader = new Utf8JsonReader(bytes.Slice(scanned), isFinalBlock: false, state);
        var isComplete = false;
        while (!isComplete && reader.Read())
            isComplete = reader.CurrentDepth == 0 && reader.TokenType != JsonTokenType.StartObject;
        (scanned, state) = (scanned + reader.BytesConsumed, reader.CurrentState);
        return isComplete;
    }

    private TRequest Parse<TRequest>(ReadOnlySequence<byte> bytes)
        where TRequest : class, IMessage, new()
    {
        var json = new Utf8JsonReader(bytes.IsSingleSegment ? bytes.FirstSpan : bytes.ToArray(), Options);
        json.Read();
        return (TRequest)JsonMessages.Read(
            ref json, new TRequest().Descriptor, () => _memory.Add(EndpointCall.ItemBytes));
    }

    private void Reserve(long bytes)
    {
        if (bytes > bytesMax) throw EtcdErrors.RequestTooLarge;
        if (bytes <= _counted) return;

        _memory.Add(Copies * (bytes - _counted));
        _counted = bytes;
    }
}
