using System.Diagnostics;

namespace RaftAkka.Campaigns.Deploys;

/// <summary>The monotonic clock that all processes of this machine share.</summary>
internal static class DeployClock
{
    private static readonly DateTime Origin = DateTime.Now - Now;

    public static TimeSpan Now => Stopwatch.GetElapsedTime(0);

    /// <summary>The time of day, as the copies' logs show it.</summary>
    public static string Show(TimeSpan time) => $"{Origin + time:HH:mm:ss.fff}";
}
