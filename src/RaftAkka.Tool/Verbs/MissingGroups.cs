using RaftAkka.Backups;
using RaftAkka.Targets;
using RaftAkka.Tool.Cli;

namespace RaftAkka.Tool.Verbs;

/// <summary>
/// Refuses a target that has an application's leases without its journal, as an interrupted copy may.
/// </summary>
/// <param name="target">The target.</param>
/// <param name="isOfJournal">
/// Whether the tool is that for journals. For the other, a store of its own may be called "leases", too.
/// </param>
internal sealed class MissingGroups(IBackupTarget target, bool isOfJournal)
{
    private const int ChunkBytes = 64 * 1024;

    // Part of the key with which an application's leases remember that it has a journal.
    private static ReadOnlySpan<byte> JournalKey => "#journal/"u8;

    /// <exception cref="ToolException">The journal is missing.</exception>
    public void Refuse(IReadOnlyList<BackupCatalogue> groups)
    {
        if (groups is not [var only] || only.Group != GroupFolders.Leases) return;
        if (!isOfJournal && !RemembersJournal(only)) return;

        throw ToolException.Failed(
            $"{target.Location} has the leases of an application, but no backups of its journal, so a "
            + "restore would have no events. If the target is a copy, complete it. To restore only the "
            + $"leases, add --group {GroupFolders.Leases} to restore.");
    }

    private bool RemembersJournal(BackupCatalogue leases)
    {
        if (leases.RestorableRuns.LastOrDefault() is not { FullBackups: [.., var full] } run) return false;

        return run.PiecesAfter(full).Prepend<BackupName>(full).Any(HasJournalKey);
    }

    private bool HasJournalKey(BackupName name)
    {
        try
        {
            using var content = target.Open(name.Path, CancellationToken.None);
            var (buffer, held) = (new byte[ChunkBytes], 0);
            while (content.Read(buffer.AsSpan(held)) is > 0 and var count)
            {
                var bytes = buffer.AsSpan(0, held + count);
                if (bytes.IndexOf(JournalKey) >= 0) return true;

                held = Math.Min(bytes.Length, JournalKey.Length);
                bytes[^held..].CopyTo(buffer);
            }

            return false;
        }
        catch (BackupTargetException missing) when (missing.IsNotFound)
        {
            return false;   // A living cluster has merged it.
        }
    }
}
