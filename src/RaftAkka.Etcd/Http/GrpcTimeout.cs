using System.Globalization;

namespace RaftAkka.Etcd.Http;

/// <summary>The header with a caller's own time limit, which the JSON gateway accepts, too.</summary>
internal static class GrpcTimeout
{
    private static readonly TimeSpan Max = TimeSpan.FromHours(1);

    /// <summary>The longer of the two timeouts. An invalid header counts as none.</summary>
    /// <param name="own">The endpoint's timeout.</param>
    /// <param name="header">At most eight digits and a letter for the unit; null if there is none.</param>
    public static TimeSpan Lengthen(TimeSpan own, string? header)
    {
        if (header is not [.. var digits, var unit]
            || !uint.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out var number))
            return own;

        var seconds = number * unit switch
        {
            'H' => 3600,
            'M' => 60,
            'S' => 1,
            'm' => 1e-3,
            'u' => 1e-6,
            'n' => 1e-9,
            _ => 0,
        };
        return TimeSpan.FromSeconds(Math.Clamp(seconds, own.TotalSeconds, Max.TotalSeconds));
    }
}
