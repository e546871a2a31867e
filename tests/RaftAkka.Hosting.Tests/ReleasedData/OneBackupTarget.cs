using RaftAkka.Backups;
using RaftAkka.Log;
using RaftAkka.Operations;
using RaftAkka.Protocol.Entries;
using RaftAkka.Protocol.Membership;

namespace RaftAkka.Hosting.Tests.ReleasedData;

/// <summary>Writes the target of a cluster that has been idle since its only full backup.</summary>
internal static class OneBackupTarget
{
    /// <returns>The target's folder.</returns>
    public static string Write(string backupFile, string target)
    {
        using var place = ReadOnlyDisk.Unlocked(Path.GetDirectoryName(backupFile)!);
        var backup = Backup.Open(place, Path.GetFileName(backupFile));
        var (last, time) = (backup.Snapshot.Last, DateTimeOffset.UnixEpoch);
        var history = new HistoryId(1, new FoundingId(1), last.Term);
        var full = new FullBackupName(backup.Group, history, last, time);
        var idle = new PieceName(full.Group, full.History, last.Index, last, time.AddSeconds(5));

        Directory.CreateDirectory(Path.GetDirectoryName(Path.Combine(target, full.Path))!);
        File.Copy(backupFile, Path.Combine(target, full.Path));
        File.WriteAllBytes(Path.Combine(target, full.Verified.Path), []);
        File.WriteAllBytes(
            Path.Combine(target, idle.Path),
            new LogPiece(idle, new LogPosition(last, Checksum: 0), [], LogSlice.Empty).Encode());
        return target;
    }
}
