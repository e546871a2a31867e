namespace RaftAkka.Peers;

/// <summary>
/// The folder in which the server has seen its cluster's backups, in <c>peers/backup-folder</c>. If its share
/// goes away, a new folder of that name would hide the loss, and keep the backups on a local disk.
/// </summary>
/// <param name="directory">The data directory.</param>
internal sealed class BackupFolderNote(string directory)
{
    private readonly HintFile _file = new(directory, "backup-folder", isNeeded: _ => true);

    public bool Names(string folder) => _file.Latest.Contains(folder) || _file.Read().Contains(folder);

    /// <summary>The first call waits for the disk.</summary>
    public void Write(string folder)
    {
        _file.Write([folder]);
        _file.Flush();
    }
}
