using System.Globalization;
using RaftAkka.Persistence.Views;

namespace RaftAkka.Views.Following;

/// <summary>
/// A view's status, for its health check, its queries and the journal. It has a single writer.
/// </summary>
internal sealed class ViewProgress(ViewPlan plan)
{
    /// <summary>
    /// How long the journal may take to answer before that is a failure. It covers an election.
    /// </summary>
    public static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(2);

    private const int ShownSkipsMax = 10;

    private volatile Snapshot _now = new();
    private TaskCompletionSource _changed = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Whether <see cref="IsBuilt"/> has been true at any time since the process started.</summary>
    public bool WasBuilt { get; private set; }

    public bool IsBuilt => _now.IsBuilt;

    public long Offset => _now.Offset;

    public long LastOffset => _now.LastOffset;

    public long PurgedThrough => _now.PurgedThrough;

    /// <summary>
    /// The age of the oldest unprocessed event. If a failed view does not know that event, the time since the
    /// failure.
    /// </summary>
    public TimeSpan Lag => _now is var now && (now.PendingTicks ?? now.StoppedTicks) is { } ticks
        ? TimeSpan.FromTicks(Math.Max(plan.Clock.GetUtcNow().UtcTicks - ticks, 1))
        : TimeSpan.Zero;

    /// <summary>Why the view is stuck; null if it is not.</summary>
    public string? Failure => _now is var now && now.AskedAt is { } asked
        && plan.Clock.GetElapsedTime(asked) is var time && time >= AnswerTimeout
            ? Say($"{now.Failure} The journal has not answered for {time.TotalSeconds:0} s.").TrimStart()
            : now.Failure;

    /// <summary>Completes at the next change that must be reported to the journal immediately.</summary>
    public Task Changed => Volatile.Read(ref _changed).Task;

    public string Describe() =>
        Say($"The view '{plan.Name}' is {(IsBuilt ? "" : "being built, and ")}at offset {Offset} of ")
        + Say($"{LastOffset}, with a lag of {Lag.TotalSeconds:0} s. {DescribeSkips()}{Failure}").TrimEnd();

    public CopyReport Report() => new($"{Environment.MachineName}:{plan.Folder}", plan.Selection.Encode())
    {
        Version = plan.Version,
        IsBuilt = IsBuilt,
        Offset = Offset,
        LagTicks = Lag.Ticks,
        PurgedThrough = PurgedThrough,
        Failure = _now.Failure ?? "",
    };

    /// <summary>Resets the status when the view starts another file, or has none.</summary>
    /// <remarks>
    /// This is reported immediately, because the last report may say that this copy serves queries.
    /// </remarks>
    public void Restart(long offset) =>
        Set(
            new Snapshot { Offset = offset, Failure = _now.Failure, StoppedTicks = _now.StoppedTicks },
            isUrgent: true);

    public void OnAsking() => Set(_now with { AskedAt = _now.AskedAt ?? plan.Clock.GetTimestamp() });

    public void OnAnswer(long lastOffset) => Set(_now with { AskedAt = null, LastOffset = lastOffset });

    /// <param name="ticks">The timestamp of the next event.</param>
    public void OnPending(long ticks) => Set(_now with { PendingTicks = ticks });

    public void OnReached(long offset)
    {
        var isAtEnd = offset >= LastOffset;
        WasBuilt |= isAtEnd;
        Set(_now with
        {
            Offset = offset,
            IsBuilt = IsBuilt || isAtEnd,
            PendingTicks = isAtEnd ? null : _now.PendingTicks,
            StoppedTicks = isAtEnd ? null : _now.StoppedTicks,
        });
    }

    /// <summary>Records that the handler fails on an event, or is slow to handle it.</summary>
    /// <param name="sentence">Describes the problem.</param>
    /// <param name="hasBuiltFile">
    /// Whether the file was built, perhaps by an earlier process. If so, the view counts as built, as it did
    /// before the restart.
    /// </param>
    public void OnStuck(string sentence, bool hasBuiltFile)
    {
        WasBuilt |= hasBuiltFile;
        Set(_now with { IsBuilt = IsBuilt || hasBuiltFile, Failure = sentence });
    }

    /// <summary>The view cannot run. Its lag grows until it has reached the journal's end again.</summary>
    /// <returns>Whether the failure text has changed.</returns>
    public bool OnStopped(string sentence)
    {
        Set(_now with { StoppedTicks = _now.StoppedTicks ?? plan.Clock.GetUtcNow().UtcTicks });
        return SetFailure(sentence);
    }

    public void OnPurged(long through) => Set(_now with { PurgedThrough = through });

    /// <param name="offsets">A description of each skip that this code version uses.</param>
    public void OnSkips(IReadOnlyList<string> offsets) => Set(_now with { Skips = offsets });

    /// <param name="sentence">Null if the view is no longer stuck.</param>
    /// <returns>Whether the failure text has changed.</returns>
    public bool SetFailure(string? sentence)
    {
        var isNews = sentence != _now.Failure;
        if (isNews) Set(_now with { Failure = sentence });
        return isNews;
    }

    private static string Say(FormattableString text) => text.ToString(CultureInfo.InvariantCulture);

    private string DescribeSkips() => _now.Skips switch
    {
        [] => "",
        [var one] => $"It skips the event at offset {one}. ",
        { Count: <= ShownSkipsMax } all => $"It skips the events at the offsets {string.Join(", ", all)}. ",
        var all => $"It has {all.Count} skips, which 'raftakka-journal views skipped {plan.Name}' lists. ",
    };

    private void Set(Snapshot next, bool isUrgent = false)
    {
        isUrgent |= (next.IsBuilt, next.PurgedThrough, next.Failure)
            != (_now.IsBuilt, _now.PurgedThrough, _now.Failure);
        _now = next;
        if (isUrgent)
            Interlocked.Exchange(ref _changed, new(TaskCreationOptions.RunContinuationsAsynchronously))
                .SetResult();
    }

    private sealed record Snapshot
    {
        public bool IsBuilt { get; init; }

        public long Offset { get; init; }

        public long LastOffset { get; init; }

        public long? PendingTicks { get; init; }

        public long? StoppedTicks { get; init; }

        public long? AskedAt { get; init; }

        public long PurgedThrough { get; init; }

        public string? Failure { get; init; }

        public IReadOnlyList<string> Skips { get; init; } = [];
    }
}
