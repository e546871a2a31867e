using System.Globalization;

namespace RaftAkka.Etcd.Http;

/// <summary>The header with a caller's own time limit, which the JSON gateway accepts, too.</summary>
internal static class GrpcTimeout
{
    private static readonly TimeSpan LengthenedMax = TimeSpan.FromHours(1);

    // The caller's own timer has to fire first, also on a busy machine. Before it has, etcd's Go client takes
    // DEADLINE_EXCEEDED for a reason to repeat the call, even if that is a write.
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(1);

    // Timers end at 49 days.
    private static readonly TimeSpan EnforcedMax = TimeSpan.FromDays(40);

    /// <summary>The longer of the two timeouts. An invalid header counts as none.</summary>
    /// <param name="own">The endpoint's timeout.</param>
    /// <param name="header">At most eight digits and a letter for the unit; null if there is none.</param>
    public static TimeSpan Lengthen(TimeSpan own, string? header) => SecondsIn(header) is > 0 and var seconds
        ? TimeSpan.FromSeconds(Math.Clamp(seconds, own.TotalSeconds, LengthenedMax.TotalSeconds))
        : own;

    /// <summary>When the endpoint ends a call that its caller has left open; null for never.</summary>
    public static TimeSpan? EndOf(string? header) =>
        SecondsIn(header) is > 0 and var seconds && seconds <= EnforcedMax.TotalSeconds
            ? TimeSpan.FromSeconds(seconds) + Grace
            : null;

    /// <summary>A source that this time or the caller's reset cancels; null without such a time.</summary>
    public static CancellationTokenSource? Enforce(string? header, CancellationToken aborted)
    {
        if (EndOf(header) is not { } end) return null;

        var deadline = CancellationTokenSource.CreateLinkedTokenSource(aborted);
        deadline.CancelAfter(end);
        return deadline;
    }

    private static double SecondsIn(string? header) =>
        header.AsSpan() is [.. var digits, var unit]
        && uint.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out var number)
            ? number * unit switch
            {
                'H' => 3600,
                'M' => 60,
                'S' => 1,
                'm' => 1e-3,
                'u' => 1e-6,
                'n' => 1e-9,
                _ => 0,
            }
            : 0;
}
