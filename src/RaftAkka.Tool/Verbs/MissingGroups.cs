using RaftAkka.Backups;
using RaftAkka.Targets;
using RaftAkka.Tool.Cli;

namespace RaftAkka.Tool.Verbs;

/// <summary>
/// Refuses a target that has an application's leases without its journal, as an interrupted copy may.
/// </summary>
internal sealed class MissingGroups(IBackupTarget target)
{
    private const int ChunkBytes = 64 * 1024;

    // Part of the key with which an application's leases remember that it has a journal.
    private static ReadOnlySpan<byte> JournalKey => "#journal/"u8;

    /// <summary>Any store may be called "leases", so this asks for proof of a journal.</summary>
    /// <exception cref="ToolException">The journal is missing.</exception>
    public void Refuse(IReadOnlyList<BackupCatalogue> groups)
    {
        if (LoneLeases(groups) is { } leases && RemembersJournal(leases)) throw Refusal();
    }

    /// <summary>For a restore into an application's directory, which always needs a journal.</summary>
    /// <exception cref="ToolException">The journal is missing.</exception>
    public void RefuseForApplication(IReadOnlyList<BackupCatalogue> groups)
    {
        if (LoneLeases(groups) is not null) throw Refusal();
    }

    private static BackupCatalogue? LoneLeases(IReadOnlyList<BackupCatalogue> groups) =>
        groups is [var only] && only.Group == GroupFolders.Leases ? only : null;

    private ToolException Refusal() => ToolException.Failed(
        $"{target.Location} has the leases of an application, but no backups of its journal, so a "
        + "restore would have no events. If the target is a copy, complete it. To restore only the "
        + $"leases, add --group {GroupFolders.Leases} to restore.");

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
