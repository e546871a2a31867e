using System.Globalization;

namespace RaftAkka.TestKit.Engine;

/// <summary>
/// Records each event as one line. It keeps the last lines for the report of a violation, writes all lines to
/// <see cref="Trace"/> if that is set, and computes a fingerprint to compare runs.
/// </summary>
internal sealed class EventLog(EventLoop loop, Func<object, string> describe, int recentMax = 400)
{
    private const ulong FnvOffset = 14695981039346656037;
    private const ulong FnvPrime = 1099511628211;

    private readonly Event[] _recent = new Event[recentMax];
    private long _count;

    public TextWriter? Trace { get; set; }

    public ulong Fingerprint { get; private set; } = FnvOffset;

    public long Count => _count;

    public void Add(string who, string what, object? about = null)
    {
        var happened = new Event(loop.Now, who, what, about);
        _recent[_count++ % _recent.Length] = happened;
        // Every random draw changes a time or the number of steps, so these two distinguish runs.
        Fingerprint = (Fingerprint ^ (ulong)happened.At.Ticks) * FnvPrime;
        Fingerprint = (Fingerprint ^ (ulong)loop.Steps) * FnvPrime;
        Trace?.Write(Line(happened) + "\n");
    }

    /// <summary>The last events, oldest first.</summary>
    public IEnumerable<string> Recent()
    {
        for (var number = Math.Max(0, _count - _recent.Length); number < _count; number++)
            yield return Line(_recent[number % _recent.Length]);
    }

    private string Line(Event happened)
    {
        var about = happened.About is null ? "" : " " + describe(happened.About);
        var at = happened.At.TotalSeconds.ToString("F6", CultureInfo.InvariantCulture);
        return $"{at,11} {happened.Who,-14} {happened.What}{about}";
    }

    private readonly record struct Event(TimeSpan At, string Who, string What, object? About);
}
