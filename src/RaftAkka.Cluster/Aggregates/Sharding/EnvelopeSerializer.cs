using System.Runtime.Serialization;
using Akka.Actor;
using Akka.Serialization;
using RaftAkka.Cluster.Aggregates.Diagnosis;
using RaftAkka.Cluster.Aggregates.Overload;
using RaftAkka.Cluster.Aggregates.Requests;
using RaftAkka.Cluster.Aggregates.Values;
using RaftAkka.Persistence.Decisions;
using RaftAkka.Persistence.Formats;

namespace RaftAkka.Cluster.Aggregates.Sharding;

/// <summary>
/// Carries the messages of aggregates between instances. It leaves the application's values as bytes, because
/// Akka.Remote would drop an unreadable message without a reply. A later release may append fields.
/// </summary>
internal sealed class EnvelopeSerializer(ExtendedActorSystem owner) : SerializerWithStringManifest(owner)
{
    public const int Id = 4715;

    // On the wire, a retry question is encoded as a notice, and a probe as an expired query, each followed by
    // a marker. Release 0.8.0 reads no other form.
    private const int RetryQuestionMark = 1;
    private const int ProbeMark = 1;
    private const int SecondHashMark = 2;

    private readonly ArrivedBodies _arrived = new();

    public override int Identifier => Id;

    private static TimeSpan Now => FloodControl.Scheduler.Now;

    public override string Manifest(object o) => o switch
    {
        RequestEnvelope or ShardProbe => "Q",
        NoticeEnvelope or RetryQuestion => "N",
        RetryAnswer => "A",
        _ => "R",
    };

    public override byte[] ToBinary(object obj)
    {
        using var fields = new Packer();
        return (obj switch
        {
            RequestEnvelope(var shard, var request) => Write(fields.Text(shard), request),
            NoticeEnvelope(var shard, var notice) =>
                fields.Text(shard).Text(notice.Id).Text(notice.Key).Number(notice.Token).Number(notice.Due),
            RetryQuestion(var shard, var message) => fields.Text(shard).Text(message.Id).Text(message.Key)
                .Number(0).Number(message.Due).Number(RetryQuestionMark).Number(message.Token),
            ShardProbe probe => Write(fields.Text(probe.Shard), ExpiredQuery(probe.Number)).Number(ProbeMark),
            RetryAnswer answer => fields.Number(answer.AwaitsRetry ? 1 : 0),
            AggregateReply reply =>
                fields.Number(reply.CallId).Number(reply.Attempts).Bytes(reply.Outcome.Encode()),
            _ => throw new SerializationException($"A {obj.GetType()} is no message of aggregates."),
        }).ToArray();
    }

    public override object FromBinary(byte[] bytes, string manifest)
    {
        var fields = new Unpacker(bytes);
        return manifest switch
        {
            "Q" => ReadRequestOrProbe(ref fields),
            "N" => ReadNoticeOrQuestion(ref fields),
            "A" => new RetryAnswer(fields.Number(1) == 1),
            "R" => new AggregateReply(
                fields.Number(), (int)fields.Number(int.MaxValue), Outcome.Decode(fields.Bytes())),
            _ => throw new SerializationException($"The message of aggregates has the kind '{manifest}'."),
        };
    }

    // The remaining time is computed at serialization, so it excludes the time spent in this instance's
    // buffers.
    private static Packer Write(Packer fields, AggregateRequest request)
    {
        fields.Number(request.CallId).Number((long)request.Kind).Text(request.Id);
        request.Key.WriteTo(fields).Bytes(Fingerprint.FirstHash(request.Fingerprint).Span);
        fields.Number(Math.Max((request.Deadline - Now).Ticks, 0)).Bytes(Spans.Encode(request.Trace));
        fields = request.Body is { } body ? body.WriteTo(fields.Number(1)) : fields.Number(0);
        var secondHash = Fingerprint.SecondHash(request.Fingerprint);
        return secondHash.IsEmpty ? fields : fields.Number(SecondHashMark).Bytes(secondHash);
    }

    // The receiver of a probe uses only the call id, which holds the number of the shard.
    private static AggregateRequest ExpiredQuery(long callId) =>
        new(callId, InputKind.Query, Id: "", new CommandKey("probe"), [], Now, default)
        {
            Body = TypedBytes.Null,
        };

    private ShardEnvelope ReadRequestOrProbe(ref Unpacker fields)
    {
        var (shard, request) = (fields.Text(), ReadRequest(ref fields));
        var mark = fields.HasMore ? fields.Number() : 0;
        if (mark == SecondHashMark)
            request = request with { Fingerprint = [.. request.Fingerprint, .. fields.Bytes()] };
        return mark == ProbeMark
            ? new ShardProbe((int)request.CallId)
            : new RequestEnvelope(shard, _arrived.Add(request));
    }

    private static ShardEnvelope ReadNoticeOrQuestion(ref Unpacker fields)
    {
        var shard = fields.Text();
        var notice = new DueNotice(fields.Text(), fields.Text(), fields.Number(), fields.Number());
        return fields.HasMore && fields.Number() == RetryQuestionMark
            ? new RetryQuestion(shard, notice with { Token = fields.Number() })
            : new NoticeEnvelope(shard, notice);
    }

    private static AggregateRequest ReadRequest(ref Unpacker fields) => new(
        fields.Number(), (InputKind)fields.Number((long)InputKind.Query), fields.Text(),
        CommandKey.Read(ref fields), fields.Bytes(JournalLimits.FingerprintBytesMax).ToArray(),
        Now + new TimeSpan(fields.Number(TimeSpan.TicksPerDay)), Spans.Decode(fields.Bytes()))
    {
        Body = fields.Number(1) == 1 ? CommandWithHeaders.Unwrap(TypedBytes.Read(ref fields)) : null,
    };
}
