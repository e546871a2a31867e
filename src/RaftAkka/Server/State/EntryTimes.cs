using System.Diagnostics;
using Akka.Actor;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Entries;
using RaftAkka.Telemetry;

namespace RaftAkka.Server.State;

/// <summary>
/// Measures how long a leader's entries take to be committed, and records the traces of single commands. Both collections
/// are empty without a listener.
/// </summary>
/// <param name="metrics">The server's metrics.</param>
/// <param name="clock">The clock.</param>
/// <param name="pace">The usual duration of a commit, which is measured without a listener, too.</param>
internal sealed class EntryTimes(ServerMetrics metrics, ITimeProvider clock, CommitPace pace)
{
    private const int AveragedOver = 16;

    private readonly Queue<(LogIndex Last, TimeSpan At)> _appended = new();
    private readonly List<TracedEntry> _traced = [];

    public CommitPace Pace => pace;

    /// <summary>The recent duration of a commit, as a moving average; zero without a listener, or if nothing was committed.</summary>
    public TimeSpan CommitDuration { get; private set; }

    /// <summary>Call when the leader has appended entries.</summary>
    public void OnAppended(LogSlice entries)
    {
        if (ServerMetrics.ObservesCommits && !entries.IsEmpty) _appended.Enqueue((entries.Last.Index, clock.HighResMonotonicClock));
    }

    /// <summary>Call when the leader has given an index to a command of a trace.</summary>
    /// <param name="index">The index of the command's entry.</param>
    /// <param name="request">The server's activity for the client's request.</param>
    public void Trace(LogIndex index, ActivityContext request) => _traced.Add(new TracedEntry(index, request, clock.Now));

    /// <summary>Call when the leader's own log is on disk up to an index.</summary>
    public void OnSynced(LogIndex through)
    {
        foreach (var entry in _traced)
        {
            if (entry.IsSynced || entry.Index > through) continue;

            entry.IsSynced = true;
            Traces.Record("raft.sync", entry.Request, entry.Appended, clock.Now);
        }
    }

    /// <summary>Call when the commit index has advanced.</summary>
    public void OnCommitted(LogIndex through)
    {
        while (_appended.TryPeek(out var entries) && entries.Last <= through)
        {
            _appended.Dequeue();
            var duration = clock.HighResMonotonicClock - entries.At;
            metrics.Committed(duration);
            CommitDuration = CommitDuration == TimeSpan.Zero ? duration : CommitDuration + ((duration - CommitDuration) / AveragedOver);
        }

        foreach (var entry in _traced)
        {
            if (entry.Committed is not null || entry.Index > through) continue;

            entry.Committed = clock.Now;
            Traces.Record("raft.commit", entry.Request, entry.Appended, clock.Now);
        }
    }

    /// <summary>Call when the state machine has applied all entries up to an index.</summary>
    public void OnApplied(LogIndex through)
    {
        if (_traced.Count == 0) return;

        foreach (var entry in _traced)
            if (entry.Index <= through && entry.Committed is { } committed)
                Traces.Record("raft.apply", entry.Request, committed, clock.Now);
        _traced.RemoveAll(entry => entry.Index <= through);
    }

    /// <summary>Call when the leadership ends: the next leader decides about the remaining entries.</summary>
    public void Clear()
    {
        CommitDuration = TimeSpan.Zero;
        _appended.Clear();
        _traced.Clear();
    }

    private sealed class TracedEntry(LogIndex index, ActivityContext request, DateTimeOffset appended)
    {
        public LogIndex Index { get; } = index;

        public ActivityContext Request { get; } = request;

        public DateTimeOffset Appended { get; } = appended;

        public bool IsSynced { get; set; }

        public DateTimeOffset? Committed { get; set; }
    }
}
