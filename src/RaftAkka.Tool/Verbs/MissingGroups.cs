using RaftAkka.Backups;
using RaftAkka.Protocol.Membership;
using RaftAkka.Targets;
using RaftAkka.Tool.Cli;

namespace RaftAkka.Tool.Verbs;

/// <summary>
/// Refuses a target that has an application's leases without its journal, as an interrupted copy may.
/// </summary>
internal sealed class MissingGroups(IBackupTarget target)
{
    private const int ChunkBytes = 64 * 1024;

    // Parts of the keys that only WithRaftCluster writes, which always has a journal. Servers with a fixed
    // list remember that journal. Those from DNS records, and lone nodes, only mark their leases.
    private static readonly byte[][] ApplicationKeys = [[.. "#journal/"u8], [.. "#place/"u8]];

    // A lone node of 0.4.0 has marked nothing. But no other embedded store has an Akka cluster's members.
    private static readonly byte[][] EmbeddedKeys = [.. ApplicationKeys, [.. "#cluster/"u8]];

    /// <summary>Any store may be called "leases", so this asks for proof of a journal.</summary>
    /// <exception cref="ToolException">The journal is missing.</exception>
    public void Refuse(IReadOnlyList<BackupCatalogue> groups)
    {
        if (LoneLeases(groups) is { } leases && IsOfApplication(leases)) throw Refusal();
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

    private bool IsOfApplication(BackupCatalogue leases)
    {
        if (leases.RestorableRuns.LastOrDefault() is not { } run) return false;

        // Marks end with their leases, so a full backup during a stop has none. The one before it has.
        var pieces = run.FullBackups is [.., var before, _] ? run.PiecesAfter(before) : run.Pieces;
        var keys = IsEmbedded(run.Pieces[^1]) ? EmbeddedKeys : ApplicationKeys;
        return run.FullBackups.Reverse().Take(2).Concat<BackupName>(pieces).Any(name => HasAny(name, keys));
    }

    private bool IsEmbedded(PieceName name)
    {
        try
        {
            var piece = BackupLog.ReadPiece(target, name, CancellationToken.None);
            return piece.Addresses is [Addresses.Placeholder];
        }
        catch (Exception e) when (e is UnusableBackupException or BackupTargetException { IsNotFound: true })
        {
            return false;   // It proves nothing.
        }
    }

    private bool HasAny(BackupName name, byte[][] keys)
    {
        try
        {
            using var content = target.Open(name.Path, CancellationToken.None);
            var (buffer, held) = (new byte[ChunkBytes], 0);
            while (content.Read(buffer.AsSpan(held)) is > 0 and var count)
            {
                var bytes = buffer.AsSpan(0, held + count);
                foreach (var key in keys)
                    if (bytes.IndexOf(key) >= 0) return true;

                held = Math.Min(bytes.Length, keys.Max(key => key.Length));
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
