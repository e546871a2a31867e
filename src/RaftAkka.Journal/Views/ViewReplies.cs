using RaftAkka.Persistence.Formats;

namespace RaftAkka.Persistence.Views;

/// <summary>The view has this hold.</summary>
internal sealed record ViewRegistered(ViewHold Hold) : JournalReply;

/// <summary>The journal already has the maximum number of holds.</summary>
internal sealed record TooManyViews : JournalRefusal;

/// <summary>The journal has no such view, hold or copy.</summary>
internal sealed record UnknownView : JournalRefusal;

/// <summary>A copy of the view that uses the hold has reported recently.</summary>
internal sealed record ViewInUse : JournalRefusal;

/// <summary>A step has looked at the kept events up to an offset, and more follow.</summary>
internal sealed record ReleaseContinues(long After) : JournalReply;

/// <summary>Why the journal records no skip. The numbers are part of the format.</summary>
internal enum SkipObstacle
{
    NoEvent = 0,

    /// <summary>The item at the offset is an erase notice, not an event.</summary>
    IsErase = 1,

    /// <summary>An unfinished erase has yet to delete the event.</summary>
    IsErased = 2,

    /// <summary>All copies have reported that offset or a later one.</summary>
    HasPassed = 3,
    TooMany = 4,
}

/// <summary>The refusal of <see cref="SkipViewEvent"/>.</summary>
internal sealed record SkipRefused(SkipObstacle Obstacle) : JournalRefusal;

/// <summary>Whether a view's file can still be updated. The numbers are part of the format.</summary>
internal enum FileVerdict
{
    Valid = 0,

    /// <summary>The view has no hold with that selection and token.</summary>
    OtherToken = 1,

    /// <summary>The journal ends before the file's offset, or has another event there.</summary>
    OtherEvents = 2,

    /// <summary>A purge has dropped an erase notice that the file has not applied.</summary>
    MissedErase = 3,
}

/// <summary>A page of a view's items. It is empty unless the view's file is valid.</summary>
/// <param name="Verdict">Whether the file can still be updated.</param>
/// <param name="Reached">The page has all items after the query's offset, up to this one.</param>
/// <param name="LastOffset">The journal's last offset.</param>
/// <param name="PurgeThrough">See <see cref="ViewMarks"/>.</param>
/// <param name="Items">Events and <see cref="EraseNotices"/>, as in a <see cref="Page"/>.</param>
internal sealed record ViewPage(
    FileVerdict Verdict, long Reached = 0, long LastOffset = 0, long PurgeThrough = 0,
    ReadOnlyMemory<byte> Items = default)
{
    public const int BytesMax = 256 * 1024;

    /// <summary>See <see cref="ViewMarks"/>. It is 0 unless the file is valid.</summary>
    public long SkipRevision { get; init; }
}

/// <summary>How a step of <c>FindDeleted</c> has ended. The numbers are part of the format.</summary>
internal enum SearchOutcome
{
    FoundNone = 0,
    Continues = 1,
    Found = 2,
}

/// <summary>An id, and the count of its kept events up to an offset.</summary>
internal readonly record struct SearchPlace(ReadOnlyMemory<byte> Id, long After = 0, long Counted = 0);

/// <param name="Outcome">How the step has ended.</param>
/// <param name="Place">The id with deleted events if one was found, or where the next step begins.</param>
internal sealed record DeletedSearch(SearchOutcome Outcome, SearchPlace Place = default);
