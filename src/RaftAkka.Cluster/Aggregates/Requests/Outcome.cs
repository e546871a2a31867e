using RaftAkka.Cluster.Aggregates.Values;
using RaftAkka.Persistence.Formats;
using RaftAkka.Settings;

namespace RaftAkka.Cluster.Aggregates.Requests;

/// <summary>
/// The result of an attempt. It is serialized between instances, and the journal stores
/// <see cref="Answered"/> and <see cref="Refused"/> with the idempotency key.
/// </summary>
internal abstract record Outcome
{
    private enum Kind
    {
        Answered = 0,
        Refused = 1,
        AnswerExpired = 2,
        Failed = 3,
        Postponed = 4,
        InDoubt = 5,
        KeyExpired = 6,
    }

    /// <summary>An exception's message as one line of valid Unicode, which ends with a full stop.</summary>
    public static string ReasonOf(Exception cause) =>
        $"{MessageText.Line(cause.Message.ReplaceLineEndings(" ")).TrimEnd('.')}.";

    public static Outcome Decode(ReadOnlySpan<byte> bytes) => Decode(bytes, out _);

    /// <param name="bytes">The outcome's bytes.</param>
    /// <param name="tail">The fields that follow a stored outcome.</param>
    public static Outcome Decode(ReadOnlySpan<byte> bytes, out OutcomeTail tail)
    {
        var fields = new Unpacker(bytes);
        Outcome outcome = (Kind)fields.Number() switch
        {
            Kind.Answered => new Answered(TypedBytes.Read(ref fields)),
            Kind.Refused => new Refused(fields.Text(), fields.Text()),
            Kind.AnswerExpired => new AnswerExpired(),
            Kind.Failed => new Failed((AggregateFailure)fields.Number(), fields.Text())
            {
                IsOfOtherRelease = fields.HasMore && fields.Number() == 1,
            },
            Kind.Postponed => new Postponed(fields.Text()),
            Kind.InDoubt => new InDoubt(fields.Text()),
            Kind.KeyExpired => new KeyExpired(fields.Number()),
            _ => new InDoubt("Its outcome has a later format: upgrade RaftAkka.Cluster."),
        };
        tail = OutcomeTail.Decode(outcome is Answered or Refused ? fields.Rest : []);
        return outcome;
    }

    public byte[] Encode(OutcomeTail? tail = null)
    {
        using var fields = new Packer();
        var written = this switch
        {
            Answered(var answer) => answer.WriteTo(Begin(Kind.Answered)),
            Refused(var code, var reason) => Begin(Kind.Refused).Text(code).Text(reason),
            AnswerExpired => Begin(Kind.AnswerExpired),
            Failed(var failure, var reason) { IsOfOtherRelease: true } =>
                Begin(Kind.Failed).Number((long)failure).Text(reason).Number(1),
            Failed(var failure, var reason) => Begin(Kind.Failed).Number((long)failure).Text(reason),
            Postponed(var reason) => Begin(Kind.Postponed).Text(reason),
            InDoubt(var reason) => Begin(Kind.InDoubt).Text(reason),
            _ => Begin(Kind.KeyExpired).Number(((KeyExpired)this).Through),
        };
        return (tail?.WriteTo(written) ?? written).ToArray();

        Packer Begin(Kind kind) => fields.Number((long)kind);
    }
}

/// <summary>The decision is stored, or the query is answered.</summary>
internal sealed record Answered(TypedBytes Answer) : Outcome;

/// <summary>The handler's refusal is stored.</summary>
internal sealed record Refused(string Code, string Reason) : Outcome;

/// <summary>The same command has already taken effect, but its stored answer has expired.</summary>
internal sealed record AnswerExpired : Outcome;

/// <summary>This attempt has stored nothing, and the library does not retry.</summary>
internal sealed record Failed(AggregateFailure Failure, string Reason) : Outcome
{
    /// <summary>The exception, for logging on the instance that runs the aggregate.</summary>
    public Exception? Cause { get; init; }

    /// <summary>Whether the caller's release could have handled the input.</summary>
    public bool IsOfOtherRelease { get; init; }
}

/// <summary>This attempt has stored nothing, and another may succeed.</summary>
internal sealed record Postponed(string Reason) : Outcome;

/// <summary>This attempt may have been stored, or may still be. A retry can find out.</summary>
internal sealed record InDoubt(string Reason) : Outcome;

/// <summary>
/// The journal has discarded all generated keys that expire by <c>Through</c>, including this one.
/// </summary>
internal sealed record KeyExpired(long Through) : Outcome;
