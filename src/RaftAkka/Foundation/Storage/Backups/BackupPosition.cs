using System.Globalization;
using RaftAkka.Protocol;

namespace RaftAkka.Backups;

/// <summary>Where the restore of one group ends: <c>GROUP/HISTORY@INDEX</c>.</summary>
/// <param name="Group">The Raft group.</param>
/// <param name="History">The history, because a restore or a recovery uses indexes again.</param>
/// <param name="Index">The last entry to restore; null for the history's end.</param>
internal sealed record BackupPosition(GroupName Group, HistoryId History, LogIndex? Index)
{
    /// <summary>The reverse of <see cref="ToString"/>; null for any other text.</summary>
    public static BackupPosition? Parse(string text)
    {
        if (text.Split('/', '@') is not [var group, var historyText, .. var rest] || !Names.IsValid(group)
            || HistoryId.Parse(historyText) is not { } history)
            return null;

        var position = new BackupPosition(new GroupName(group), history, Index: null);
        if (rest is [var digits]
            && long.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out var index))
            position = position with { Index = new LogIndex(index) };
        return position.ToString() == text ? position : null;
    }

    /// <summary>The positions of several groups as the one text that a restore takes.</summary>
    public static string Join(IEnumerable<BackupPosition> parts) =>
        string.Join(',', parts.OrderBy(part => part.Group.Value, StringComparer.Ordinal));

    public override string ToString() => Index is { } index
        ? string.Create(CultureInfo.InvariantCulture, $"{Group}/{History}@{index.Value}")
        : $"{Group}/{History}";
}
