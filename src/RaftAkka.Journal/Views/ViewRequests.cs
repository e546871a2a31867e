using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Projections;

namespace RaftAkka.Persistence.Views;

/// <summary>A command about views. It is rejected while an import is unfinished.</summary>
internal abstract record ViewCommand : JournalCommand;

/// <summary>A command for the named view.</summary>
internal abstract record NamedViewCommand(ReadOnlyMemory<byte> Name) : ViewCommand;

/// <summary>Adds a hold with a token, unless the view has one with that selection.</summary>
internal sealed record RegisterView(ReadOnlyMemory<byte> Name, ReadOnlyMemory<byte> Selection, long Token)
    : NamedViewCommand(Name);

/// <summary>Records what <see cref="FindDeleted"/> has found since the hold got that token.</summary>
internal sealed record EndSearch(
    ReadOnlyMemory<byte> Name, ReadOnlyMemory<byte> Selection, long Token, bool HasGaps = false)
    : NamedViewCommand(Name);

/// <summary>Stores the report of one instance's copy of a view, if the view has a hold.</summary>
/// <param name="Name">The view's name.</param>
/// <param name="Copy">The id in the copy's folder: see <see cref="CopyId"/>.</param>
/// <param name="Report">The report.</param>
/// <param name="HasNewFolder">
/// Whether the copy's folder was empty. The report then replaces the other reports for the same location.
/// </param>
internal sealed record ReportCopy(
    ReadOnlyMemory<byte> Name, ReadOnlyMemory<byte> Copy, CopyReport Report, bool HasNewFolder)
    : NamedViewCommand(Name);

/// <summary>Removes the report of a copy, so that no purge waits for it.</summary>
internal sealed record ForgetCopy(ReadOnlyMemory<byte> Name, ReadOnlyMemory<byte> Copy)
    : NamedViewCommand(Name);

/// <summary>
/// Removes a hold, unless a running copy uses it. Removing a view's last hold also removes its reports.
/// </summary>
internal sealed record RemoveView(ReadOnlyMemory<byte> Name, ReadOnlyMemory<byte> Selection)
    : NamedViewCommand(Name);

/// <summary>
/// An operator lets a view skip an event. Repeating the command also applies it to copies that have got stuck
/// at the event since. No command resets <paramref name="CoversLater"/>.
/// </summary>
internal sealed record SkipViewEvent(ReadOnlyMemory<byte> Name, long Offset, bool CoversLater)
    : NamedViewCommand(Name);

/// <summary>
/// What happened when a copy tried an event that it may skip. The numbers are part of the format.
/// </summary>
internal enum SkipOutcome
{
    Handled = 0,
    Failed = 1,

    /// <summary>The copy was stuck at the event when the operator skipped it.</summary>
    Ordered = 2,
}

/// <summary>
/// Records whether a copy's code version uses a skip. The first decision wins, unless the outcome is
/// <see cref="SkipOutcome.Ordered"/>.
/// </summary>
internal sealed record DecideSkip(ReadOnlyMemory<byte> Name, long Offset, string Code, SkipOutcome Outcome)
    : NamedViewCommand(Name);

/// <summary>Deletes some kept events after an offset that no hold selects any more.</summary>
internal sealed record ReleaseEvents(long After) : ViewCommand;

/// <summary>Asks all copies to clear their folders of what was erased up to now.</summary>
internal sealed record BeginViewPurge : ViewCommand;

/// <summary>Deletes the erase notices up to an offset. A copy that has missed one is rebuilt.</summary>
internal sealed record DropNotices(long Through) : ViewCommand;

/// <summary>Stores what <see cref="ExportViews"/> has read, and gives the holds a token.</summary>
internal sealed record ImportViews(PairPage Pairs, long Token) : JournalCommand
{
    /// <summary>Whether the pairs may have skips, which need feature level 7.</summary>
    public bool HasSkips { get; init; }
}

/// <summary>Reads a view's events, deleted or not, and the notices of all erases, after an offset.</summary>
internal sealed record ReadView(
    ReadOnlyMemory<byte> Name, ReadOnlyMemory<byte> Selection, ViewPosition Position, long After)
    : JournalQuery<ViewPage>;

/// <summary>Searches some ids of a selection for events that are deleted and not kept.</summary>
internal sealed record FindDeleted(ReadOnlyMemory<byte> Selection, SearchPlace From = default)
    : JournalQuery<DeletedSearch>;

/// <summary>Reads a page of the marks, reports and holds, after a key.</summary>
internal sealed record ListViews(ReadOnlyMemory<byte> After) : JournalQuery<PairPage>;

/// <summary>Reads a page of the skips of all views, after a key.</summary>
internal sealed record ListSkips(ReadOnlyMemory<byte> After) : JournalQuery<PairPage>;

/// <summary>Reads a page of the view state for a journal export, after a key.</summary>
internal sealed record ExportViews(ReadOnlyMemory<byte> After) : JournalQuery<PairPage>;
