using System.Diagnostics.CodeAnalysis;

namespace RaftAkka.Cluster.Aggregates;

/// <summary>
/// The handler of a message or a reminder throws it to run again later, as when a service has answered with
/// <c>Retry-After</c>. That is no failure: nothing is logged, and <see cref="HandlerContext.Attempt"/> stays.
/// From the handler of a command or a query, it is a failure like any other exception.
/// </summary>
/// <param name="delay">The least time until the next run. More than a year counts as a year.</param>
[SuppressMessage("Design", "CA1032", Justification = "It means nothing without its delay.")]
public sealed class RetryAfterException(TimeSpan delay)
    : Exception(FormattableString.Invariant($"The handler asks to run again in {delay.TotalSeconds} s."))
{
    /// <summary>The least time until the next run.</summary>
    public TimeSpan Delay => delay;
}
