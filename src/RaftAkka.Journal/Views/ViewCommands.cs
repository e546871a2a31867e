using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.State;
using RaftAkka.Protocol.Engines;

namespace RaftAkka.Persistence.Views;

/// <summary>
/// Applies the commands of views. The journal stores no view's rows or offset: it keeps their events, tells
/// them of erases, and knows where their files are.
/// </summary>
internal sealed class ViewCommands(
    IStateWriter state, Counters counters, HoldTable holds, KeptEvents kept, EraseNotices notices)
{
    private readonly SkipTable _skips = new(state);

    public JournalReply Apply(ViewCommand command, long now) => command switch
    {
        RegisterView register => Register(register),
        EndSearch end => End(end),
        ReportCopy report => Report(report, now),
        ForgetCopy forget => Forget(forget),
        RemoveView remove => Remove(remove, now),
        SkipViewEvent skip => Skip(skip, now),
        DecideSkip decide => _skips.Decide(decide),
        ReleaseEvents release => kept.Release(release),
        BeginViewPurge => BeginPurge(),
        DropNotices drop => Drop(drop.Through),
        _ => throw new ArgumentException($"{command.GetType().Name} has no handler.", nameof(command)),
    };

    /// <summary>Invalidates every view file, because it may contain lost events, or lack an erase.</summary>
    public void OnLoss(Gap gap)
    {
        foreach (var one in holds.All)
            holds.Put(one with { Hold = one.Hold with { Token = one.Hold.Token ^ gap.Resumed } });
        _skips.RemoveAfter(gap.Survived);
    }

    private JournalReply Register(RegisterView register)
    {
        var selection = ViewSelection.Decode(register.Selection.Span);
        if (holds.Find(register.Name, selection) is { } known) return new ViewRegistered(known.Hold);
        if (holds.All.Count >= JournalLimits.ViewsMax) return new TooManyViews();

        var isWhole = holds.All.Any(other => other.Hold.IsWhole && other.Selection.Covers(selection));
        var hold = new ViewHold(register.Token, isWhole) { AwaitsSearch = !isWhole };
        holds.Put(new NamedHold(register.Name.ToArray(), selection, hold));
        return new ViewRegistered(hold);
    }

    private JournalReply End(EndSearch end)
    {
        var known = holds.Find(end.Name, ViewSelection.Decode(end.Selection.Span));
        if (known?.Hold.Token != end.Token) return new UnknownView();

        // Keep IsWhole once it is set: a search that ends later may have mistaken events with other tags for
        // a gap.
        holds.Put(known with { Hold = new ViewHold(end.Token, known.Hold.IsWhole || !end.HasGaps) });
        return Done.Instance;
    }

    private JournalReply Report(ReportCopy report, long now)
    {
        if (HoldsOf(report.Name).Count == 0) return new UnknownView();

        var key = ViewKeys.Named(ViewKeys.Copies, report.Name.Span, report.Copy.Span);
        if (state.Find(key) is null)
        {
            var others = CopiesOf(report.Name.Span);
            var replaced =
                others.Where(one => report.HasNewFolder && one.Report.Place == report.Report.Place);
            foreach (var (old, _) in replaced) state.Delete(old);
            if (others.Count >= CopyReport.CopiesMax)
                Evict(report.Name.Span, others.MinBy(one => one.Report.Time), now);
        }

        state.Put(key, (report.Report with { Time = now }).Encode());
        return Done.Instance;
    }

    // One placeholder report represents all evicted copies, so that no purge silently skips them.
    private void Evict(ReadOnlySpan<byte> name, (byte[] Key, CopyReport Report) copy, long now)
    {
        state.Delete(copy.Key);
        var standIn = new CopyReport("places that are no longer known", copy.Report.Selection) { Time = now };
        state.Put(ViewKeys.Named(ViewKeys.Copies, name, "evicted"u8), standIn.Encode());
    }

    private JournalReply Forget(ForgetCopy forget)
    {
        var key = ViewKeys.Named(ViewKeys.Copies, forget.Name.Span, forget.Copy.Span);
        if (state.Find(key) is null) return new UnknownView();

        state.Delete(key);
        return Done.Instance;
    }

    private JournalReply Remove(RemoveView remove, long now)
    {
        if (holds.Find(remove.Name, ViewSelection.Decode(remove.Selection.Span)) is not { } hold)
            return new UnknownView();

        var copies = CopiesOf(remove.Name.Span);
        var users = copies.Where(copy => copy.Report.Selection.Span.SequenceEqual(remove.Selection.Span));
        if (users.Any(copy => !copy.Report.IsSilentAt(now))) return new ViewInUse();

        holds.Remove(hold);
        if (HoldsOf(remove.Name).Count == 0)
        {
            foreach (var (key, _) in copies) state.Delete(key);
            _skips.RemoveOfView(remove.Name);
        }

        if (holds.All.Count == 0) notices.Drop(counters.LastOffset);
        return Done.Instance;
    }

    // A report may be 10 s old, but a needless skip is harmless: a copy only uses it if the event fails.
    private JournalReply Skip(SkipViewEvent skip, long now) => HoldsOf(skip.Name).Count == 0
        ? new UnknownView()
        : _skips.Skip(skip, CopiesOf(skip.Name.Span).Exists(copy => copy.Report.Offset < skip.Offset), now);

    private Done BeginPurge()
    {
        (ViewMarks.Read(state) with { PurgeThrough = counters.LastOffset }).Write(state);
        return Done.Instance;
    }

    private Done Drop(long through)
    {
        notices.Drop(through);
        return Done.Instance;
    }

    private List<NamedHold> HoldsOf(ReadOnlyMemory<byte> name) =>
        [.. holds.All.Where(hold => name.Span.SequenceEqual(hold.Name))];

    private List<(byte[] Key, CopyReport Report)> CopiesOf(ReadOnlySpan<byte> name)
    {
        var prefix = ViewKeys.Named(ViewKeys.Copies, name, []);
        var copies = new List<(byte[] Key, CopyReport Report)>();
        using var all = state.Scan(prefix, Keys.EndOf(prefix));
        while (all.MoveNext()) copies.Add((all.Key.ToArray(), CopyReport.Decode(all.Value)));
        return copies;
    }
}
