using static RaftAkka.Backups.ClockReadings;

namespace RaftAkka.Backups;

/// <summary>
/// Judges the leaders' clocks by the order of the log, and by no other clock. Where the time steps back, one
/// of two clocks was wrong. If the step undoes an earlier jump ahead, the readings in between came from a
/// fast clock. Otherwise the later clock is doubted: until a jump ahead undoes the step, or else for
/// <see cref="DoubtAfter"/>. The other readings form sound stretches, in each of which time only advances.
/// </summary>
internal sealed class ClockTimeline
{
    // An election or a restart also leaves a gap. Only a larger step can be told from these.
    private static readonly TimeSpan DistinctStepMin = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan HandoversMax = TimeSpan.FromSeconds(20);

    private readonly BackupName[] _readings;
    private readonly List<IReadOnlyList<BackupName>> _stretches = [];
    private readonly List<ClockDoubt> _doubts = [];
    private readonly List<(DateTimeOffset From, DateTimeOffset Until)> _ambiguous = [];
    private readonly HashSet<BackupName> _evidence = [];
    private readonly Stack<(int Jump, int Back, TimeSpan Step)> _undoneJumps = [];
    private int? _suspectedReturn;   // A reading that has undone a step, but may be of the fast clock again.

    /// <param name="histories">The histories of a group, each after those that it succeeds.</param>
    public ClockTimeline(IEnumerable<BackupHistory> histories)
    {
        _readings = ClockReadings.Of(histories);
        for (var start = 0; start < _readings.Length;) start = ReadStretch(start);
        DoubtOutagesAsLongAsSteps();
        for (var i = 1; i < _readings.Length; i++)
        {
            if (IsBreak(_readings[i - 1], _readings[i]) || GapBefore(i) < -Tolerance) KeepAround(i);
            else if (TimeAt(i).Date != TimeAt(i - 1).Date) _evidence.Add(_readings[i]);
        }
    }

    /// <summary>The sound readings, in the order of the log. Doubted ones separate the stretches.</summary>
    public IReadOnlyList<IReadOnlyList<BackupName>> Stretches => _stretches;

    /// <summary>The steps back, in the order of the log.</summary>
    public IReadOnlyList<ClockDoubt> Doubts => _doubts;

    /// <summary>The times that the log has in more than one place, with both ends.</summary>
    public IReadOnlyList<(DateTimeOffset From, DateTimeOffset Until)> Ambiguous => _ambiguous;

    /// <summary>How much of the time within the stretches may not have passed.</summary>
    public TimeSpan HiddenJumps { get; private set; }

    /// <summary>
    /// Whether the judgement rests on an object, or will after the next step back. Such a piece must stay
    /// although another one has its entries.
    /// </summary>
    public bool IsEvidence(BackupName name) => _evidence.Contains(name);

    private DateTimeOffset TimeAt(int i) => _readings[i].Time;

    private TimeSpan GapBefore(int i) => TimeAt(i) - TimeAt(i - 1);

    private bool IsBreakBefore(int i) => IsBreak(_readings[i - 1], _readings[i]);

    private void KeepAround(int i) => _evidence.UnionWith(_readings.Take((i - 1)..(i + 1)));

    /// <returns>The start of the next stretch.</returns>
    private int ReadStretch(int start)
    {
        var (highest, next) = (start, start + 1);
        for (; next < _readings.Length && TimeAt(next) >= TimeAt(highest) - Tolerance; next++)
            if (TimeAt(next) >= TimeAt(highest))
                highest = next;

        if (next == _readings.Length)
        {
            AddStretch(start, next);
            return next;
        }

        var step = TimeAt(highest) - TimeAt(next);
        var jump = FindJumpBefore(next, start, step);
        var (end, isUndone) = jump is null ? FindEndOfDoubt(next, step) : (next, true);
        var first = jump ?? next;
        if (jump is not null) _undoneJumps.Push((first, next, step));
        AddStretch(start, first);

        var doubted = _readings[first..end];
        _ambiguous.Add((doubted.Min(name => name.Time), doubted.Max(name => name.Time)));
        KeepAround(end);

        // The slow clock may have dated the entries after a full backup, and only a piece would show that.
        while (jump is null && end < _readings.Length && _readings[end] is not PieceName) end++;

        _doubts.Add(new ClockDoubt(
            _readings[highest], _readings[next], TimeAt(first - 1),
            end < _readings.Length ? TimeAt(end) : null));
        if (jump is null && step <= GapMax && DoubtHiddenJump(start, next, step, isUndone))
            _suspectedReturn = end;

        _evidence.Add(_readings[highest]);
        KeepAround(first);
        KeepAround(end);
        return end;
    }

    /// <summary>
    /// The earlier clock may have jumped ahead between two readings of one leader, which names do not show.
    /// Then a jump that seems to undo the step may be the fast clock's return.
    /// </summary>
    /// <returns>Whether there is room for such a jump.</returns>
    private bool DoubtHiddenJump(int start, int back, TimeSpan step, bool isUndone)
    {
        var fastFrom = start == _suspectedReturn && TimeAt(start) > TimeAt(back)
            ? TimeAt(start)
            : FindHiddenJump(start, back, step);
        if (isUndone && fastFrom is null) return false;

        var from = fastFrom ?? TimeAt(back);
        if (!isUndone && TimeAt(back) < from) from = TimeAt(back);
        _ambiguous.Add((from, TimeAt(back) + step));
        if (!isUndone) _doubts[^1] = _doubts[^1] with { From = from.AddMilliseconds(-1) };
        HiddenJumps += step;
        return fastFrom is not null;
    }

