using RaftAkka.Campaigns.Deploys;

namespace RaftAkka.Campaigns.Overload;

/// <summary>Counts the successes, and the failures of each kind. It is thread-safe.</summary>
internal sealed class ReplyCounts
{
    private readonly Dictionary<string, (long Count, TimeSpan Last, string Text)> _failures = [];
    private long _successes;

    public long Successes => Interlocked.Read(ref _successes);

    public TimeSpan? LastFailure
    {
        get
        {
            lock (_failures) return _failures.Values.Max(kind => (TimeSpan?)kind.Last);
        }
    }

    public void Add(TicketReply reply)
    {
        if (reply.Failure is not { } text)
        {
            Interlocked.Increment(ref _successes);
            return;
        }

        var kind = text.IndexOf(':', StringComparison.Ordinal) is > 0 and var colon ? text[..colon] : text;
        lock (_failures)
            _failures[kind] = (_failures.GetValueOrDefault(kind).Count + 1, DeployClock.Now, text);
    }

    public override string ToString()
    {
        lock (_failures)
            return $"{Successes} requests succeeded" + string.Concat(_failures.Values.Select(kind =>
                $"\n    {kind.Count} failed, the last at {DeployClock.Show(kind.Last)}: {kind.Text}"));
    }
}
