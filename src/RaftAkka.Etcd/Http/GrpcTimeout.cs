using System.Globalization;

namespace RaftAkka.Etcd.Http;

/// <summary>The header with a caller's own time limit, which the JSON gateway accepts, too.</summary>
internal static class GrpcTimeout
{
    private static readonly TimeSpan LengthenedMax = TimeSpan.FromHours(1);

    // Timers end at 49 days.
    private static readonly TimeSpan EnforcedMax = TimeSpan.FromDays(40);

    /// <summary>The longer of the two timeouts. An invalid header counts as none.</summary>
    /// <param name="own">The endpoint's timeout.</param>
    /// <param name="header">At most eight digits and a letter for the unit; null if there is none.</param>
    public static TimeSpan Lengthen(TimeSpan own, string? header) => SecondsIn(header) is > 0 and var seconds
        ? TimeSpan.FromSeconds(Math.Clamp(seconds, own.TotalSeconds, LengthenedMax.TotalSeconds))
        : own;

    /// <summary>A source that the caller's limit or its reset cancels; null without a limit.</summary>
    public static CancellationTokenSource? Enforce(string? header, CancellationToken aborted)
    {
        var seconds = SecondsIn(header);
        if (seconds == 0 || seconds > EnforcedMax.TotalSeconds) return null;

        var deadline = CancellationTokenSource.CreateLinkedTokenSource(aborted);
        deadline.CancelAfter(TimeSpan.FromSeconds(seconds));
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
