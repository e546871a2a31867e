using System.Diagnostics.CodeAnalysis;

namespace RaftAkka.Cluster.Aggregates;

/// <summary>
/// Throw this from a message or reminder handler to run again later, e.g. when a service has responded with
/// <c>Retry-After</c>. It is not a failure: nothing is logged, and <see cref="HandlerContext.Attempt"/> does
/// not increase. In a command or query handler, it is a failure like any other exception.
/// </summary>
/// <param name="delay">The minimum time until the next run. It is capped at one year.</param>
[SuppressMessage("Design", "CA1032", Justification = "It means nothing without its delay.")]
public sealed class RetryAfterException(TimeSpan delay)
    : Exception(FormattableString.Invariant($"The handler asks to run again in {delay.TotalSeconds} s."))
{
    /// <summary>The minimum time until the next run.</summary>
    public TimeSpan Delay => delay;
}