    /// <returns>The first moment that may lie within the jump; null if no gap is large enough.</returns>
    private DateTimeOffset? FindHiddenJump(int start, int back, TimeSpan step)
    {
        // A piece that has the time of its last entry is dated early by as long as that took to commit.
        var slack = TimeSpan.FromTicks(
            Math.Clamp(step.Ticks / 2, Tolerance.Ticks, ClockTrail.UploadMax.Ticks));
        for (var i = start + 1; i < back; i++)
            if (TimeAt(i) > TimeAt(back) && GapBefore(i) >= step - slack)
                return LastProvenBefore(i, start).AddMilliseconds(1);

        return null;
    }

    // Only a piece proves that no earlier write follows it.
    private DateTimeOffset LastProvenBefore(int i, int start) =>
        (_readings[start..i].LastOrDefault(name => name is PieceName) ?? _readings[start]).Time;

    // A clock that stands still during an outage is slow by its length. If a right clock leads first, the
    // outage looks like a fast clock's jump. But then another jump follows, which no step back undoes.
    private void DoubtOutagesAsLongAsSteps()
    {
        if (_undoneJumps.Count == 0) return;

        HashSet<BackupName> mayBeRight = [.. _stretches.SelectMany(stretch => stretch)];
        foreach (var (jump, back, step) in _undoneJumps)
        {
            var (end, isUndone) = FindEndOfDoubt(back, step);
            if (!isUndone || !mayBeRight.Contains(_readings[end])) continue;

            mayBeRight.UnionWith(_readings[jump..back]);
            var over = FirstAfterDoubtedWrites(_readings[end..]) ?? _readings[end];
            _ambiguous.Add((TimeAt(back), over.Time));
            KeepAround(end);
            _evidence.Add(over);
            var doubt = _doubts.FindIndex(one => one.Later == _readings[back]);
            _doubts[doubt] = _doubts[doubt] with { Until = over.Time.AddMilliseconds(1) };
        }
    }

    private void AddStretch(int start, int end)
    {
        var stretch = _readings[start..end];
        foreach (var earlier in _stretches)
        {
            var from = earlier[0].Time > stretch[0].Time ? earlier[0].Time : stretch[0].Time;
            var until = earlier[^1].Time < stretch[^1].Time ? earlier[^1].Time : stretch[^1].Time;
            if (from <= until) _ambiguous.Add((from, until));
        }

        // The last doubt ends where this stretch's restorable moments begin.
        if (_stretches.Count > 0 && FirstAfterDoubtedWrites(stretch) is { } first)
        {
            _evidence.Add(first);
            _doubts[^1] = _doubts[^1] with { Until = first.Time.AddMilliseconds(1) };
        }

        _stretches.Add(stretch);
    }

    // A jump is as large as the step that undoes it, plus the time of two changes of the leader.
    private static bool Undoes(TimeSpan jump, TimeSpan step, TimeSpan slack) =>
        step > DistinctStepMin && jump >= step - Tolerance && jump <= step + HandoversMax + slack;

    /// <returns>The first reading of a fast clock; null if there is no such jump.</returns>
    private int? FindJumpBefore(int back, int start, TimeSpan step)
    {
        for (var i = back - 1; i > start; i--)
        {
            if (!IsBreakBefore(i)) continue;

            // If all readings since the break are contradicted, a rough match will do.
            var isContradicted = TimeAt(i) > TimeAt(back);
            if (Undoes(GapBefore(i), step, isContradicted ? step : TimeSpan.Zero)) return i;
            if (TimeAt(back) - TimeAt(i) > DoubtAfter(step)) break;
        }

        return null;
    }

    /// <returns>The first sound reading after a step back, and whether it has undone the step.</returns>
    private (int End, bool IsUndone) FindEndOfDoubt(int back, TimeSpan step)
    {
        var caughtUp = TimeAt(back) + step - Tolerance;
        var (behind, passed, expiry) = (step, TimeSpan.Zero, default(int?));
        for (var i = back + 1; i < _readings.Length; i++)
        {
            // These two readings are kept, so the gap between them is real also within a term.
            var catchesUp = TimeAt(i - 1) < caughtUp && TimeAt(i) >= caughtUp;
            if (catchesUp) KeepAround(i);

            var (gap, isBreak) = (GapBefore(i), IsBreakBefore(i));
            var isJump = isBreak || (catchesUp && behind > DistinctStepMin);
            var isEnough = TimeAt(i) >= caughtUp && gap >= behind - Tolerance;
            if (isJump && isEnough && (expiry is null || catchesUp || Undoes(gap, behind, TimeSpan.Zero)))
                return (i, true);
            if (expiry is not null && (gap < -Tolerance || (isBreak && TimeAt(i) >= caughtUp))) break;

            if (gap < -Tolerance || (isBreak && gap > HandoversMax)) behind -= gap;
            else passed += gap;
            if (passed > DoubtAfter(step)) expiry ??= i;
        }

        return (expiry ?? _readings.Length, false);
    }
}
