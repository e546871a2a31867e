using RaftAkka.Client;
using RaftAkka.Cluster.Aggregates.Requests;
using RaftAkka.Typed.Shapes;

namespace RaftAkka.Cluster.Aggregates.Calling;

/// <summary>Words the failures of one call: what it was, what has happened, and what it has stored.</summary>
internal readonly struct CallFailures(
    AggregateType type, InputKind kind, string id, object input, bool hasKey)
{
    private string Subject => $"The {input.GetType().Display()} for the {type.Describe(id)}";

    /// <param name="failure">That of the last attempt.</param>
    /// <param name="reason">Whole sentences.</param>
    /// <param name="mayCount">Whether another attempt may be stored.</param>
    /// <param name="isTransient">Whether it may pass, although its kind of failure usually lasts.</param>
    public AggregateCallException Of(
        AggregateFailure failure, string reason, bool mayCount = false, bool isTransient = false)
    {
        if (kind == InputKind.Query)
            return new(failure, $"{Subject} has failed. {reason}") { IsTransient = isTransient };
        if (failure == AggregateFailure.DoneWithoutAnswer)
            return new(failure, $"{Subject} is done, without an answer. {reason} Query the state.");

        // While another command has the key, no attempt of this one can be stored.
        if (!mayCount || failure == AggregateFailure.KeyReused)
            return new(failure, $"{Subject} has failed. {reason} This call has stored nothing.")
            {
                IsTransient = isTransient,
            };

        var cure = hasKey ? "Retry with the same key." : "Only an idempotency key makes a retry safe.";
        return new(
            AggregateFailure.OutcomeUnknown,
            $"{Subject} has an unknown outcome, and may still take effect. {reason} {cure}");
    }

    public AggregateCallException Of(Outcome? outcome, OpenCall call, bool hasStopped) => outcome switch
    {
        Refused(var code, var reason) => new(code, reason),
        AnswerExpired => Of(AggregateFailure.DoneWithoutAnswer, "Its answer has expired."),
        Failed failed => Of(failed.Failure, failed.Reason, call.MayCount, failed.IsOfOtherRelease),
        KeyExpired => Of(
            AggregateFailure.Unavailable,
            "By the journal's time, its generated key has expired. Check the instances' clocks.",
            call.MayCount),
        _ when hasStopped => Of(AggregateFailure.Unavailable, "This instance has stopped.", call.MayCount),
        _ => Of(
            AggregateFailure.Unavailable,
            FormattableString.Invariant(
                $"It had no answer within {type.Options.CallTimeout.TotalSeconds} s. ")
            + (call.Route?.Problem ?? call.LastReason ?? "See the health checks of all instances."),
            call.MayCount),
    };

    public CallCanceledException OfCancellation(bool mayCount, CancellationToken token) =>
        new(Of(AggregateFailure.Unavailable, "It was canceled.", mayCount).Message, mayCount, token);

    // The release that has written the answer can read it, so a query may succeed after the deploy.
    public AggregateCallException OfUnreadableAnswer(Exception cause) => Of(
        kind == InputKind.Query ? AggregateFailure.Faulted : AggregateFailure.DoneWithoutAnswer,
        $"This instance cannot read its answer: {Outcome.ReasonOf(cause)}",
        isTransient: kind == InputKind.Query);
}
