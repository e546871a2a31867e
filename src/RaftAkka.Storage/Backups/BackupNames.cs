using System.Globalization;
using RaftAkka.Protocol;

namespace RaftAkka.Backups;

/// <summary>
/// The name of an object in a backup target. Names say all that a restore needs to choose its objects, so a
/// listing is the catalogue, and no object ever changes:
/// <code>
/// GROUP/HISTORY/full-INDEX-TERM-TIME.backup     a backup file, as 'raftakka backup' writes it
/// GROUP/HISTORY/full-INDEX-TERM-TIME.verified   empty; a leader has read that file back
/// GROUP/HISTORY/log-AFTER-INDEX-TERM-TIME.v1    a <see cref="LogPiece"/>
/// GROUP/HISTORY/clock-FROM-INDEX-TERM-TIME.step empty; a <see cref="ClockStep"/>
/// </code>
/// Indexes have 19 digits, and times are UTC, such as <c>20260301T120000123Z</c>. Other names are ignored.
/// So a later format must end in <c>-INDEX-TERM-TIME.vN</c>: see <see cref="LaterFormatName"/>.
/// </summary>
/// <param name="Group">The Raft group.</param>
/// <param name="History">The history.</param>
/// <param name="Last">The last entry that the object includes.</param>
/// <param name="Time">A leader's calendar time, in whole milliseconds.</param>
internal abstract record BackupName(GroupName Group, HistoryId History, EntryId Last, DateTimeOffset Time)
{
    private const string TimeFormat = "yyyyMMdd'T'HHmmssfff'Z'";

    /// <summary>The whole name in the target.</summary>
    public abstract string Path { get; }

    /// <summary>The position of its last entry.</summary>
    public BackupPosition Position => new(Group, History, Last.Index);

    /// <summary>The folder with all objects of a group.</summary>
    public static string FolderOf(GroupName group) => $"{group}/";

    /// <summary>Drops the fractions of a millisecond, which names do not have.</summary>
    public static DateTimeOffset Truncate(DateTimeOffset time) =>
        DateTimeOffset.FromUnixTimeMilliseconds(time.ToUnixTimeMilliseconds());

    /// <summary>The reverse of <see cref="Path"/>; null for any other text.</summary>
    public static BackupName? Parse(string path)
    {
        if (path.Split('/') is not [var groupText, var historyText, var file] || !Names.IsValid(groupText)
            || HistoryId.Parse(historyText) is not { } history
            || file.Split('-', '.') is not [.., var indexText, var termText, var timeText, _] parts
            || NumberIn(indexText) is not { } index || NumberIn(termText) is not { } term
            || TimeIn(timeText) is not { } time)
            return null;

        var (group, last) = (new GroupName(groupText), new EntryId(new Term(term), new LogIndex(index)));
        BackupName? name = parts switch
        {
            ["full", _, _, _, "backup"] => new FullBackupName(group, history, last, time),
            ["full", _, _, _, "verified"] => new VerifiedName(group, history, last, time),
            ["log", var afterText, _, _, _, "v1"] when NumberIn(afterText) is { } after && after <= index =>
                new PieceName(group, history, new LogIndex(after), last, time),
            ["clock", var fromText, _, _, _, "step"] when TimeIn(fromText) is { } earlier =>
                new ClockStep(group, history, last, earlier, time),
            [.. var start, _, _, _, ['v', .. var version]] when NumberIn(version) > 1 =>
                new LaterFormatName(group, history, string.Join('-', start), last, time, parts[^1]),
            _ => null,
        };
        return name?.Path == path ? name : null;
    }

    /// <inheritdoc/>
    public sealed override string ToString() => Path;

    protected static string Digits(LogIndex index) =>
        index.Value.ToString("D19", CultureInfo.InvariantCulture);

    protected static string Digits(DateTimeOffset time) =>
        time.UtcDateTime.ToString(TimeFormat, CultureInfo.InvariantCulture);

    protected string PathOf(string start, string extension) => string.Create(
        CultureInfo.InvariantCulture,
        $"{Group}/{History}/{start}-{Digits(Last.Index)}-{Last.Term.Value}-{Digits(Time)}.{extension}");

    private static DateTimeOffset? TimeIn(string text) => DateTimeOffset.TryParseExact(
        text, TimeFormat, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var time)
        ? time
        : null;

    private static long? NumberIn(string text) =>
        long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : null;
}

/// <summary>
/// A full backup. Its state has no write from after its time, and may lack some from before.
/// </summary>
internal sealed record FullBackupName(GroupName Group, HistoryId History, EntryId Last, DateTimeOffset Time)
    : BackupName(Group, History, Last, Time)
{
    public override string Path => PathOf("full", "backup");

    public VerifiedName Verified => new(Group, History, Last, Time);
}

/// <summary>The mark that a full backup was read back, and found complete.</summary>
internal sealed record VerifiedName(GroupName Group, HistoryId History, EntryId Last, DateTimeOffset Time)
    : BackupName(Group, History, Last, Time)
{
    public override string Path => PathOf("full", "verified");
}

/// <summary>
/// A piece of the log, with the committed entries after one index and up to another. The log up to its last
/// entry has every write that was acknowledged before its time. An idle cluster writes pieces without
/// entries.
/// </summary>
internal sealed record PieceName(
    GroupName Group, HistoryId History, LogIndex After, EntryId Last, DateTimeOffset Time)
    : BackupName(Group, History, Last, Time)
{
    public override string Path => PathOf($"log-{Digits(After)}", "v1");

    public bool HasEntries => After < Last.Index;

    /// <summary>
    /// An empty object, which a restored cluster stores before its first election if this is the target's
    /// last piece. Any later piece voids it: the new cluster's first one, or one of an original that lives.
    /// </summary>
    public string RestoredMark =>
        $"{Group}/restored-after-{Path[FolderOf(Group).Length..].Replace('/', '-')}";
}

/// <summary>
/// An object of a later release. This one cannot read it, but knows how far the history reaches, and so never
/// takes an earlier moment for the latest.
/// </summary>
internal sealed record LaterFormatName(
    GroupName Group, HistoryId History, string Start, EntryId Last, DateTimeOffset Time, string Extension)
    : BackupName(Group, History, Last, Time)
{
    public override string Path => PathOf(Start, Extension);
}
