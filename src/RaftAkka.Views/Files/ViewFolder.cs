using System.Security.Cryptography;
using System.Text;
using RaftAkka.Persistence.Projections;

namespace RaftAkka.Views.Files;

/// <summary>
/// The folder of one view on one copy, which one process locks. Each build has a file name of its own, so a
/// query that still has the former file open never sees a half-built one.
/// </summary>
internal sealed class ViewFolder : IDisposable
{
    private const string LockName = "lock";
    private const string PurgeName = "last-purge";
    private const string BuildName = "last-build";
    private const string IdName = "copy-id";
    private const UnixFileMode OnlyOwner =
        UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;

    private readonly FileStream _lock;

    /// <exception cref="IOException">The folder is in use, or cannot be written.</exception>
    public ViewFolder(string path)
    {
        FullPath = path;
        if (OperatingSystem.IsWindows()) Directory.CreateDirectory(path);
        else Directory.CreateDirectory(path, OnlyOwner);

        _lock = Lock(path);
        try
        {
            CopyId = File.Exists(IdFile) ? File.ReadAllBytes(IdFile) : [];
            Origin = new FolderOrigin(path);
            if (!ProjectionRecord.IsName(CopyId) || Origin.IsCopy) TakeNewId();
        }
        catch
        {
            _lock.Dispose();
            throw;
        }
    }

    public string FullPath { get; }

    /// <summary>Names this folder in the journal, also when its machine gets another name.</summary>
    public byte[] CopyId { get; private set; }

    public FolderOrigin Origin { get; }

    /// <summary>Whether this process has made the id.</summary>
    public bool IsNew { get; private set; }

    /// <summary>False once another program has deleted the folder, or emptied it.</summary>
    public bool IsIntact => File.Exists(Path.Combine(FullPath, LockName));

    public bool HasFiles => Directory.Exists(FullPath) && Directory.GetFiles(FullPath, "*-*.db*").Length > 0;

    private string IdFile => Path.Combine(FullPath, IdName);

    /// <summary>Stores another <see cref="CopyId"/>.</summary>
    public void Rename(byte[] copyId)
    {
        // If a crash lost the former id, purges would wait for a copy that never reports again.
        DurableFile.Replace(IdFile, copyId);
        CopyId = copyId;
    }

    public void TakeNewId()
    {
        Rename(Encoding.ASCII.GetBytes(RandomName()));
        IsNew = true;
    }

    /// <summary>Whether all files of the folder have been through the purge with an offset.</summary>
    public bool HasSeenPurge(long through) =>
        Path.Combine(FullPath, PurgeName) is var mark && File.Exists(mark)
        && File.ReadAllText(mark) == $"{through}";

    public void RecordPurge(long through) =>
        File.WriteAllText(Path.Combine(FullPath, PurgeName), $"{through}");

    /// <summary>Notes what a build begins with, so that the next one can say what has changed.</summary>
    public void RecordBuild(FileLayout layout) =>
        File.WriteAllLines(Path.Combine(FullPath, BuildName), layout.Parts.Select(part => $"{part}"));

    /// <summary>Says why the folder has no file for a layout.</summary>
    public string ExplainMissingFile(FileLayout layout)
    {
        const string OtherRelease = "its files are of another release of RaftAkka or of the application";
        if (!HasFiles) return "its folder has no file";

        var record = Path.Combine(FullPath, BuildName);
        if (!File.Exists(record)) return OtherRelease;

        var former = File.ReadAllLines(record);
        var changed = layout.Parts.Where(part => !former.Contains($"{part}")).Select(part => part.Name);
        return string.Join(", ", changed) is { Length: > 0 } names
            ? $"this has changed since its last build: {names}"
            : OtherRelease;
    }

    public string[] FindFiles(FileLayout layout) =>
        Directory.GetFiles(FullPath, $"{layout.Fingerprint}-*.db");

    public string NewFile(FileLayout layout) =>
        Path.Combine(FullPath, $"{layout.Fingerprint}-{RandomName()}.db");

    /// <summary>Deletes the files of one release, with SQLite's files beside them.</summary>
    public void Delete(FileLayout layout)
    {
        foreach (var file in Directory.GetFiles(FullPath, $"{layout.Fingerprint}-*.db*")) File.Delete(file);
    }

    /// <summary>Deletes the files of all other builds and releases.</summary>
    public void DeleteAllBut(string kept)
    {
        foreach (var file in Directory.GetFiles(FullPath, "*-*.db*"))
            if (!file.StartsWith(kept, StringComparison.Ordinal)) File.Delete(file);
    }

    public void Dispose() => _lock.Dispose();

    private static string RandomName() => RandomNumberGenerator.GetHexString(12, lowercase: true);

    private static FileStream Lock(string path)
    {
        try
        {
            return new(Path.Combine(path, LockName), FileMode.OpenOrCreate, FileAccess.Write, FileShare.None);
        }
        catch (IOException e)
        {
            throw new IOException(
                $"It cannot lock {path}. Each process needs a directory of its own for its views. "
                + e.Message, e);
        }
    }
}
