using System.Globalization;
using RaftAkka.Protocol;

namespace RaftAkka.Backups;

/// <summary>Where the restore of one group ends: <c>GROUP/HISTORY@INDEX</c>.</summary>
/// <param name="Group">The Raft group.</param>
/// <param name="History">The history, because a restore or a recovery uses indexes again.</param>
/// <param name="Index">The last entry to restore; null for the history's end.</param>
internal sealed record BackupPosition(GroupName Group, HistoryId History, LogIndex? Index)
{
    /// <summary>
    /// The reverse of <see cref="ToString"/>; null for another text. People copy the index from a backup's
    /// name, so numbers may have leading zeros.
    /// </summary>
    public static BackupPosition? Parse(string text)
    {
        if (text.Split('@') is not [var path, .. var rest]
            || path.Split('/') is not [var group, var historyText] || !Names.IsValid(group)
            || HistoryId.Parse(historyText) is not { } history)
            return null;

        var position = new BackupPosition(new GroupName(group), history, Index: null);
        if (rest is [var digits]
            && long.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out var index))
            return position with { Index = new LogIndex(index) };
        return rest is [] ? position : null;
    }

    /// <summary>The positions of several groups as the one text that a restore takes.</summary>
    public static string Join(IEnumerable<BackupPosition> parts) =>
        string.Join(',', parts.OrderBy(part => part.Group.Value, StringComparer.Ordinal));

    public override string ToString() => Index is { } index
        ? string.Create(CultureInfo.InvariantCulture, $"{Group}/{History}@{index.Value}")
        : $"{Group}/{History}";
}
